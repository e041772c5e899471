package integration

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
)

// TestSlowLink connects E1 and E3 by 2,000 bit/s, and both to E2. Saves on E1 reach E3
// through E2 at once. E1's own notices arrive seconds later and are discarded. Then E2
// is killed, and E3 still gets every save over the slow link.
//
//suite:timing
func TestSlowLink(t *testing.T) {
	w := newNetwork(t, "e1", "e2", "e3")
	w.throttle("e1", "e3", "2kbit")
	e1 := w.node("e1").start().awaitReady()
	e2 := w.node("e2", "--join", w.ip("e1")+":8000").start().awaitReady()
	e3 := w.node("e3", "--join", w.ip("e2")+":8000").start().awaitReady()
	t.Parallel() // only now, so that the slow link comes up while the sequential tests run
	all := []*node{e1, e2, e3}
	for _, n := range all {
		n.awaitNodes(3)
	}
	took := eventually(t, "E1 and E3 link up over 2,000 bit/s", func() error {
		for _, p := range [][2]*node{{e1, e3}, {e3, e1}} {
			s, err := p[0].status()
			if err != nil {
				return err
			}
			for _, n := range s.Neighbors {
				if n.Name == p[1].name && n.State == "down" {
					return fmt.Errorf("%s says %s is %s", p[0].name, n.Name, n.State)
				}
			}
			if len(s.Neighbors) != 2 {
				return fmt.Errorf("%s has %d neighbors", p[0].name, len(s.Neighbors))
			}
		}
		return nil
	})
	t.Logf("E1-E3 up after %v", took.Round(time.Millisecond))

	arrivals := e3.watch()
	const saves = 30
	begun := make(map[string]time.Time)
	next := time.NewTicker(time.Second)
	for i := range saves {
		at := time.Now()
		s := e1.mustPut("MyPantsAreMelting", fmt.Sprintf("line %d\n", i))
		begun[s.Commit] = at
		if q := w.queued("e1"); q > 16<<10 {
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
				lags = append(lags, e.at.Sub(at))
			}
		case <-time.After(patience):
			t.Fatalf("E3 announced %d of %d saves", len(lags), saves)
		}
	}
	slices.Sort(lags)
	timing.Target(t, "a save is on E3, 90th percentile", lags[saves*9/10], 500*time.Millisecond)
	awaitRelayed(t, e1, e3)
	assertNobodyDead(t, all...)

	e2.kill()
	start := time.Now()
	var last saved
	const late = 10
	for i := range late {
		last = e1.mustPut("After-E2", fmt.Sprintf("late %d\n", i))
	}
	eventually(t, "E3 gets the saves over the slow link", func() error {
		p, err := e3.page("After-E2")
		if err == nil && (len(p.Heads) != 1 || p.Heads[0] != last.Commit) {
			err = fmt.Errorf("E3 has %q", p.Text)
		}
		return err
	})
	t.Logf("E2 killed: the last of %d saves was on E3 after %v", late, time.Since(start).Round(time.Millisecond))
	awaitEqual(t, e1, e3)
}

// awaitRelayed saves on e1 until ten saves in a row have reached e3 through e2, and e3 has
// discarded a late notice of e1. A single save proves nothing: a token bucket lets the
// first packet after a silence pass at once, and then the direct notice is not late.
func awaitRelayed(t testing.TB, e1, e3 *node) {
	t.Helper()
	var relayed []string
	saves, streak := 0, 0
	within(t, 3*patience, "saves reach e3 through e2", func() error {
		saves++
		commit := e1.mustPut("Relayed", fmt.Sprintln("save", saves, "after", e1.mustStatus().Digest)).Commit
		var s story
		eventually(t, "the save is on e3", func() error {
			err := e3.get("commits/"+commit, &s)
			if err == nil && len(s.Hops) == 0 {
				return errors.New("it is stored, but its route is not noted yet")
			}
			return err
		})
		if len(s.Hops) != 1 || s.Hops[0].PulledFrom != "e2" {
			streak = 0
			return fmt.Errorf("save %d took this route: %+v", saves, s)
		}
		relayed = append(relayed, commit)
		if streak++; streak < 10 {
			return fmt.Errorf("only %d in a row", streak)
		}
		for _, commit := range relayed {
			if err := e3.get("commits/"+commit, &s); err != nil || s.Discarded["e1"] > 0 {
				return err
			}
		}
		return errors.New("e3 has discarded no notice of e1")
	})
}

type story struct {
	Hops []struct {
		Node       string
		HeardFrom  string `json:"heard_from"`
		PulledFrom string `json:"pulled_from"`
	}
	Discarded map[string]int `json:"discarded_notices"`
}

func assertNobodyDead(t *testing.T, nodes ...*node) {
	t.Helper()
	for _, n := range nodes {
		var rows []nodeRow
		if err := n.get("network/nodes", &rows); err != nil {
			t.Fatal(err)
		}
		for _, r := range rows {
			if r.State != "alive" && r.State != "self" {
				t.Errorf("%s says that %s is %s", n.name, r.Name, r.State)
			}
		}
	}
}

// TestPartition edits one page on both sides of a cut: lines that differ merge,
// lines that conflict stand side by side, and every node shows the same bytes.
func TestPartition(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, "e1", "e2", "e3")
	e1 := w.node("e1").start().awaitReady()
	e2 := w.node("e2", "--join", w.ip("e1")+":8000").start().awaitReady()
	e3 := w.node("e3", "--join", w.ip("e2")+":8000").start().awaitReady()
	all := []*node{e1, e2, e3}
	for _, n := range all {
		n.awaitNodes(3)
	}
	clean := e1.mustPut("Clean", "one\ntwo\nthree\nfour\nfive\n")
	conflict := e1.mustPut("Conflict", "one\ntwo\nthree\n")
	awaitEqual(t, all...)
	w.cut("e1", "e3")
	w.cut("e2", "e3")
	e1.mustPut("Clean", "ONE\ntwo\nthree\nfour\nfive\n", clean.Heads...)
	e3.mustPut("Clean", "one\ntwo\nthree\nfour\nFIVE\n", clean.Heads...)
	e1.mustPut("Conflict", "one\nours\nthree\n", conflict.Heads...)
	e3.mustPut("Conflict", "one\ntheirs\nthree\n", conflict.Heads...)
	e3.mustPut("Only-e3", "alone")
	awaitEqual(t, e1, e2)
	if e3.mustStatus().Digest == e1.mustStatus().Digest {
		t.Fatal("the cut does not cut")
	}
	healed := time.Now()
	w.heal("e1", "e3")
	w.heal("e2", "e3")
	awaitEqual(t, all...)
	t.Logf("equal digests %v after healing", time.Since(healed).Round(time.Millisecond))
	for _, n := range all {
		p, err := n.page("Clean")
		if err != nil || p.Conflict || p.Text != "ONE\ntwo\nthree\nfour\nFIVE\n" {
			t.Errorf("%s: the clean merge is %+v, %v", n.name, p, err)
		}
		p, err = n.page("Conflict")
		first, _ := e1.page("Conflict")
		if err != nil || !p.Conflict || len(p.Heads) != 2 || p.Text != first.Text {
			t.Errorf("%s: the conflict is %+v, %v", n.name, p, err)
		}
		var conflicts struct{ Items []struct{ Path string } }
		if err := n.get("conflicts", &conflicts); err != nil || len(conflicts.Items) != 1 || conflicts.Items[0].Path != "Conflict" {
			t.Errorf("%s: conflicts: %+v, %v", n.name, conflicts, err)
		}
		_, page, err := n.do("GET", "/Conflict", nil, nil)
		if err != nil || !contains(page, "ours") || !contains(page, "theirs") {
			t.Errorf("%s does not show both versions: %v", n.name, err)
		}
	}
	// Somebody resolves it, naming all heads.
	p, _ := e2.page("Conflict")
	e2.mustPut("Conflict", "one\nboth\nthree\n", p.Heads...)
	awaitEqual(t, all...)
	for _, n := range all {
		if p, err := n.page("Conflict"); err != nil || p.Conflict || p.Text != "one\nboth\nthree\n" {
			t.Errorf("%s after the resolution: %+v, %v", n.name, p, err)
		}
	}
}
