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
	isOpen         bool                    // see [Config]
	enforced       func() *directory.State // see withDefault
	retired        func() policy           // see withRetiredRules
	principals     *lru.Cache[Caller, authz.Principal]
	changes        *lru.Cache[[2]string, authz.ReaderChange] // by the folders of two rules
	entriesOfUsers func() map[string][]string                // see indexEntries
	mixedGroups    func() map[string]bool                    // see indexMixedGroups
}

func newCache(s *directory.State, isOpen bool) *cache {
	c := &cache{
		version:        s.Version,
		isOpen:         isOpen,
		enforced:       sync.OnceValue(func() *directory.State { return withDefault(s, isOpen) }),
		principals:     lru.New[Caller, authz.Principal](cachedCallers, nil),
		changes:        lru.New[[2]string, authz.ReaderChange](cachedNames, nil),
		entriesOfUsers: sync.OnceValue(func() map[string][]string { return indexEntries(s) }),
		mixedGroups:    sync.OnceValue(func() map[string]bool { return indexMixedGroups(s) }),
	}
	c.retired = sync.OnceValue(policy{s, c}.withRetiredRules)
	return c
}

// withRetiredRules returns the policy under which text arrives at a name: a save first retires the vacated rules there.
func (s policy) withRetiredRules() policy {
	retired := s.RetiredRules()
	if len(retired) == 0 {
		return s
	}
	return s.withRules(retired)
}

// withDefault returns the rules that this node enforces for all but visitors at its own machine: where none is stored,
// it admits only users, unless it is open. The stored rules alone hold for those visitors, and at open nodes.
func withDefault(s *directory.State, isOpen bool) *directory.State {
	if isOpen || s.Rule("").Own {
		return s
	}
	return s.WithDefault(directory.UsersOnly())
}

// policyOf shares one cache among all users of a version. A request that still has an older state gets an empty one.
func (svc *Service) policyOf(s *directory.State) policy {
	known := svc.cache.Load()
	if known != nil && known.version == s.Version {
		return policy{s, known}
	}
	fresh := newCache(s, svc.cfg.Open)
	if known == nil || known.version < s.Version {
		svc.cache.CompareAndSwap(known, fresh)
	}
	return policy{s, fresh}
}

// withRules returns the policy that would hold if some folders had other rules.
func (s policy) withRules(rules map[string]directory.Rule) policy {
	next := s.WithRules(rules)
	fresh := newCache(next, s.isOpen)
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
