package mesh

import (
	"testing"
	"time"

	"github.com/erwik/erwik/storage/format"
)

// TestCostRecovers: both ends of an idle link correct a cost that they measured in a busy moment.
func TestCostRecovers(t *testing.T) {
	w := triangle(1)
	e1, e2 := w.nodes[0], w.nodes[1]
	ends := map[*simNode]*link{e1: e1.core.table.byID[e2.id].link, e2: e2.core.table.byID[e1.id].link}
	for _, l := range ends {
		l.rtt = 150 * time.Millisecond
		l.measure()
	}
	w.run(2 * signCosts)
	for n, l := range ends {
		if l.cost > 2*time.Millisecond {
			t.Errorf("%s still has a cost of %v", n.name, l.cost)
		}
	}
}

// TestSlowLinkRecovers: an idle link that one end or both have found slow in a busy moment becomes fast again.
func TestSlowLinkRecovers(t *testing.T) {
	for _, mistaken := range [][]int{{0}, {1}, {0, 1}} {
		w := triangle(1)
		e1, e2 := w.nodes[0], w.nodes[1]
		ends := []*link{e1.core.table.byID[e2.id].link, e2.core.table.byID[e1.id].link}
		for _, i := range mistaken {
			ends[i].rtt = 2 * time.Second
			ends[i].measure()
			ends[i].toldSlow, ends[1-i].slowThere = true, true
		}
		w.run(2 * beatSlow)
		for i, l := range ends {
			if l.slow() {
				t.Errorf("ends %v found the link slow, and end %d still does, at a cost of %v", mistaken, i, l.cost)
			}
		}
	}
}

// TestPauseAfterLinkTest: a test that a busy machine has delayed is repeated soon, but one that has occupied a
// thin link is not. Later pauses double, unless the test has passed.
func TestPauseAfterLinkTest(t *testing.T) {
	for took, want := range map[time.Duration][]time.Duration{
		time.Millisecond: {10 * time.Second, 10 * time.Second, 10 * time.Second},
		time.Second:      {20 * time.Second, 40 * time.Second, 80 * time.Second},
		6 * time.Second:  {2 * time.Minute, 4 * time.Minute, 8 * time.Minute},
		17 * time.Second: {4 * time.Minute, 8 * time.Minute, 16 * time.Minute},
	} {
		peer := format.NodeID{2}
		c := loneCore(t, peer)
		c.LinkUp(1, peer, LinkInfo{RTT: 2 * time.Second})
		l := c.table.byID[peer].link
		c.answered(l, 2*time.Second)
		for i, pause := range want {
			l.queue.test = true
			c.pump(l)
			for c.answered(l, took); l.queue.test; c.answered(l, took) {
				c.pump(l)
			}
			l.rtt = 2 * time.Second
			l.measure()
			if got := l.retest.at.Sub(c.now); got != pause {
				t.Errorf("test %d took %v: the next one is in %v, want %v", i, took, got, pause)
			}
		}
	}
}

// TestLateNodeKeepsItsLinksFast: answers that wait for a busy node say nothing about the link, but slow ones still do.
func TestLateNodeKeepsItsLinksFast(t *testing.T) {
	for name, c := range map[string]struct {
		tickEvery time.Duration
		wantSlow  bool
	}{
		"the node is late": {3 * time.Second, false},
		"the link is slow": {TickEvery, true},
	} {
		peer := format.NodeID{2}
		core := loneCore(t, peer)
		for range 3 {
			core.Tick(core.now.Add(TickEvery))
		}
		core.LinkUp(core.now, peer, LinkInfo{RTT: time.Millisecond})
		l := core.table.byID[peer].link
		for range 10 {
			l.queue.beat = true
			core.pump(l)
			for end := core.now.Add(3 * time.Second); core.now < end; {
				core.Tick(core.now.Add(c.tickEvery))
			}
			core.Receive(core.now, peer, appendUvarints([]byte{frameVersion}, 0, l.flight.number))
		}
		if l.slow() != c.wantSlow || core.table.byID[peer].link != l {
			t.Errorf("%s: the link costs %v", name, l.usual)
		}
	}
}

// TestCopyMakesNoLinkSlow: acknowledgements wait behind a pull. Only a slow one makes the link slow.
func TestCopyMakesNoLinkSlow(t *testing.T) {
	for bytesPerTick, wantSlow := range map[int]bool{6000: false, 12: true} {
		peer := format.NodeID{2}
		core := loneCore(t, peer)
		core.LinkUp(core.now, peer, LinkInfo{RTT: time.Millisecond})
		l := core.table.byID[peer].link
		core.pulls.open = []*pull{{id: 1, from: l.node, began: core.now, progress: core.now}}
		for range 10 {
			l.queue.beat = true
			core.pump(l)
			for range 3 * time.Second / TickEvery {
				core.Tick(core.now.Add(TickEvery))
				core.PullProgress(core.now, 1, bytesPerTick)
			}
			core.Receive(core.now, peer, appendUvarints([]byte{frameVersion}, 0, l.flight.number))
		}
		if l.slow() != wantSlow {
			t.Errorf("with %d bytes in each tick, the link costs %v", bytesPerTick, l.usual)
		}
	}
}
