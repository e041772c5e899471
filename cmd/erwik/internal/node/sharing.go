package node

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/commons/credit"
	"github.com/erwik/erwik/internal/commons/identity"
	"github.com/erwik/erwik/internal/commons/policy"
	"github.com/erwik/erwik/internal/commons/trust"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/capability"
	"github.com/erwik/erwik/services"
	"github.com/erwik/erwik/storage"
)

// sharingCapability says that a node's gateway names callers and charges prices, and that it follows policies.
const sharingCapability = "sharing"

// sharing connects identity, reputation, credits and policy. It is on once credits are enabled or a policy is adopted.
type sharing struct {
	n       *Node
	parties *identity.Parties
	ledger  *credit.Ledger
	policy  *policy.Policy
	scores  *trust.Scores

	on       atomic.Bool
	opinions atomic.Pointer[trust.Opinions] // the mesh's
	dialable sync.Map                       // node ID as text → bool

	// wanted is done when the first record of these features is here. No goroutine runs before.
	wanted                       context.Context
	ledgerChanged, policyChanged chan struct{}
}

func (n *Node) openSharing() (err error) {
	s := &sharing{n: n, scores: trust.New(policy.BuiltinTiers())}
	n.sharing = s
	s.opinions.Store(&trust.Opinions{})
	s.parties = &identity.Parties{
		Self: api.NodeParty.Of(n.store.Node().String()), Keys: identity.NewKeys(n.store.Key(), n.store.IsMember),
		Users: n.access, Nodes: n.member.Topology().Nodes, Services: n.serviceNames,
	}
	if s.ledger, err = credit.Open(n.store, creditMesh{n}); err != nil {
		return err
	}
	n.onClose(s.ledger.Close)
	s.policy = policy.Open(s.policyConfig())
	n.onClose(s.policy.Close)
	wake := s.watch() // after the tables, which must hear of a record first
	err = errors.Join(s.ledger.Refresh(), s.policy.Refresh(), s.loadScores())
	if s.switchOn() || n.capabilities.Active(sharingCapability) {
		wake()
	}
	return err
}

func (n *Node) serviceNames() []string {
	all, _ := services.Typed{Services: n.services}.List()
	return api.Map(all, func(s api.Service) string { return s.Service })
}

func (s *sharing) policyConfig() policy.Config {
	n := s.n
	return policy.Config{
		Store: n.store, Members: n.member.CountedMembers, NameOf: n.member.NameOf, Logger: n.log, Candidates: s.candidatesOf,
		Evaluate: n.evaluator(),
		Script: func(ctx context.Context, page, revision string) (string, string, error) {
			return n.wiki.Script(ctx, page, revision) // the wiki opens later
		},
		Prepare: func(ctx context.Context, page string) error {
			return cmp.Or(s.activate(ctx), n.access.CarryRules(ctx, page))
		},
	}
}

func (s *sharing) watch() (wake func()) {
	s.wanted, wake = context.WithCancel(context.Background())
	s.ledgerChanged, s.policyChanged = make(chan struct{}, 1), make(chan struct{}, 1)
	notify := func(c *storage.Committed, prefix string, changed chan<- struct{}) {
		if c.Kind == storage.KindRecord && strings.HasPrefix(c.Path, prefix) {
			wake()
		} else if !c.MembersChanged {
			return
		}
		select {
		case changed <- struct{}{}:
		default:
		}
	}
	unwatch := s.n.store.Watch(func(commits []storage.Committed) {
		for i := range commits {
			notify(&commits[i], credit.RecordPrefix, s.ledgerChanged)
			notify(&commits[i], policy.RecordPrefix, s.policyChanged)
		}
	})
	s.n.onClose(func() error { unwatch(); return nil })
	return wake
}

// switchOn installs the toll if the records ask for it, and reports whether it is installed.
func (s *sharing) switchOn() bool {
	if !s.on.Load() && (s.ledger.Enabled() || s.policy.Adopted()) {
		s.on.Store(true)
		services.Hosting{Services: s.n.services}.SetToll(s)
	}
	return s.on.Load()
}

func (s *sharing) checkOn() error {
	if !s.switchOn() {
		return credit.ErrOff
	}
	return nil
}

func (s *sharing) activate(ctx context.Context) error {
	err := s.n.capabilities.Activate(ctx, sharingCapability)
	if errors.Is(err, capability.ErrHeldBack) {
		return &route.Error{Status: http.StatusConflict, Code: "held_back", Detail: err.Error(), Next: "see: erwik doctor"}
	}
	return err
}

// startSharing gives the ledger, the policy and the probes a goroutine each, so that none waits for another.
func (n *Node) startSharing() error {
	s, ended := n.sharing, make(chan struct{})
	ctx, cancel := context.WithCancel(context.Background())
	prevent := context.AfterFunc(s.wanted, func() {
		defer close(ended)
		var running sync.WaitGroup
		running.Go(func() { s.repeat(ctx, s.ledger.Sync, s.ledgerChanged, s.ledger.Refresh) })
		running.Go(func() { s.repeat(ctx, (&observer{sharing: s}).look, s.policyChanged, s.policy.Refresh) })
		s.repeat(ctx, prober{s, map[storage.NodeID]time.Time{}}.probe, nil, nil)
		running.Wait()
	})
	n.onClose(func() error {
		if cancel(); prevent() {
			return nil
		}
		<-ended
		return s.saveScores()
	})
	return nil
}

// repeat calls step every second while sharing is on, and refresh after each change until that succeeds.
func (s *sharing) repeat(ctx context.Context, step func(context.Context) error, changed <-chan struct{}, refresh func() error) {
	tick := time.Tick(credit.SyncEvery)
	for stale, failing := false, false; ; {
		var err error
		select {
		case <-ctx.Done():
			return
		case <-changed:
			stale = true
		case <-tick:
			if s.on.Load() {
				err = step(ctx)
			}
		}
		if stale {
			refreshErr := refresh()
			err, stale = errors.Join(err, refreshErr), refreshErr != nil
			s.switchOn()
		}
		if err != nil && !failing && ctx.Err() == nil {
			s.n.log.Error("maintain credits, reputation and policy", "err", err)
		}
		failing = err != nil
	}
}

func (s *sharing) routes() []route.Route {
	credits := credit.Handler{Ledger: s.ledger, Parties: s.parties, Enable: s.enableCredits, Rate: s.rate}
	return slices.Concat(credits.Routes(), s.parties.Routes(s.checkOn), s.policy.Routes(), []route.Route{{
		Method: http.MethodGet, Path: route.V1 + "trust", Summary: "Explains this node's score of a node, service or caller.",
		Permission: route.Monitor, Handler: route.Returns(s.reputation),
		Query: []route.Param{route.String("name", "A user, node or service, or key:HEX.")},
	}})
}
