package mesh

import (
	"time"

	"github.com/erwik/erwik/storage/format"
)

// What a dial puts on the wire, in bytes.
const (
	synBytes = 74
	rstBytes = 54
)

// handshakeFlights are those of TLS and then of NATS, beginning at the dialer.
var handshakeFlights = []int{400, 1100, 750, 450, 300, 130}

// natsFlight is the first flight of NATS.
const natsFlight = 3

// repeats are the seconds after which Linux sends a SYN, and answerRepeats those for its answer.
var (
	repeats       = []time.Duration{0, 1, 2, 3, 4, 5, 7, 11, 19, 35}
	answerRepeats = []time.Duration{0, 1, 3, 7, 15, 31}
)

// simDial is one dial with its sockets.
type simDial struct {
	w        *world
	from, to *simNode
	life     int
	pair     *wirePair
	began    Time
	answered bool
}

// socket is the state of one TCP handshake.
type socket struct {
	began     Time
	accepting bool // the far kernel has had a SYN
	settled   bool // and an ACK or RST
}

// connect answers a dial.
func (w *world) connect(from, to *simNode, how Dial) {
	d := &simDial{w: w, from: from, to: to, life: from.life, began: w.now}
	from.dials[how.Node] = d
	w.dials++
	if to != from {
		d.pair = w.pair(from, to)
	}
	switch {
	case d.pair == nil || !d.pair.exists || to.id == from.id:
		w.in(200*time.Millisecond, func() { d.fail(how.Node) })
		return
	case how.Probe || how.Patient:
		d.openSocket(how.Node)
	default: // as the shell does
		for _, after := range []time.Duration{0, 3, 9, 21, 45} {
			w.in(after*time.Second, func() { d.openSocket(how.Node) })
		}
	}
	w.in(dialTime, func() {
		if !d.answered {
			d.fail(how.Node)
		}
	})
	w.in(2*dialTime, func() { d.fail(how.Node) })
}

func (d *simDial) open(id format.NodeID) bool {
	return d.from.up && d.from.life == d.life && d.from.dials[id] == d
}

func (d *simDial) fail(id format.NodeID) {
	if d.open(id) {
		delete(d.from.dials, id)
		d.from.core.DialFailed(d.w.now, id)
		d.w.flush(d.from)
	}
}

// send puts a packet of the dial on the wire.
func (d *simDial) send(from *simNode, bytes int, arrived func()) {
	d.w.deliver(d.pair, d.pair.dir(from), d.w.occupy(d.pair, from, bytes), arrived)
}

// repeat calls do at some seconds from now, while it reports true.
func (w *world) repeat(seconds []time.Duration, do func() bool) {
	if do() && len(seconds) > 1 {
		w.in((seconds[1]-seconds[0])*time.Second, func() { w.repeat(seconds[1:], do) })
	}
}

func (d *simDial) openSocket(id format.NodeID) {
	s := &socket{began: d.w.now}
	d.w.repeat(repeats, func() bool {
		if !d.open(id) || d.answered {
			return false
		}
		d.send(d.from, synBytes, func() { d.synArrived(id, s) })
		return true
	})
}

func (d *simDial) synArrived(id format.NodeID, s *socket) {
	answer := func() bool {
		if !s.settled {
			d.send(d.to, synBytes, func() { d.answerArrived(id, s) })
		}
		return !s.settled
	}
	switch {
	case d.to.hidden || d.to.off:
	case !d.to.up && !d.to.hangs:
		d.send(d.to, rstBytes, func() { d.fail(id) })
	case s.accepting:
		answer()
	default:
		s.accepting = true
		d.w.repeat(answerRepeats, answer)
	}
}

func (d *simDial) answerArrived(id format.NodeID, s *socket) {
	d.send(d.from, rstBytes, func() { s.settled = true }) // or an ACK
	if !d.open(id) || d.answered {
		return
	}
	d.answered = true
	d.from.core.DialAnswered(d.w.now, id, d.w.now.Sub(s.began))
	d.w.flush(d.from)
	d.handshake(id, 0, 0)
}

// handshake sends a flight and the following ones. natsBegan is when TLS was complete.
func (d *simDial) handshake(id format.NodeID, flight int, natsBegan Time) {
	w := d.w
	switch {
	case !d.open(id):
		return
	case d.to.hangs:
		d.send(d.from, handshakeFlights[flight], func() {})
		w.in(dialTime, func() { d.fail(id) })
		return
	case !d.to.up || d.pair.up: // or the other side's dial came first
		w.in(2*d.pair.latency, func() { d.fail(id) })
		return
	case flight == len(handshakeFlights):
		d.linkUp(id, w.now.Sub(natsBegan))
		return
	case flight == natsFlight-1:
		d.from.core.DialVerified(w.now, id)
	case flight == natsFlight:
		natsBegan = w.now
	}
	sender := []*simNode{d.from, d.to}[flight%2]
	arrived := false
	var next func()
	next = func() { // TCP repeats what a cut has swallowed
		if arrived || !d.open(id) {
			return
		}
		at := w.occupy(d.pair, sender, handshakeFlights[flight])
		w.deliver(d.pair, d.pair.dir(sender), at, func() {
			if !arrived {
				arrived = true
				d.handshake(id, flight+1, natsBegan)
			}
		})
		w.at(at.Add(2*time.Second), next)
	}
	next()
}

func (d *simDial) linkUp(id format.NodeID, handshake time.Duration) {
	w, p, from, to := d.w, d.pair, d.from, d.to
	if p.cut() || !to.core.Introduce(w.now, from.id, from.core.Introduction(to.id)...) || !from.core.Introduce(w.now, to.id) {
		w.in(time.Second, func() { d.fail(id) })
		return
	}
	delete(from.dials, id)
	w.displace(from, to)
	w.displace(to, from)
	p.epoch++
	p.up, p.upSince = true, w.now
	p.tcp = newConnection(handshake * 2 / 3)
	if p.line == nil { // what waited belonged to connections that are gone
		p.busy, p.arrived = [2]Time{w.now, w.now}, [2]Time{}
	}
	from.links[to.id], to.links[from.id] = to, from
	info := LinkInfo{RTT: handshake * 2 / 3, Handshake: handshake}
	to.core.LinkUp(w.now, from.id, info)
	w.flush(to)
	if p.up {
		from.core.LinkUp(w.now, to.id, info)
		w.flush(from)
	}
}
