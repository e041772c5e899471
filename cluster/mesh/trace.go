package mesh

import (
	"cmp"
	"encoding/hex"
	"slices"
	"time"

	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage/format"
)

// trace holds the notices of one commit, and the sources of its pull. It is for people: no rule reads it.
// It is larger than a story, so fewer are kept, and it begins before its commit is here.
type trace struct {
	notices []tracedNotice
	sources []tracedSource // the chosen one first
}

type tracedNotice struct {
	from, to     *node
	checksum     events.Checksum
	excluded     events.Set
	at           Time
	inline, late bool
	ofLater      bool // set only by behind
}

type tracedSource struct {
	node      *node
	predicted time.Duration
}

// traces remembers the last maxTraces commits that notices have named.
type traces struct {
	order  []format.Hash // the oldest first
	byHash map[format.Hash]*trace
}

// of returns the trace of a commit. A new one may push out the oldest.
func (s *traces) of(hash format.Hash) *trace {
	if t := s.byHash[hash]; t != nil {
		return t
	}
	if s.byHash == nil {
		s.byHash = map[format.Hash]*trace{}
	}
	if len(s.order) == maxTraces {
		delete(s.byHash, s.order[0])
		s.order = s.order[1:]
	}
	t := &trace{}
	s.order = append(s.order, hash)
	s.byHash[hash] = t
	return t
}

// traceNotice notes a notice that this node sends or receives. Both ends read the list as it is on the wire.
func (c *Core) traceNotice(from, to *node, item *noticeItem, late bool) {
	t := c.traces.of(item.event.Commit.Hash)
	if len(t.notices) == maxTracedNotices {
		return
	}
	noted := tracedNotice{from: from, to: to, checksum: item.event.Checksum(), at: c.now, inline: len(item.content) > 0, late: late}
	for _, n := range c.table.nodes {
		if n.record != nil && item.exclude.Excludes(events.Tag(n.id, noted.checksum)) {
			noted.excluded.Add(n.place)
		}
	}
	t.notices = append(t.notices, noted)
}

// tracePull notes what the pull of an announced commit should take, from the chosen neighbor and from the other
// holders. The origin is one of those, even while its own notice is still on a slow link.
func (c *Core) tracePull(l *log, chosen *node) {
	announced := l.next.Commit
	if announced.Sequence <= l.held || chosen.holding(l) < announced.Sequence {
		return
	}
	commits := announced.Sequence - l.held
	sources := []tracedSource{{chosen, c.expected(chosen, commits)}}
	for _, n := range c.table.nodes[1:] {
		holds := n.id == l.id.Node || n.holding(l) >= announced.Sequence
		if n != chosen && n.link != nil && holds {
			sources = append(sources, tracedSource{n, c.expected(n, commits)})
		}
	}
	slices.SortStableFunc(sources[1:], func(a, b tracedSource) int { return cmp.Compare(a.predicted, b.predicted) })
	c.traces.of(announced.Hash).sources = slices.Clone(sources[:min(len(sources), maxTracedSources)])
}

// Trace returns the notices of a recent commit that this node has sent and received, in their order. If it has pulled
// the commit, sources are the neighbors that had it, with the chosen one first.
func (c *Core) Trace(hash format.Hash) (notices []api.CommitNotice, sources []api.PullSource) {
	arrival := c.stories.byHash[hash]
	if arrival == nil {
		return nil, nil
	}
	t := c.traces.behind(arrival)
	for _, n := range t.notices {
		pulledAnyway := n.to == c.self() && arrival.byPull
		notices = append(notices, api.CommitNotice{
			From: c.nameOf(n.from), To: c.nameOf(n.to), Checksum: hex.EncodeToString(n.checksum[:]), Exclude: c.namesOf(n.excluded),
			Inline: n.inline && !pulledAnyway, Discarded: n.late, Later: n.ofLater, After: millis(n.at.Sub(arrival.at)),
		})
	}
	if !arrival.byPull || len(t.sources) == 0 || t.sources[0].node != arrival.pulled { // it came another way than planned
		return notices, nil
	}
	for _, s := range t.sources {
		sources = append(sources, api.PullSource{Node: c.nameOf(s.node), Predicted: millis(s.predicted)})
	}
	return notices, sources
}

// behind returns the trace that explains the arrival of a commit. The newest notice of a log stands for the earlier
// commits too, so a commit may have come without one of its own.
func (s *traces) behind(arrival *story) (t trace) {
	if later := s.byHash[arrival.announcer]; later != nil && arrival.announcer != arrival.hash {
		t = trace{slices.Clone(later.notices), later.sources}
		for i := range t.notices {
			t.notices[i].ofLater = true
		}
	}
	if own := s.byHash[arrival.hash]; own != nil {
		t.notices = append(t.notices, own.notices...)
		if len(own.sources) > 0 {
			t.sources = own.sources
		}
	}
	slices.SortStableFunc(t.notices, func(a, b tracedNotice) int { return cmp.Compare(a.at, b.at) })
	return t
}

// namesOf returns the sorted names of some nodes.
func (c *Core) namesOf(nodes events.Set) []string {
	names := []string{}
	for place := range nodes.All() {
		names = append(names, c.nameOf(c.table.nodes[place]))
	}
	slices.Sort(names)
	return names
}
