package mesh

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/events"
)

// This file says how the link between two stated sites differs from others.

// smallCost is the cost below which another site need not know of changes. No route or vote depends on them.
const smallCost = 32 * time.Millisecond

// introduceSite queues the own statement for a new link. Another site also gets the records of this one: until then
// it takes these nodes for dead, and a comparison can wait for minutes on a busy line.
func (c *Core) introduceSite(l *link) {
	l.queueEntry(c, c.siteEntry(c.self()))
	if !otherSite(c.self(), l.node) {
		return
	}
	for _, n := range c.component(c.self())[1:] {
		l.queueEntry(c, n.entry)
		l.queueEntry(c, c.siteEntry(n))
	}
}

// putSiteFirst lets these records overtake the other entries that wait for a slow line.
func (c *Core) putSiteFirst(l *link) {
	if !l.slow() || !otherSite(c.self(), l.node) {
		return
	}
	first := func(ref replicated.Ref) bool {
		return ref.Kind == replicated.KindNode && sameSite(c.self(), c.table.byID[ref.Owner])
	}
	slices.SortStableFunc(l.queue.entries, func(a, b replicated.Ref) int { return trueFirst(first(a), first(b)) })
}

// statedPatience returns how long a link between stated sites may be silent at least, and 0 for any other. When a
// line slows down, its queue holds up the answers that would show that. Closing the link would only add dials to it.
func (c *Core) statedPatience(l *link) time.Duration {
	switch {
	case !otherSite(c.self(), l.node):
		return 0
	case l.sluggishAt != 0:
		return silence * beatSlow
	}
	return beatSlow
}

// isJitter reports whether a record differs only in small costs from the last one for another stated site. Each node
// may sign one a minute, so an idle line would carry more the larger its sites are. It notes all other records as sent.
func (c *Core) isJitter(l *link, e *replicated.Entry) bool {
	if e.Kind != replicated.KindNode || !otherSite(c.self(), l.node) {
		return false
	}
	rounded := slices.Clone(e.Value)
	for i := len(stable(e)); i < len(rounded); i++ {
		rounded[i] = max(rounded[i], byte(events.StepOf(smallCost)))
	}
	sum := sha256.Sum256(binary.AppendUvarint(rounded, e.Incarnation))
	same := l.queue.carried[e.Ref()] == sum
	l.queue.carried[e.Ref()] = sum
	return same
}
