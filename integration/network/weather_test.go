//go:build network

package network

import (
	"fmt"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// drop installs a rule that drops packets from a at b's door; undo removes it.
func drop(w *harness.Network, from, at, match string) (undo func()) {
	w.T.Helper()
	in := func(format string, args ...any) {
		w.Sh("ip netns exec %s nft "+format, append([]any{w.Namespace(at)}, args...)...)
	}
	table := "weather_" + from
	in("add table ip %s", table)
	in("add chain ip %s in { type filter hook input priority 0 ; }", table)
	in("add rule ip %s in ip saddr %s %s drop", table, w.IP(from), match)
	return func() { in("delete table ip %s", table) }
}

// threeHosts starts a mesh of three on hosts of their own.
func threeHosts(t *testing.T) (*harness.Network, []*harness.Node) {
	w := harness.NewNetwork(t, "e1", "e2", "e3")
	e1 := w.Node("e1").Start().AwaitReady()
	e2 := w.Node("e2", "--join", w.IP("e1")+":8000").Start().AwaitReady()
	e3 := w.Node("e3", "--join", w.IP("e2")+":8000").Start().AwaitReady()
	all := []*harness.Node{e1, e2, e3}
	for _, n := range all {
		n.AwaitNodes(3)
	}
	return w, all
}

// nobodyDead fails if a node takes another one for dead.
func nobodyDead(t *testing.T, nodes []*harness.Node) {
	t.Helper()
	for _, n := range nodes {
		var rows []harness.NodeRow
		if err := n.Get("network/nodes", &rows); err != nil {
			t.Fatal(err)
		}
		for _, r := range rows {
			if r.State == "dead" || r.State == "unreachable" {
				t.Errorf("%s says that %s is %s", n.Name, r.Name, r.State)
			}
		}
	}
}

// everywhere waits until a save is on all nodes.
func everywhere(t *testing.T, what string, nodes []*harness.Node, page, commit string) time.Duration {
	t.Helper()
	return timing.Eventually(t, what, func() error {
		for _, n := range nodes {
			p, err := n.Page(page)
			if err != nil {
				return err
			}
			if len(p.Heads) != 1 || p.Heads[0] != commit {
				return fmt.Errorf("%s has %v", n.Name, p.Heads)
			}
		}
		return nil
	})
}

// TestOneWayCut drops packets from e1 to e3, but not from e3 to e1. Both nodes report
// the link as down, and saves go through e2. After the fault, the link comes back.
func TestOneWayCut(t *testing.T) {
	t.Parallel()
	w, all := threeHosts(t)
	undo := drop(w, "e1", "e3", "")
	down := timing.Within(t, 2*timing.Patience, "both ends say that the link is down", func() error {
		for _, p := range [][2]*harness.Node{{all[0], all[2]}, {all[2], all[0]}} {
			s, err := p[0].Status()
			if err != nil {
				return err
			}
			for _, n := range s.Neighbors {
				if n.Name == p[1].Name && n.State != "down" {
					return fmt.Errorf("%s says that its link to %s is %s", p[0].Name, n.Name, n.State)
				}
			}
		}
		return nil
	})
	var worst time.Duration
	for i := range 10 {
		from := all[2*(i%2)] // e1 and e3
		s := from.MustPut("Page", fmt.Sprintf("save %d\n", i))
		worst = max(worst, everywhere(t, "a save during the cut", all, "Page", s.Commit))
	}
	nobodyDead(t, all)
	undo()
	up := timing.Within(t, 2*timing.Patience, "the link is up again", func() error { return linked(all) })
	t.Logf("down at both ends after %v; slowest of 10 saves %v; up again %v after the fault", down.Round(time.Millisecond), worst.Round(time.Millisecond), up.Round(time.Millisecond))
}

// linked is nil when all have links to all.
func linked(nodes []*harness.Node) error {
	for _, n := range nodes {
		s, err := n.Status()
		if err != nil {
			return err
		}
		for _, o := range s.Neighbors {
			if o.State == "down" {
				return fmt.Errorf("%s says that its link to %s is down", n.Name, o.Name)
			}
		}
	}
	return nil
}

// TestFlapping: the link of e1 and e3 is cut and mended every second or so,
// twenty times, while both save.
func TestFlapping(t *testing.T) {
	t.Parallel()
	w, all := threeHosts(t)
	for i := range 20 {
		w.Cut("e1", "e3")
		s := all[2*(i%2)].MustPut(fmt.Sprintf("Page%d", i), "during the cut\n")
		everywhere(t, "a save while the link flaps", all, fmt.Sprintf("Page%d", i), s.Commit)
		timing.Pause(700 * time.Millisecond)
		w.Heal("e1", "e3")
		timing.Pause(700 * time.Millisecond)
	}
	nobodyDead(t, all)
	took := harness.AwaitEqual(t, all...)
	up := timing.Within(t, 2*timing.Patience, "the link is up", func() error { return linked(all) })
	t.Logf("equal digests %v after the last cut, link up after %v", took.Round(time.Millisecond), up.Round(time.Millisecond))
}

// TestLoss: every fifth packet between any two nodes is lost, in each direction.
func TestLoss(t *testing.T) {
	t.Parallel()
	w, all := threeHosts(t)
	for _, from := range w.Hosts {
		for _, at := range w.Hosts {
			if from != at {
				drop(w, from, at, "numgen inc mod 5 == 0")
			}
		}
	}
	var worst time.Duration
	for i := range 20 {
		s := all[i%3].MustPut("Page", fmt.Sprintf("save %d\n", i))
		worst = max(worst, everywhere(t, "a save at 20 % loss", all, "Page", s.Commit))
	}
	nobodyDead(t, all)
	t.Logf("slowest of 20 saves at 20 %% loss: %v", worst.Round(time.Millisecond))
}
