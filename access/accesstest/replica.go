// Package accesstest gives the tests of access control nodes without a network, whose commits they move by hand.
// Its helpers end the test or panic when a step fails. Tests import it with a dot.
package accesstest

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/access"
	"github.com/erwik/erwik/access/journal"
	"github.com/erwik/erwik/access/sso"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
)

// Replica is a node without a network. Tests move its commits by hand, in any order.
type Replica struct {
	*access.Control
	T     *testing.T
	Store *storage.Store

	cfg   access.Config
	reach []*Replica                       // whose journals it can ask
	clock atomic.Pointer[func() time.Time] // the directory's goroutines read it too
}

// SetClock replaces the replica's clock.
func (r *Replica) SetClock(clock func() time.Time) { r.clock.Store(&clock) }

// SetClockAhead lets the replica's clock run ahead of the real one.
func (r *Replica) SetClockAhead(d time.Duration) {
	r.SetClock(func() time.Time { return time.Now().Add(d) })
}

// Restart opens access control again on the same store, with another configuration.
func (r *Replica) Restart(change func(*access.Config)) {
	r.T.Helper()
	r.Must(r.Close())
	change(&r.cfg)
	r.Control = access.Open(r.cfg)
}

// SetSSO restarts the replica, unless it has these options.
func (r *Replica) SetSSO(options sso.Options) {
	if options != r.cfg.SSO {
		r.Restart(func(cfg *access.Config) { cfg.SSO = options })
	}
}

// ByOperator is the actor with the operator key.
var ByOperator = authz.Identity{}

// GoodPassword passes every check of strength.
const GoodPassword = "gull tar rope oar"

// mesh stands in for what a node knows about the other members.
type mesh struct{ *Replica }

func (r mesh) CountedMembers() []storage.NodeID { return slices.Clone(r.Store.Members()) }

func (r mesh) NameOf(node storage.NodeID) string {
	for _, other := range r.reach {
		if other.Store.Node() == node {
			return other.Store.Name()
		}
	}
	return ""
}

func (r mesh) OpenStream(_ context.Context, node storage.NodeID, _ string) (net.Conn, error) {
	for _, other := range r.reach {
		if other.Store.Node() == node {
			near, far := net.Pipe()
			go other.cfg.Journals.Serve(r.Store.Node(), far)
			return near, nil
		}
	}
	return nil, errors.New("cut off")
}

// Connect makes some replicas one side of a partition, as far as their journals go.
func Connect(side ...*Replica) {
	for _, r := range side {
		r.reach = side
	}
}

// NewReplica returns a wiki of its own, which ends with the test.
func NewReplica(t *testing.T, name string) *Replica {
	r := &Replica{T: t}
	r.SetClock(time.Now)
	r.Store = Got(storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: name}))
	r.cfg = access.Config{
		Store: r.Store, Logger: slog.New(slog.DiscardHandler),
		PageName:    func(path string) string { return strings.TrimSuffix(path, ".md") },
		ParseFolder: func(name string) (string, error) { return name, nil },
		Journals:    journal.Survey{Self: r.Store.Node(), Own: journal.New(t.TempDir()), Mesh: mesh{r}},
		Clock:       func() time.Time { return (*r.clock.Load())() },
		HashMemory:  8, // the least; real hashes would take most of the time
	}
	r.Control = access.Open(r.cfg)
	t.Cleanup(func() { r.Must(errors.Join(r.Close(), r.Store.Close())) })
	return r
}

// ThreeReplicas returns a mesh, which a has founded, with the editors ann and bob.
func ThreeReplicas(t *testing.T) (a, b, c *Replica) {
	a, b, c = NewReplica(t, "a"), NewReplica(t, "b"), NewReplica(t, "c")
	a.Must(errors.Join(b.Join(a), c.Join(a)))
	a.Add("ann", api.RoleEditor)
	a.Add("bob", api.RoleEditor)
	Heal(a, b, c)
	return a, b, c
}

// Join does what both sides do in a join, but copies no commit.
func (r *Replica) Join(sponsor *Replica) error {
	ctx, mine, theirs := r.T.Context(), Got(r.Directory.Greeting()), Got(sponsor.Directory.Greeting())
	if err := sponsor.Directory.Accept(ctx, r.Store.Node(), mine); err != nil {
		return err
	}
	return errors.Join(sponsor.Store.Admit(ctx, r.Store.Node(), r.Store.Name()),
		r.Directory.Accept(ctx, sponsor.Store.Node(), theirs), r.Store.AdmitSponsor(ctx, sponsor.Store.Node(), sponsor.Store.Name()))
}

// Pull takes up to most commits that another replica has written itself.
func (r *Replica) Pull(from *Replica, most int) {
	log := from.Store.OwnLog()
	if log.IsZero() || !r.Store.Accepts(log.Node) {
		return
	}
	var commits []storage.Record
	r.Must(from.Store.Range([]storage.Span{{Log: log, After: r.Store.Position(log).Sequence}}, func(c storage.Record) bool {
		commits = append(commits, c)
		return len(commits) < most
	}))
	if len(commits) > 0 {
		Got(r.Store.Receive(r.T.Context(), commits))
	}
}

// Heal lets all replicas get all commits, including those that a ban makes them write.
func Heal(all ...*Replica) {
	for range 3 {
		for _, from := range all {
			from.awaitRewrites()
			for _, r := range all {
				r.Pull(from, 1000)
			}
		}
	}
}

// awaitRewrites waits until the replica has written what bans have left of its records.
func (r *Replica) awaitRewrites() {
	for {
		changed := r.Changed()
		if !Got(r.Directory.Current()).HasRevokedVersions() {
			return
		}
		<-changed
	}
}
