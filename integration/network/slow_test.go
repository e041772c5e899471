//go:build network

package network

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestSlowLink connects E1 and E3 by 2,000 bit/s, and both to E2. Saves on E1 reach E3
// through E2 at once. E1's own notices arrive seconds later and are discarded. Then E2
// is killed, and E3 still gets every save over the slow link.
//
//suite:timing
//suite:triangle
func TestSlowLink(t *testing.T) {
	w := harness.NewNetwork(t, "e1", "e2", "e3")
	w.Throttle("e1", "e3", "2kbit")
	e1 := w.Node("e1").Start().AwaitReady()
	e2 := w.Node("e2", "--join", w.IP("e1")+":8000").Start().AwaitReady()
	e3 := w.Node("e3", "--join", w.IP("e2")+":8000").Start().AwaitReady()
	t.Parallel() // only now, so that the slow link comes up while this test waits for its turn
	all := []*harness.Node{e1, e2, e3}
	for _, n := range all {
		n.AwaitNodes(3)
	}
	took := timing.Eventually(t, "E1 and E3 link up over 2,000 bit/s", func() error {
		for _, p := range [][2]*harness.Node{{e1, e3}, {e3, e1}} {
			s, err := p[0].Status()
			if err != nil {
				return err
			}
			for _, n := range s.Neighbors {
				if n.Name == p[1].Name && n.State == "down" {
					return fmt.Errorf("%s says %s is %s", p[0].Name, n.Name, n.State)
				}
			}
			if len(s.Neighbors) != 2 {
				return fmt.Errorf("%s has %d neighbors", p[0].Name, len(s.Neighbors))
			}
		}
		return nil
	})
	t.Logf("E1-E3 up after %v", took.Round(time.Millisecond))

	arrivals := e3.Watch()
	const saves = 30
	begun := make(map[string]time.Time)
	next := time.NewTicker(time.Second)
	for i := range saves {
		at := time.Now()
		s := e1.MustPut("MyPantsAreMelting", fmt.Sprintf("line %d\n", i))
		begun[s.Commit] = at
		if q := w.Queued("e1"); q > 16<<10 {
			t.Errorf("after save %d %d bytes wait on the slow link", i, q)
		}
		<-next.C
	}
	next.Stop()
	var lags []time.Duration
	for len(lags) < saves {
		select {
		case e := <-arrivals:
			if at, ours := begun[e.Args.Checksum]; ours {
				lags = append(lags, e.At.Sub(at))
			}
		case <-time.After(timing.Patience):
			t.Fatalf("E3 announced %d of %d saves", len(lags), saves)
		}
	}
	slices.Sort(lags)
	timing.Target(t, "a save is on E3, 90th percentile", lags[saves*9/10], 500*time.Millisecond)
	harness.AwaitRelayed(t, e1, e3)
	assertNobodyDead(t, all...)

	e2.Kill()
	start := time.Now()
	var last harness.Saved
	const late = 10
	for i := range late {
		last = e1.MustPut("After-E2", fmt.Sprintf("late %d\n", i))
	}
	timing.Eventually(t, "E3 gets the saves over the slow link", func() error {
		p, err := e3.Page("After-E2")
		if err == nil && (len(p.Heads) != 1 || p.Heads[0] != last.Commit) {
			err = fmt.Errorf("E3 has %q", p.Text)
		}
		return err
	})
	t.Logf("E2 killed: the last of %d saves was on E3 after %v", late, time.Since(start).Round(time.Millisecond))
	harness.AwaitEqual(t, e1, e3)
	wantGit(t, "", e1)
}

func assertNobodyDead(t *testing.T, nodes ...*harness.Node) {
	t.Helper()
	for _, n := range nodes {
		var rows []harness.NodeRow
		if err := n.Get("network/nodes", &rows); err != nil {
			t.Fatal(err)
		}
		for _, r := range rows {
			if r.State != "alive" && r.State != "self" {
				t.Errorf("%s says that %s is %s", n.Name, r.Name, r.State)
			}
		}
	}
}

// TestPartition edits one page on both sides of a cut: lines that differ merge,
// lines that conflict stand side by side, and every node shows the same bytes.
func TestPartition(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "e1", "e2", "e3")
	e1 := w.Node("e1").Start().AwaitReady()
	e2 := w.Node("e2", "--join", w.IP("e1")+":8000").Start().AwaitReady()
	e3 := w.Node("e3", "--join", w.IP("e2")+":8000").Start().AwaitReady()
	all := []*harness.Node{e1, e2, e3}
	for _, n := range all {
		n.AwaitNodes(3)
	}
	clean := e1.MustPut("Clean", "one\ntwo\nthree\nfour\nfive\n")
	conflict := e1.MustPut("Conflict", "one\ntwo\nthree\n")
	harness.AwaitEqual(t, all...)
	w.Cut("e1", "e3")
	w.Cut("e2", "e3")
	e1.MustPut("Clean", "ONE\ntwo\nthree\nfour\nfive\n", clean.Heads...)
	e3.MustPut("Clean", "one\ntwo\nthree\nfour\nFIVE\n", clean.Heads...)
	e1.MustPut("Conflict", "one\nours\nthree\n", conflict.Heads...)
	e3.MustPut("Conflict", "one\ntheirs\nthree\n", conflict.Heads...)
	e3.MustPut("Only-e3", "alone")
	harness.AwaitEqual(t, e1, e2)
	if e3.MustStatus().Digest == e1.MustStatus().Digest {
		t.Fatal("the cut does not cut")
	}
	healed := time.Now()
	w.Heal("e1", "e3")
	w.Heal("e2", "e3")
	harness.AwaitEqual(t, all...)
	t.Logf("equal digests %v after healing", time.Since(healed).Round(time.Millisecond))
	for _, n := range all {
		p, err := n.Page("Clean")
		if err != nil || p.Conflict || p.Text != "ONE\ntwo\nthree\nfour\nFIVE\n" {
			t.Errorf("%s: the clean merge is %+v, %v", n.Name, p, err)
		}
		p, err = n.Page("Conflict")
		first, _ := e1.Page("Conflict")
		if err != nil || !p.Conflict || len(p.Heads) != 2 || p.Text != first.Text {
			t.Errorf("%s: the conflict is %+v, %v", n.Name, p, err)
		}
		var conflicts struct{ Items []struct{ Path string } }
		if err := n.Get("conflicts", &conflicts); err != nil || len(conflicts.Items) != 1 || conflicts.Items[0].Path != "Conflict" {
			t.Errorf("%s: conflicts: %+v, %v", n.Name, conflicts, err)
		}
		_, page, err := n.Do("GET", "/Conflict", nil, nil)
		if err != nil || !harness.Contains(page, "ours") || !harness.Contains(page, "theirs") {
			t.Errorf("%s does not show both versions: %v", n.Name, err)
		}
	}
	// Somebody resolves it, naming all heads.
	p, _ := e2.Page("Conflict")
	e2.MustPut("Conflict", "one\nboth\nthree\n", p.Heads...)
	harness.AwaitEqual(t, all...)
	for _, n := range all {
		if p, err := n.Page("Conflict"); err != nil || p.Conflict || p.Text != "one\nboth\nthree\n" {
			t.Errorf("%s after the resolution: %+v, %v", n.Name, p, err)
		}
	}
}
