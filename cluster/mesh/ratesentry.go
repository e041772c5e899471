package mesh

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/internal/lib/bandwidth"
)

// Each node states the round trips and rates of its links in one entry of the map.

const (
	// ratesEvery is the least time between two versions. With a line in the mesh, it is signCosts for mere figures.
	ratesEvery = 2 * time.Second
	// figurePause is the least time between two versions for each figure that is sent. A version has a figure for each
	// link, and crosses each link, so a node of a large mesh sends no more than one with nine links.
	figurePause = ratesEvery / (9 * 9)
	// tripNoise is the change of a round trip that is never worth a version.
	tripNoise = 10 * time.Millisecond
)

// measurement is what a node states about one of its links.
type measurement struct {
	to        events.ShortID
	roundTrip time.Duration
	out, in   bandwidth.Rate
}

// The form of a measurement: the neighbor, then the round trip in microseconds and both rates, in 4 bytes each.
const (
	measurementSize = len(events.ShortID{}) + 3*4
	atLeastBit      = 1 << 31
)

func (m measurement) append(dst []byte) []byte {
	dst = append(dst, m.to[:]...)
	dst = binary.BigEndian.AppendUint32(dst, uint32(min(m.roundTrip, time.Hour).Microseconds()))
	for _, r := range []bandwidth.Rate{m.out, m.in} {
		bits := uint32(min(r.Bytes, atLeastBit-1))
		if r.AtLeast {
			bits |= atLeastBit
		}
		dst = binary.BigEndian.AppendUint32(dst, bits)
	}
	return dst
}

// findMeasurement returns what the value of an entry says about a link, or the zero value.
func findMeasurement(value []byte, to events.ShortID) measurement {
	rate := func(b []byte) bandwidth.Rate {
		bits := binary.BigEndian.Uint32(b)
		return bandwidth.Rate{Bytes: int64(bits &^ atLeastBit), AtLeast: bits > atLeastBit}
	}
	for ; len(value) >= measurementSize; value = value[measurementSize:] {
		if events.ShortID(value) == to {
			figures := value[len(to):]
			trip := time.Duration(binary.BigEndian.Uint32(figures)) * time.Microsecond
			return measurement{to: to, roundTrip: trip, out: rate(figures[4:]), in: rate(figures[8:])}
		}
	}
	return measurement{}
}

// measuredBy returns what a node has found out about its link to another one.
func (c *Core) measuredBy(n, to *node) measurement {
	switch {
	case n != c.self():
		return c.statedBy(n, to)
	case to.link == nil:
		return measurement{}
	}
	g := &to.link.gauge
	return measurement{to: events.ShortOf(to.id), roundTrip: g.roundTrip(), out: g.out, in: g.in}
}

func (c *Core) statedBy(n, to *node) measurement {
	e := c.table.entries.Get(replicated.Ref{Owner: n.id, Kind: replicated.KindRates})
	if e == nil {
		return measurement{}
	}
	return findMeasurement(e.Value, events.ShortOf(to.id))
}

// differsFrom reports whether a figure has changed by more than noise.
func (m measurement) differsFrom(old measurement) bool {
	differ := func(a, b bandwidth.Rate) bool {
		return a.AtLeast != b.AtLeast || bandwidth.Grew(min(a.Bytes, b.Bytes), max(a.Bytes, b.Bytes))
	}
	moved := (m.roundTrip - old.roundTrip).Abs() > max(tripNoise, m.roundTrip/10)
	return old.roundTrip == 0 || moved || differ(m.out, old.out) || differ(m.in, old.in)
}

// StateRates tells all nodes the round trips and rates of the own links, if they have changed. The shell calls it
// after each tick.
func (c *Core) StateRates(now Time) {
	if now.Sub(c.own.ratesLookedAt) < ratesEvery {
		return
	}
	c.own.ratesLookedAt = now
	// Each version crosses every line, which may be thin or metered.
	hasLine := slices.ContainsFunc(c.table.nodes[1:], func(n *node) bool {
		return n.distance.distant || c.behindLine(n) || otherSite(c.self(), n)
	})
	var value []byte
	due := false
	for _, n := range c.table.nodes[1:] {
		m, old := c.measuredBy(c.self(), n), c.statedBy(c.self(), n)
		if m.roundTrip == 0 || len(value)+measurementSize > replicated.MaxValue {
			continue
		}
		value = m.append(value)
		switch {
		case m.out.IsWide() != old.out.IsWide(): // others pace and vote by that
			due = true
		case !hasLine:
			due = due || m.differsFrom(old)
		case (m.out.IsKnown() || m.in.IsKnown()) && now.Sub(c.own.ratesAt) >= signCosts:
			due = due || m.differsFrom(old)
		}
	}
	links := time.Duration(len(value) / measurementSize)
	pause := links * links * figurePause
	pause += pause * time.Duration(c.cfg.Self[0]) / 256 // up to twice as long, so that not all nodes send at once
	if due && now.Sub(c.own.ratesAt) >= pause {
		defer c.begin(now)()
		c.own.ratesAt = now
		c.put(replicated.KindRates, "", value)
	}
}
