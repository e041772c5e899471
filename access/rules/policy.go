package rules

import (
	"sync"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/lru"
)

const (
	cachedCallers = 4096
	cachedNames   = 100_000 // of people, in comparisons of rules
)

// policy is a state of the directory, with the results that were computed from it.
type policy struct {
	*directory.State
	*cache
}

// cache holds what follows from one [directory.State.Version].
type cache struct {
	version        uint64
	principals     *lru.Cache[Caller, authz.Principal]
	changes        *lru.Cache[[2]string, authz.ReaderChange] // by the folders of two rules
	entriesOfUsers func() map[string][]string                // see indexEntries
	mixedGroups    func() map[string]bool                    // see indexMixedGroups
}

func newCache(s *directory.State) *cache {
	return &cache{
		version:        s.Version,
		principals:     lru.New[Caller, authz.Principal](cachedCallers, nil),
		changes:        lru.New[[2]string, authz.ReaderChange](cachedNames, nil),
		entriesOfUsers: sync.OnceValue(func() map[string][]string { return indexEntries(s) }),
		mixedGroups:    sync.OnceValue(func() map[string]bool { return indexMixedGroups(s) }),
	}
}

// policyOf shares one cache among all users of a version. A request that still has an older state gets an empty one.
func (svc *Service) policyOf(s *directory.State) policy {
	known := svc.cache.Load()
	if known != nil && known.version == s.Version {
		return policy{s, known}
	}
	fresh := newCache(s)
	if known == nil || known.version < s.Version {
		svc.cache.CompareAndSwap(known, fresh)
	}
	return policy{s, fresh}
}

// withRules returns the policy that would hold if some folders had other rules.
func (s policy) withRules(rules map[string]directory.Rule) policy {
	next := s.WithRules(rules)
	fresh := newCache(next)
	fresh.entriesOfUsers, fresh.mixedGroups = s.entriesOfUsers, s.mixedGroups // no rule changes them
	return policy{next, fresh}
}

// read computes a result from the current policy.
func read[T any](svc *Service, fn func(policy) (T, error)) (T, error) {
	return directory.Read(svc.dir, func(s *directory.State) (T, error) { return fn(svc.policyOf(s)) })
}

// change runs fn on the current policy, inside a change of the directory.
func (svc *Service) change(fn func(policy) error) error {
	return svc.dir.Change(func(s *directory.State) error { return fn(svc.policyOf(s)) })
}
