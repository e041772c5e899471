package mesh

import (
	"encoding/binary"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/storage/format"
)

// receiveBeat compares the hashes of a neighbor with the own ones. If they differ, it answers
// with a summary.
func (c *Core) receiveBeat(l *link, b *beat) {
	if l.slowThere != b.slow {
		l.slowThere, c.table.paths = b.slow, nil
	}
	if b.vector != c.vector.sum {
		l.queue.origins, l.waits = true, true
	} else {
		l.queue.same = true
		c.holdsAll(l.node)
	}
	if b.entries != c.table.entries.Digest() {
		l.queue.summary, l.waits = true, true
	} else {
		c.holdsSameMap(l.node)
	}
}

// holdsAll notes that a node holds everything that is here.
func (c *Core) holdsAll(n *node) {
	n.link.lag, n.heldBefore = lagWatch{}, nil
	n.link.listing.finish()
	for _, l := range c.vector.logs {
		n.holdsUpTo(l, l.held)
	}
}

// receiveSummary offers the entries that are newer here, and asks for those that are newer there.
func (c *Core) receiveSummary(l *link, summary replicated.Summary) {
	here, there := c.table.entries.Difference(summary)
	l.queue.offer, l.waits = here, true
	c.ask(l, there)
}

// receiveOffer asks for offered entries that are missing here.
func (c *Core) receiveOffer(l *link, offer []replicated.Version) {
	_, there := c.table.entries.Difference(replicated.Summary{Versions: offer})
	c.ask(l, there)
}

// ask asks a neighbor for entries, unless another one was asked a moment ago.
func (c *Core) ask(l *link, names []replicated.Short) {
	t := &c.table
	if c.now.Sub(t.askedAt) > time.Second {
		t.askedAt, t.asked = c.now, map[replicated.Short]bool{}
	}
	for _, name := range names {
		if !t.asked[name] && len(l.queue.wanted) < maxQueue {
			t.asked[name] = true
			l.queue.wanted, l.waits = append(l.queue.wanted, name), true
		}
	}
}

func shortID(id format.NodeID) (s [6]byte) { copy(s[:], id[:]); return s }

func (c *Core) originSums() []originSum {
	all := make([]originSum, 0, len(c.vector.origins))
	for _, o := range c.vector.origins {
		if o.sum != 0 {
			all = append(all, originSum{shortID(o.id), shortSum(o.sum)})
		}
	}
	return all
}

func shortSum(sum uint64) (s [6]byte) {
	var b [8]byte
	binary.BigEndian.PutUint64(b[:], sum)
	copy(s[:], b[:])
	return s
}

// receiveOrigins answers with the heads of all logs of those origins that differ.
func (c *Core) receiveOrigins(l *link, theirs []originSum) {
	sums := make(map[[6]byte][6]byte, len(theirs))
	for _, o := range theirs {
		sums[o.id] = o.sum
	}
	for _, o := range c.vector.origins {
		sum, listed := sums[shortID(o.id)]
		delete(sums, shortID(o.id))
		if listed && sum == shortSum(o.sum) {
			l.listing.heard(shortID(o.id))
			for _, of := range o.logs {
				l.node.holdsUpTo(of, of.held)
			}
		}
		if listed && sum != shortSum(o.sum) || !listed && o.sum != 0 {
			c.answerLogs(l, o)
			if o.id != l.node.id {
				l.lag.observe(c.now, lagKey{origin: o}, lagState{sum: sum})
			}
		}
	}
	known := slices.SortedFunc(maps.Keys(c.table.banned), format.NodeID.Compare)
	known = append(known, slices.SortedFunc(maps.Keys(c.vector.vouched), format.NodeID.Compare)...)
	for _, n := range c.table.nodes {
		known = append(known, n.id)
	}
	for _, id := range known { // nothing of these is here: an empty answer asks for all
		if _, left := sums[shortID(id)]; left {
			c.answerLogs(l, &origin{id: id})
			delete(sums, shortID(id))
		}
	}
	l.listing.expect(theirs)
}

func (c *Core) answerLogs(l *link, o *origin) {
	if !slices.ContainsFunc(l.queue.logs, func(j logsJob) bool { return j.origin.id == o.id }) && len(l.queue.logs) < maxQueue {
		l.queue.logs = append(l.queue.logs, logsJob{origin: o})
		l.waits = true
	}
}

// receiveLogs hears how far a neighbor holds logs, and answers with what the neighbor lacks.
func (c *Core) receiveLogs(l *link, item *logsItem) {
	if !c.comparesLogsOf(item.origin) {
		c.drop(l.node, DropUnknown)
		return
	}
	listed := map[uint64]uint64{}
	for _, h := range item.heads {
		listed[h.nonce] = h.sequence
		of := c.log(format.LogID{Node: item.origin, Nonce: h.nonce})
		if of == nil || h.sequence == 0 {
			continue
		}
		if h.sequence == of.held && h.tip != [4]byte(of.tip[:4]) {
			c.forked(l.node, of)
			continue
		}
		if c.endsHere(item.origin) {
			h.sequence = min(h.sequence, of.held)
		}
		l.node.holdsUpTo(of, h.sequence)
		if h.sequence > of.held && item.origin == c.cfg.Self {
			c.alarm(Alarm{Kind: AlarmLostSaves, Node: l.node.id, Log: of.id, Text: c.nameOf(l.node) + " has saves of this node that are missing here; they are pulled back"})
		}
		c.want(of)
	}
	if item.to == math.MaxUint64 {
		l.listing.heard(shortID(item.origin))
	}
	if o, _ := c.vector.origin(item.origin); o != nil {
		for _, of := range o.logs {
			if of.id.Nonce >= item.from && of.id.Nonce <= item.to && of.held > listed[of.id.Nonce] {
				c.queueHave(l, of, false)
				l.lag.observe(c.now, lagKey{log: of}, lagState{sequence: listed[of.id.Nonce]})
			}
		}
	}
}
