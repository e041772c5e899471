package mesh

import (
	"cmp"
	"slices"
	"time"

	"github.com/erwik/erwik/storage/format"
)

// Inside its site, a node dials all others at once. Any other node may lie behind a slow line, where a single SYN takes
// 0.3 s and a link 12 s, and which all nodes of the site share. So there are two sparing ways to dial those:
//
//   - A probe finds a fast link. It ends as soon as it is slow. See probe.go.
//   - A patient dial makes a slow link. One node of the site makes it, to a node without any path. See patient.go.
//
// Where operators have stated the sites of both nodes, stateddial.go decides first.

// way is how a node is dialled.
type way uint8

const (
	notDialing way = iota
	freely
	probing
	patiently
	withinSite // freely, because both nodes state the same site
	forPull    // a long pull looks for a faster source; see longpull.go
)

// dial is the state of reaching a node without a link.
type dial struct {
	way        way
	at         Time          // the next try, or when this one began
	answeredAt Time          // when this one got its connection; 0: not yet
	rtt        time.Duration // how long that took
	verified   bool          // it has finished TLS
	failures   int
	patient    int // failures of patient dials
}

// soon makes the next try not later than t.
func (d *dial) soon(t Time) {
	if d.way == notDialing && (d.at == 0 || d.at > t) {
		d.at = t
	}
}

func (c *Core) tickDial() {
	c.followJoints()
	var beyond []*node    // the due ones outside the site
	var elsewhere []*node // the due ones that state another site
	for _, n := range c.table.nodes[1:] {
		c.superviseDial(n)
		due := n.dial.way == notDialing && c.now >= n.dial.at
		switch {
		case !due || n.link != nil || n.record == nil || !n.known || len(n.record.Addresses) == 0:
		case c.dialsWithinSite(n):
			c.startDial(n, withinSite)
		case otherSite(c.self(), n):
			elsewhere = append(elsewhere, n)
		case c.trustedNear(n):
			c.startDial(n, freely)
		default:
			beyond = append(beyond, n)
		}
	}
	c.shuffle(beyond)
	c.shuffle(elsewhere)
	patient, probed := c.dialOtherSites(elsewhere)
	c.dialPatiently(append(patient, beyond...))
	c.probe(append(probed, beyond...))
}

func (c *Core) shuffle(nodes []*node) {
	c.rng.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
}

func (c *Core) startDial(n *node, how way) {
	n.dial.way, n.dial.at, n.dial.answeredAt, n.dial.verified = how, c.now, 0, false
	if how == probing {
		n.across.probedAt = c.now
	}
	c.out.Dial = append(c.out.Dial, Dial{
		Node: n.id, Addresses: slices.Clone(n.record.Addresses), Probe: how == probing, Patient: how == patiently,
	})
}

// superviseDial ends a dial that takes too long for its way, or is no longer needed.
func (c *Core) superviseDial(n *node) {
	d := &n.dial
	switch {
	case d.way == notDialing:
	case c.now.Sub(d.at) >= maxDialTime:
		c.abandon(n)
	case d.way == probing:
		c.superviseProbe(n)
	case d.way == patiently:
		c.supervisePatient(n)
	case d.way == withinSite:
		c.superviseWithinSite(n)
	case d.way == forPull:
	case d.answeredAt == 0 && !c.routes().Near.Has(n.place):
		c.abandon(n)
	}
}

// abandon ends a dial. Its node is due again at once, because the ways have their own pauses.
func (c *Core) abandon(n *node) {
	c.out.Abandon = append(c.out.Abandon, n.id)
	n.dial = dial{at: c.now, failures: n.dial.failures + 1, patient: n.dial.patient}
}

func (c *Core) dialAnswered(peer format.NodeID, rtt time.Duration) {
	n := c.table.byID[peer]
	if n == nil || n.dial.way == notDialing || n.dial.answeredAt != 0 {
		return
	}
	n.dial.answeredAt, n.dial.rtt, n.distance.answers = c.now, c.discounted(rtt), true
	c.superviseDial(n)
}

func (c *Core) dialFailed(peer format.NodeID) {
	n := c.table.byID[peer]
	if n == nil || n.dial.way == notDialing {
		return
	}
	switch n.dial.way {
	case probing:
		c.probeFailed(n)
	case patiently:
		c.patientFailed(n)
	}
	most := min(signEvery/2<<min(n.dial.failures, 8), dialMost)
	n.dial = dial{at: c.now.Add(c.between(most/2, most)), failures: n.dial.failures + 1, patient: n.dial.patient}
	c.tickDial()
}

// dialEnded notes that a link has come up, from either end.
func (c *Core) dialEnded(n *node) {
	if n.dial.way != notDialing && n.dial.answeredAt == 0 {
		c.abandon(n)
	}
	n.dial = dial{}
}

// dialing returns a node that is being dialled in a way, or nil.
func (c *Core) dialing(how way) *node {
	for _, n := range c.table.nodes[1:] {
		if n.dial.way == how {
			return n
		}
	}
	return nil
}

// likelier orders nodes by the chance that they answer this one: because they have done so, because their address
// resembles its own, or because they were the far end of its slow link.
func (c *Core) likelier(a, b *node) int {
	_, linkedA := a.record.link(c.cfg.Self)
	_, linkedB := b.record.link(c.cfg.Self)
	return cmp.Or(
		trueFirst(a.distance.answers, b.distance.answers),
		cmp.Compare(c.likeness(b), c.likeness(a)),
		trueFirst(linkedA && a.distance.distant, linkedB && b.distance.distant),
	)
}

// likeness returns the length of the longest prefix that a node's address shares with an own one, in whole parts.
func (c *Core) likeness(n *node) (most int) {
	for _, own := range c.own.record.Addresses {
		for _, other := range n.record.Addresses {
			for i := 0; i < min(len(own), len(other)) && own[i] == other[i]; i++ {
				if own[i] == '.' || own[i] == ':' {
					most = max(most, i)
				}
			}
		}
	}
	return most
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}
