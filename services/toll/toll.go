// Package toll lets strangers share a mesh: it decides who calls a service, how often they may, and who pays.
// It is the one package that combines identity, trust, credit and policy. Until credits are enabled or a policy is
// adopted, it is off: it only identifies callers, and runs no goroutine.
package toll

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/capability"
	"github.com/erwik/erwik/internal/state/fact"
	"github.com/erwik/erwik/services/credit"
	"github.com/erwik/erwik/services/identity"
	"github.com/erwik/erwik/services/policy"
	"github.com/erwik/erwik/services/trust"
	"github.com/erwik/erwik/storage"
)

// Mesh describes the nodes.
type Mesh interface {
	Nodes() []api.Node
	CountedMembers() []storage.NodeID
	NameOf(node storage.NodeID) string
	// FastNeighbors returns the nodes to which a fast link is up.
	FastNeighbors() []storage.NodeID
	// HasSlowLink reports whether a link of this node is slow.
	HasSlowLink() bool
	// Dialable reports whether a node accepts connections.
	Dialable(ctx context.Context, node storage.NodeID) bool
}

// Registry is the registry of services, with its gateway.
type Registry interface {
	Services() []api.Service
	SetToll(api.Toll)
}

// Capabilities is the part of [capability.Activations] that keeps the switch [capability.Sharing].
type Capabilities interface {
	Active(capability string) bool
	Activate(ctx context.Context, capability string) error
}

// Hosting is the runtime. It asks the toll for ranks and owners, and so opens after it.
type Hosting interface {
	Occupancy() (all api.Capacity, here []api.Tenancy)
	Candidates(service string) (api.Candidates, error)
}

// Config connects a toll to its node.
type Config struct {
	Store             *storage.Store
	Mesh              Mesh
	Charges, Opinions fact.Kind
	Registry          Registry
	Capabilities      Capabilities
	Users             identity.Users
	Evaluate          policy.Evaluator
	// Script returns the first js block of a page, and its revision. An empty revision means the current one.
	Script func(ctx context.Context, page, revision string) (script, found string, err error)
	// CarryRules runs before a record quotes a page.
	CarryRules func(ctx context.Context, pages ...string) error
	Logger     *slog.Logger
}

// Toll is safe for concurrent use.
type Toll struct {
	cfg     Config
	parties *identity.Parties
	ledger  *credit.Ledger
	policy  *policy.Policy
	scores  *trust.Scores

	on       atomic.Bool
	opinions atomic.Pointer[trust.Opinions] // the mesh's
	dialable sync.Map                       // node ID as text → bool

	// wanted is done when the first record of these features is here. No goroutine runs before.
	wanted                       context.Context
	want                         context.CancelFunc
	ledgerChanged, policyChanged task.Signal
	unwatch                      func()
	tasks                        *task.Group
}

// Open reads the ledger and the policy, and installs the toll at the gateway if they ask for it. Close it
// after the last call, and before the store.
func Open(cfg Config) (*Toll, error) {
	ledger, err := credit.Open(cfg.Store, creditMesh{cfg.Charges, cfg.Mesh, cfg.Store})
	if err != nil {
		return nil, err
	}
	t := &Toll{cfg: cfg, ledger: ledger, scores: trust.New(policy.BuiltinTiers()), tasks: task.NewGroup(context.Background())}
	t.opinions.Store(&trust.Opinions{})
	t.parties = &identity.Parties{
		Self:  api.NodeParty.Of(cfg.Store.Node().String()),
		Keys:  identity.NewKeys(cfg.Store.Key(), cfg.Store.IsMember),
		Users: cfg.Users, Nodes: cfg.Mesh.Nodes, Services: t.serviceNames,
	}
	t.policy = policy.Open(policy.Config{
		Store: cfg.Store, Members: cfg.Mesh.CountedMembers, NameOf: cfg.Mesh.NameOf, Logger: cfg.Logger,
		Evaluate: cfg.Evaluate, Script: cfg.Script, Prepare: t.preparePolicy,
	})
	t.wanted, t.want = context.WithCancel(context.Background())
	t.unwatch = cfg.Store.Watch(t.noteCommits) // after the tables, which must hear of a record first
	if err := errors.Join(t.ledger.Refresh(), t.policy.Refresh(), t.loadScores()); err != nil {
		return nil, errors.Join(err, t.Close())
	}
	if t.switchOn() || cfg.Capabilities.Active(capability.Sharing) {
		t.want()
	}
	return t, nil
}

// Start begins the periodic work, now or with the first record. The ledger, the policy and the probes each have
// their own loops, so that none waits for another. Call stop before hosting closes.
func (t *Toll) Start(hosting Hosting) (stop func() error) {
	prevent := context.AfterFunc(t.wanted, func() {
		t.follow("read the ledger", &t.ledgerChanged, t.ledger.Refresh)
		t.follow("read the policy", &t.policyChanged, t.policy.Refresh)
		t.repeat("share and record charges", t.ledger.Sync)
		t.repeat("maintain reputation and policy", newObserver(t, hosting).look)
		t.repeat("probe the neighbors", prober{t, map[storage.NodeID]time.Time{}}.probe)
	})
	return func() error {
		neverWanted := prevent()
		t.tasks.Stop(nil)
		if neverWanted {
			return nil
		}
		return t.saveScores()
	}
}

// Close records this run's charges.
func (t *Toll) Close() error {
	t.unwatch()
	return errors.Join(t.tasks.Close(), t.policy.Close(), t.ledger.Close())
}

// follow calls refresh after each change, until that succeeds.
func (t *Toll) follow(what string, changed *task.Signal, refresh func() error) {
	loop := task.Loop{What: what, Logger: t.cfg.Logger, Retry: credit.SyncEvery, Wake: task.On(changed.Changed)}
	loop.Start(t.tasks, func(context.Context) error {
		defer t.switchOn()
		return refresh()
	})
}

// repeat calls step every second while the toll is on.
func (t *Toll) repeat(what string, step func(context.Context) error) {
	loop := task.Loop{What: what, Logger: t.cfg.Logger, Every: credit.SyncEvery}
	loop.Start(t.tasks, func(ctx context.Context) error {
		if !t.on.Load() {
			return nil
		}
		return step(ctx)
	})
}

// noteCommits runs inside saves.
func (t *Toll) noteCommits(commits []storage.Committed) {
	for i := range commits {
		c := &commits[i]
		if c.MembersChanged {
			t.ledgerChanged.Notify()
			t.policyChanged.Notify()
		}
		switch {
		case c.Kind != storage.KindRecord:
		case strings.HasPrefix(c.Path, credit.RecordPrefix):
			t.want()
			t.ledgerChanged.Notify()
		case strings.HasPrefix(c.Path, policy.RecordPrefix):
			t.want()
			t.policyChanged.Notify()
		}
	}
}

// switchOn installs the toll if the records ask for it, and reports whether it is installed.
func (t *Toll) switchOn() bool {
	if !t.on.Load() && (t.ledger.Enabled() || t.policy.Adopted()) {
		t.on.Store(true)
		t.cfg.Registry.SetToll(t)
	}
	return t.on.Load()
}

func (t *Toll) checkOn() error {
	if !t.switchOn() {
		return credit.ErrOff
	}
	return nil
}

func (t *Toll) enableCredits(ctx context.Context) error {
	if err := t.cfg.Capabilities.Activate(ctx, capability.Sharing); err != nil {
		return err
	}
	defer t.switchOn()
	return t.ledger.Enable(ctx)
}

func (t *Toll) preparePolicy(ctx context.Context, page string) error {
	if err := t.cfg.Capabilities.Activate(ctx, capability.Sharing); err != nil {
		return err
	}
	return t.cfg.CarryRules(ctx, page)
}

func (t *Toll) serviceNames() []string {
	return api.Map(t.cfg.Registry.Services(), func(s api.Service) string { return s.Service })
}

// CreditsEnabled reports whether the mesh has credits.
func (t *Toll) CreditsEnabled() bool { return t.ledger.Enabled() }

// Flush saves the latest charges, for a backup.
func (t *Toll) Flush() error { return t.ledger.Flush() }

// CreditFindings reports problems of the ledger.
func (t *Toll) CreditFindings() []api.Finding { return t.ledger.Findings(t.parties.Name) }

// PolicyFindings reports problems of the policy.
func (t *Toll) PolicyFindings() []api.Finding { return t.policy.Findings() }

// Routes returns the API and the pages of credits, identity, policy and trust.
func (t *Toll) Routes(hosting Hosting) []route.Route {
	rate := func() api.Rate {
		capacity, _ := hosting.Occupancy()
		return t.policy.Rate(capacity)
	}
	credits := credit.Handler{Ledger: t.ledger, Parties: t.parties, Enable: t.enableCredits, Rate: rate}
	return slices.Concat(credits.Routes(), t.parties.Routes(t.checkOn), t.policy.Routes(hosting.Candidates), []route.Route{{
		Method: http.MethodGet, Path: route.V1 + "trust", Summary: "Explains this node's score of a node, service or caller.",
		Permission: authz.Monitor, Handler: route.Returns(t.reputation),
		Query: []route.Param{route.String("name", "A user, node or service, or key:HEX.")},
	}})
}
