// Package policy lets the nodes of a mesh agree on a script that ranks hosts, sets rate tiers and prices capacity.
//
// Policies form a chain, in which each needs the signatures of a majority of its predecessor's electorate. Their
// functions are pure, so each runs once per input. Where one fails or is missing, the built-in policy applies.
package policy

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"

	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// RecordPrefix begins the paths of the commits after which a policy needs a Refresh.
const RecordPrefix = ".erwik/records/policy/"

// Evaluator calls a function of a script with a JSON array of arguments, within limits of time and memory.
// The result is JSON, or empty if the script lacks the function. Without a function, it only checks the syntax.
type Evaluator func(script, function string, arguments []byte) (result []byte, err error)

// Config connects a policy to its node.
type Config struct {
	Store    *storage.Store
	Members  func() []storage.NodeID
	NameOf   func(storage.NodeID) string
	Evaluate Evaluator
	// Script returns the first js block of a page, and its revision. An empty revision means the current one.
	Script func(ctx context.Context, page, revision string) (script, found string, err error)
	// Prepare runs before a record quotes a page, and fails if a member cannot follow policies.
	Prepare func(ctx context.Context, page string) error
	Logger  *slog.Logger
}

// Policy has no goroutine, and is safe for concurrent use.
type Policy struct {
	cfg     Config
	table   *record.Table[ballot]
	folding sync.Mutex
	state   atomic.Pointer[state]
}

type state struct {
	ballots ballots
	chain   []*ballot
	engine  *engine // of the last in the chain
}

// current is zero for the built-in policy.
func (s *state) current() *ballot {
	if len(s.chain) == 0 {
		return &ballot{}
	}
	return s.chain[len(s.chain)-1]
}

// Open returns the built-in policy, until Refresh. Close it before the store.
func Open(cfg Config) *Policy {
	p := &Policy{cfg: cfg, table: record.Open[ballot](cfg.Store, "policy")}
	p.state.Store(&state{engine: newEngine(proposal{}, cfg.Evaluate, cfg.Logger)})
	return p
}

// Close stops following the store.
func (p *Policy) Close() error { return p.table.Close() }

// Adopted reports whether a policy has replaced the built-in one.
func (p *Policy) Adopted() bool { return len(p.state.Load().chain) > 0 }

// Refresh counts the approvals. It reads replaced versions of the records too, so that nobody can erase one.
func (p *Policy) Refresh() error {
	p.folding.Lock()
	defer p.folding.Unlock()
	old := p.state.Load()
	s := &state{ballots: ballots{}, engine: old.engine}
	err := p.cfg.Store.RecordCommits(RecordPrefix, func(r storage.Revision, content []byte) error {
		e, err := format.ParseEnvelope(content)
		if b := (ballot{}); err == nil && !r.Revoked && json.Unmarshal(e.Value, &b) == nil {
			s.ballots.add(b)
		}
		return err
	})
	if err != nil {
		return err
	}
	s.chain = s.ballots.chain(p.cfg.Store.Node(), p.cfg.Members())
	if now := s.current(); now.id != old.current().id {
		p.cfg.Logger.Info("policy in force", "proposal", now.id, "revision", now.Revision)
		s.engine = newEngine(now.proposal, p.cfg.Evaluate, p.cfg.Logger)
	}
	p.state.Store(s)
	return nil
}

// Maintain retries failed functions. On a node that joined later, it also endorses the first policy, so that this
// keeps half of a growing mesh; that is no vote. Call it regularly.
func (p *Policy) Maintain(ctx context.Context) error {
	s := p.state.Load()
	if s.engine.retry(); len(s.chain) == 0 {
		return nil
	}
	return p.sign(ctx, *s.chain[0])
}

// sign records this node's approval, together with all that it knows.
func (p *Policy) sign(ctx context.Context, b ballot) error {
	self := p.cfg.Store.Node()
	if b.Approvals[self] != nil {
		return nil
	}
	b.Approvals = maps.Clone(b.Approvals)
	b.Approvals[self] = ed25519.Sign(p.cfg.Store.Key(), approvalOf(b.id))
	return p.write(ctx, b)
}

func (p *Policy) write(ctx context.Context, b ballot) error {
	if err := p.cfg.Prepare(ctx, b.Page); err != nil {
		return err
	}
	if err := p.table.Put(ctx, b.hash(), b); err != nil {
		return err
	}
	return p.Refresh()
}
