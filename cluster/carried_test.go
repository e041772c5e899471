package cluster

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

func carryState(t *testing.T, from, to *Node) {
	t.Helper()
	state, err := from.CarriedState()
	if err = errors.Join(err, to.NoteCarried([]api.CarriedState{state})); err != nil {
		t.Fatal(err)
	}
}

func awaitCarried(t *testing.T, at, member *Node, want bool) {
	t.Helper()
	timing.Eventually(t, fmt.Sprint(member.cfg.Name, " is carried: ", want), func() error {
		if at.IsCarried(member.self) != want {
			return fmt.Errorf("%s lists %+v", at.cfg.Name, at.Topology().Nodes())
		}
		return nil
	})
}

func TestCarriedMemberCountsAtTheWholeSite(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		home := start(t, "home")
		second := start(t, "second", home.address())
		far := startWith(t, "far", func(c *Config) { c.Capabilities = []string{"erase"} })
		if err := home.cfg.Store.Admit(t.Context(), far.self, "far"); err != nil {
			t.Fatal(err)
		}
		page := save(t, home.cfg.Store, "a.md", "text")
		carryState(t, far, home)
		awaitCarried(t, second, far, true)
		for _, n := range []*Node{home, second} {
			if got := n.presentAnnouncements()[far.self]; !slices.Equal(got, far.cfg.Capabilities) || n.NameOf(far.self) != "far" {
				t.Errorf("%s knows %q with %q", n.cfg.Name, n.NameOf(far.self), got)
			}
			if s := n.Spread(page.Hash); s.Have > 2 || s.Of != 3 {
				t.Errorf("%s: on %d of %d nodes", n.cfg.Name, s.Have, s.Of)
			}
		}

		if _, err := second.Forget("far"); err != nil {
			t.Fatal(err)
		}
		awaitCarried(t, home, far, false)
		if slices.Contains(home.CountedMembers(), far.self) {
			t.Error("a forgotten member counts")
		}
		carryState(t, far, home)
		awaitCarried(t, second, far, true)

		if err := second.ban(t, "far"); err != nil {
			t.Fatal(err)
		}
		awaitCarried(t, home, far, false)
	})
}

func TestStickHidesNoFailure(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		home := start(t, "home")
		second := start(t, "second", home.address())
		awaitReachable := func(want int) {
			timing.Eventually(t, "the paths have changed", func() error {
				if got := len(home.Reachable()); got != want {
					return fmt.Errorf("%d nodes are in reach", got)
				}
				return nil
			})
		}
		awaitReachable(2)
		carryState(t, second, home)
		second.Close()
		awaitReachable(1)
		if h := home.Health(); len(h.Peers) != 1 || len(h.Carried) != 0 {
			t.Errorf("after a failure: %+v", h)
		}

		moved := api.CarriedState{Node: second.self, Members: []api.CarriedMember{{Node: second.self, Name: "second"}}}
		if err := home.NoteCarried([]api.CarriedState{moved}); err != nil {
			t.Fatal(err)
		}
		if h := home.Health(); len(h.Peers) != 0 || len(h.Carried) != 1 {
			t.Errorf("after a newer state: %+v", h)
		}
	})
}
