package mesh

import (
	"testing"
	"time"
)

// handshakeBytes is what a new TLS connection puts on the wire.
const handshakeBytes = 1800

// survivesNAT reports whether links still connect all nodes when every second one is hidden.
func (s swarm) survivesNAT() bool {
	return s.shape != 3 && s.joins == 0 && !s.twin && !s.bans && !s.quiet
}

func (w *world) hideEverySecond() {
	for i := 1; i < len(w.nodes); i += 2 {
		w.nodes[i].hide()
	}
}

// hide moves a node behind NAT. Its connections break, and nobody is told.
func (n *simNode) hide() {
	n.hidden = true
	n.syncState()
	for _, m := range n.w.nodes {
		if m != n {
			n.w.down(n.w.pair(n, m))
		}
	}
}

// request sends bytes on a stream. A hidden neighbor must dial back first, once for each link. On a
// shared line, the handshake counts for other neighbors, too.
func (w *world) request(from, to *simNode, bytes int, arrived func()) {
	p := w.pair(from, to)
	epoch := p.epoch
	send := func(n *simNode, bytes int, then func()) { w.deliver(p, p.dir(n), w.transmit(p, n, bytes), then) }
	if !to.hidden && p.line == nil || p.dialedBack == epoch {
		send(from, bytes, arrived)
		return
	}
	send(from, frameOverhead+32, func() {
		if p.epoch != epoch {
			return // the signal is lost with its link
		}
		send(to, handshakeBytes, func() {
			p.dialedBack = epoch
			send(from, bytes, arrived)
		})
	})
}

// TestTwoNATs: two hidden nodes save while the node between them is down.
func TestTwoNATs(t *testing.T) {
	w := triangle(1)
	a, public, b := w.nodes[0], w.nodes[1], w.nodes[2]
	a.hide()
	b.hide()
	public.syncState()
	public.crash()
	w.run(2 * time.Minute)
	a.save(zeroID)
	b.save(zeroID)
	w.run(time.Second)
	public.start()
	if w.rest(restBound); w.failure != "" {
		t.Fatal(w.failure)
	}
	if path := a.core.PathTo(b.id); path.Linked || path.Next != public.id || path.Cost <= 0 {
		t.Errorf("path between the hidden nodes: %+v", path)
	}
	w.run(30 * time.Second)
	for _, l := range a.core.Links() {
		want := "e2"
		if l.From == "e1" {
			want = ""
		}
		if l.Via != want || l.Age <= 0 || l.Age > 60 {
			t.Errorf("%+v: want it through %q, since the restart", l, want)
		}
	}
	for _, r := range a.core.Routes() {
		if r.Age <= 0 || r.Age > 60 {
			t.Errorf("%+v: want an age since the restart", r)
		}
	}
}
