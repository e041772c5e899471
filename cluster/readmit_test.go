package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// pickyGreeter refuses every greeting until it is told to agree.
type pickyGreeter struct {
	NoGreeter
	name   string
	agrees atomic.Bool
	heard  atomic.Pointer[json.RawMessage]
}

func (g *pickyGreeter) Greeting(context.Context) (json.RawMessage, error) {
	return json.Marshal(g.name)
}

func (g *pickyGreeter) Accept(_ context.Context, _ storage.NodeID, greeting json.RawMessage) error {
	defer g.heard.Store(&greeting)
	if !g.agrees.Load() {
		return errors.New("not yet")
	}
	return nil
}

// TestLostAdmission goes through a join without the sponsor's commit, which a restored backup would lack.
// The newcomer can only dial out.
func TestLostAdmission(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		var f firewalls
		sponsor := &pickyGreeter{name: "a"}
		a := startWith(t, "a", func(c *Config) { c.Dial, c.Greeter = f.dial, sponsor })
		b := startWith(t, "b", func(c *Config) {
			c.Greeter = &pickyGreeter{name: "b"}
			f.closed.Store(c.Listen, true)
		})
		welcome := a.joiner.Introduce(b.self)
		if err := b.cfg.Store.AdmitSponsor(t.Context(), a.self, "a"); err != nil {
			t.Fatal(err)
		}
		b.updateMembers()
		if err := b.joiner.TakeSponsor(a.self, welcome); err != nil {
			t.Fatal(err)
		}
		save(t, b.cfg.Store, "Plan.md", "only on b")
		timing.Eventually(t, "the greeting of b", func() error {
			if heard := sponsor.heard.Load(); heard == nil || string(*heard) != `"b"` {
				return fmt.Errorf("a has heard %v", heard)
			}
			return nil
		})
		if a.readmit(mesh.Readmit{Node: b.self, Name: "b"}); a.cfg.Store.IsMember(b.self) {
			t.Fatal("b is a member although its greeting was refused")
		}
		if got := a.Health().Peers[0].LostAdmission.What; got != "not yet" {
			t.Errorf("the health of b has the failure %q", got)
		}
		sponsor.agrees.Store(true)
		a.readmit(mesh.Readmit{Node: b.self, Name: "b"}) // sooner than the core would
		awaitEqual(t, a, b)
		if !a.cfg.Store.IsMember(b.self) {
			t.Error("b is no member at a")
		}
		if got := a.Health().Peers[0].LostAdmission; got != (Incident{}) {
			t.Errorf("the health of b still has the failure %q", got.What)
		}
	})
}
