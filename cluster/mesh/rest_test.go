package mesh

import (
	"testing"
	"time"

	"github.com/erwik/erwik/storage/format"
)

// ticksDuring runs a world, and counts the ticks that its first node asks for.
func (w *world) ticksDuring(length time.Duration) (count int) {
	core := w.nodes[0].core
	for range length / TickEvery {
		before := core.ticks.last
		w.run(TickEvery)
		if core.ticks.last != before {
			count++
		}
	}
	return count
}

func TestQuietMeshNeedsFewTicks(t *testing.T) {
	w := restingTrio(t)
	if got := w.ticksDuring(time.Minute); got < 60 || got > 150 {
		t.Errorf("%d ticks in a minute, want 60 to 150", got)
	}
	if late := w.nodes[0].core.ticks.delays; len(late) > 0 {
		t.Errorf("rests count as delays: %v", late)
	}
}

func TestInputEndsRest(t *testing.T) {
	peer := format.NodeID{2}
	c := loneCore(t, peer)
	for range 100 {
		c.Tick(c.now.Add(TickEvery))
	}
	ticked := c.now
	if got := c.NextTick().Sub(ticked); got != maxRest {
		t.Errorf("a lone core rests for %v", got)
	}
	c.LinkUp(ticked.Add(time.Millisecond), peer, LinkInfo{RTT: time.Millisecond})
	for range 2 { // after the input, and while its frame is on the way
		if got := c.NextTick().Sub(c.ticks.last); got != TickEvery {
			t.Errorf("the next tick is due after %v", got)
		}
		c.Tick(c.NextTick())
	}
}

func TestRestEndsWhenALinkFallsSilent(t *testing.T) {
	w := restingTrio(t)
	for _, n := range w.nodes {
		c := n.core
		l := c.table.nodes[1].link
		l.heard = c.now.Add(TickEvery - silence*beatEvery)
		if rest := c.planRest().Sub(c.now); rest > TickEvery {
			t.Errorf("%s rests for %v, although a link has only %v left", n.name, rest, TickEvery)
		}
	}
}
