package access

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

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/team/access/journal"
	"github.com/erwik/erwik/storage"
)

// replica is a node without a network. Tests move its commits by hand, in any order.
type replica struct {
	*Directory
	t       *testing.T
	store   *storage.Store
	lacking []string
	unheard []string
	reach   []*replica                       // whose journals it can ask
	clock   atomic.Pointer[func() time.Time] // the directory's goroutines read it too
}

func (r *replica) setClock(clock func() time.Time) { r.clock.Store(&clock) }

func (r *replica) setClockAhead(d time.Duration) {
	r.setClock(func() time.Time { return time.Now().Add(d) })
}

func (r *replica) setSSO(sso SingleSignOn) {
	r.folding.Lock()
	defer r.folding.Unlock()
	r.cfg.SSO = sso
}

var byOperator = route.Identity{}

const goodPassword = "gull tar rope oar"

func (r *replica) Lacking(string) (lacking, unheard []string, err error) {
	return r.lacking, r.unheard, nil
}

func (*replica) Activate(context.Context, string) error { return nil }

func (r *replica) CountedMembers() []storage.NodeID { return slices.Clone(r.store.Members()) }

func (r *replica) NameOf(node storage.NodeID) string {
	for _, other := range r.reach {
		if other.store.Node() == node {
			return other.store.Name()
		}
	}
	return ""
}

func (r *replica) OpenStream(_ context.Context, node storage.NodeID, _ string) (net.Conn, error) {
	for _, other := range r.reach {
		if other.store.Node() == node {
			near, far := net.Pipe()
			go other.cfg.Journals.Serve(r.store.Node(), far)
			return near, nil
		}
	}
	return nil, errors.New("cut off")
}

// connect makes some replicas one side of a partition, as far as their journals go.
func connect(side ...*replica) {
	for _, r := range side {
		r.reach = side
	}
}

func newReplica(t *testing.T, name string) *replica {
	r := &replica{t: t}
	r.setClock(time.Now)
	r.store = got(storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: name}))
	r.Directory = Open(Config{
		Store: r.store, Capabilities: r, Require: func(string) error { return nil }, Logger: slog.New(slog.DiscardHandler),
		PageName:    func(path string) string { return strings.TrimSuffix(path, ".md") },
		ParseFolder: func(name string) (string, error) { return name, nil },
		Journals:    journal.Survey{Self: r.store.Node(), Own: journal.New(t.TempDir()), Mesh: r},
		Clock:       func() time.Time { return (*r.clock.Load())() },
	})
	r.hasher.memory = 8 // the least; real hashes would take most of the time
	t.Cleanup(func() { r.must(errors.Join(r.Close(), r.store.Close())) })
	return r
}

// threeReplicas returns a mesh, which a has founded, with the editors ann and bob.
func threeReplicas(t *testing.T) (a, b, c *replica) {
	a, b, c = newReplica(t, "a"), newReplica(t, "b"), newReplica(t, "c")
	a.must(errors.Join(b.join(a), c.join(a)))
	a.add("ann", api.RoleEditor)
	a.add("bob", api.RoleEditor)
	heal(a, b, c)
	return a, b, c
}

func (r *replica) join(sponsor *replica) error {
	ctx, mine, theirs := r.t.Context(), got(r.Greeting()), got(sponsor.Greeting())
	if err := sponsor.Accept(ctx, r.store.Node(), mine); err != nil {
		return err
	}
	return errors.Join(sponsor.store.Admit(ctx, r.store.Node(), r.store.Name()),
		r.Accept(ctx, sponsor.store.Node(), theirs), r.store.AdmitSponsor(ctx, sponsor.store.Node(), sponsor.store.Name()))
}

// pull takes up to most commits that another replica has written itself.
func (r *replica) pull(from *replica, most int) {
	log := from.store.OwnLog()
	if log.IsZero() || !r.store.Accepts(log.Node) {
		return
	}
	var commits []storage.Record
	r.must(from.store.Range([]storage.Span{{Log: log, After: r.store.Position(log).Sequence}}, func(c storage.Record) bool {
		commits = append(commits, c)
		return len(commits) < most
	}))
	if len(commits) > 0 {
		got(r.store.Receive(r.t.Context(), commits))
	}
}

// heal lets all replicas get all commits, including those that a ban makes them write.
func heal(all ...*replica) {
	for range 3 {
		for _, from := range all {
			for s := got(from.current()); len(s.revoked) > 0; s = got(from.current()) {
				<-s.until
			}
			for _, r := range all {
				r.pull(from, 1000)
			}
		}
	}
}
