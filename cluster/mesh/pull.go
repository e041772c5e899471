package mesh

import (
	"math"
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/events"
)

// pull is an open pull.
type pull struct {
	id       uint64
	from     *node
	logs     []*log
	ranges   []Range
	began    Time
	progress Time // when anything last came
	bytes    int64
	counted  uint64 // commits that were stored when the size of one was last estimated
}

// pulls holds the open pulls, and the logs that need one.
type pulls struct {
	open   []*pull
	wanted []*log
	nextID uint64
	made   uint64 // pulls up to this number were asked for; others can still take more logs
	size   int64  // smoothed: bytes of a commit on the wire
}

func (p *pulls) init() { p.size = 512 }

func (p *pulls) find(id uint64) *pull {
	for _, o := range p.open {
		if o.id == id {
			return o
		}
	}
	return nil
}

// source returns the node from which a log is being pulled, or nil.
func (p *pulls) source(l *log) *node {
	if o := p.find(l.pull); l.pull != 0 && o != nil {
		return o.from
	}
	return nil
}

// want pulls what is missing of a log, if a neighbor has it.
func (c *Core) want(l *log) {
	if l.pull == 0 && !l.closed && !slices.Contains(c.pulls.wanted, l) {
		c.pulls.wanted = append(c.pulls.wanted, l)
	}
}

// bytesOf estimates the size of some commits on the wire.
func (p *pulls) bytesOf(commits uint64) int64 { return int64(min(commits, math.MaxInt32)) * p.size }

// estimateSize learns from a long pull how long its commits are. Commits that a cancelled pull has brought must not
// count: they would seem to take no bytes, and the rest would not seem worth a faster source.
func (p *pulls) estimateSize(long *pull) {
	stored := long.stored()
	if stored <= long.counted || long.bytes < speedSize {
		return
	}
	if slices.ContainsFunc(long.logs, func(l *log) bool { return long.bytes < l.cancelledBytes }) {
		return
	}
	p.size = max(1, long.bytes/int64(stored))
	long.counted = stored
}

// expected returns how long a pull from a node should take.
func (c *Core) expected(n *node, commits uint64) time.Duration {
	return c.source(n).Time(c.pulls.bytesOf(commits))
}

// best returns the neighbor that should deliver the rest of a log first. It never returns except.
func (c *Core) best(l *log, except *node) (best *node) {
	rest := func(n *node) int64 { return c.pulls.bytesOf(n.holding(l) - l.held) }
	for _, n := range c.table.nodes[1:] {
		if n.link == nil || n == except || n.holding(l) <= l.held || l.tried.Has(n.place) || l.origin.forked && n.id == l.id.Node || c.busy(n) {
			continue
		}
		if best == nil || routing.CompareSources(c.source(n), rest(n), c.source(best), rest(best)) < 0 {
			best = n
		}
	}
	return best
}

// stored returns by how many commits the logs of a pull have grown.
func (p *pull) stored() (commits uint64) {
	for i, l := range p.logs {
		commits += l.held - min(l.held, p.ranges[i].After)
	}
	return commits
}

func (c *Core) pullsFrom(n *node) bool {
	return slices.ContainsFunc(c.pulls.open, func(p *pull) bool { return p.from == n })
}

// busy reports whether a neighbor should not be asked now. A thin link carries one pull at a time.
func (c *Core) busy(n *node) bool {
	open := 0
	for _, p := range c.pulls.open {
		if p.from == n && (p.id <= c.pulls.made || len(p.ranges) == MaxRanges) {
			open++
		}
	}
	return open > 0 && n.link.thin() || open >= 4
}

// dispatch hands out pulls for the logs that need one.
func (c *Core) dispatch() {
	p := &c.pulls
	if len(p.wanted) == 0 {
		return
	}
	var made []*pull
	left := p.wanted[:0]
	for _, l := range p.wanted {
		switch {
		case l.pull != 0 || l.closed || !c.lacks(l):
			continue
		case !c.takesLogsOf(l.id.Node) || c.now < l.retryAt || c.now < l.storing || len(p.open) >= MaxPulls:
			left = append(left, l)
			continue
		}
		from := c.best(l, nil)
		if from == nil {
			if !l.tried.Empty() { // all have failed: begin again, a little later
				l.tried, l.retryAt = events.Set{}, c.now.Add(c.between(gatherTime, time.Second))
			}
			left = append(left, l)
			continue
		}
		if c.awaitsRelay(l, from) {
			left = append(left, l)
			continue
		}
		i := slices.IndexFunc(made, func(o *pull) bool { return o.from == from && len(o.ranges) < MaxRanges })
		if i < 0 {
			p.nextID++
			i = len(made)
			made = append(made, &pull{id: p.nextID, from: from, began: c.now, progress: c.now})
			p.open = append(p.open, made[i])
		}
		c.tracePull(l, from)
		o := made[i]
		o.logs, l.pull = append(o.logs, l), o.id
		o.ranges = append(o.ranges, Range{Log: l.id, After: l.held, Upto: from.holding(l)})
	}
	clear(p.wanted[len(left):])
	p.wanted, p.made = left, p.nextID
	for _, o := range made {
		c.count.Pulls++
		c.out.Pull = append(c.out.Pull, Pull{ID: o.id, From: o.from.id, Ranges: o.ranges})
	}
}

// lacks reports whether a neighbor has more of a log than is here.
func (c *Core) lacks(l *log) bool {
	return slices.ContainsFunc(c.table.nodes[1:], func(n *node) bool { return n.link != nil && n.holding(l) > l.held })
}

func (c *Core) pullProgress(id uint64, bytes int) {
	if p := c.pulls.find(id); p != nil && bytes > 0 {
		c.pulls.estimateSize(p)
		p.progress, p.bytes = c.now, p.bytes+int64(bytes)
		if c.now.Sub(p.began) > pullTime { // short pulls can bring the same useless bytes again and again
			c.delivering(p.from)
		}
		if p.from.link != nil {
			p.from.link.heard = c.now
		}
	}
}

func (c *Core) pullDone(id uint64, bytes int, took time.Duration) {
	p := c.pulls.find(id)
	if p == nil {
		return
	}
	commits := p.stored()
	for i, l := range p.logs {
		l.cancelledBytes = 0
		if l.held == p.ranges[i].After {
			l.tried.Add(p.from.place) // it gave nothing of what it has
		} else {
			l.tried = events.Set{}
		}
	}
	if link := p.from.link; link != nil && took > link.rtt && bytes >= speedSize {
		speed := max(int64(float64(bytes)/(took-link.rtt/2).Seconds()), 1)
		if link.speed == 0 {
			link.speed = speed
		}
		link.speed = (3*link.speed + speed) / 4
		c.measured(link, 0)
	}
	if commits > 0 {
		c.delivering(p.from)
		c.pulls.size = (3*c.pulls.size + int64(bytes)/int64(commits)) / 4
	}
	c.closePull(p)
}

func (c *Core) pullFailed(id uint64) {
	if p := c.pulls.find(id); p != nil {
		c.count.PullsFailed++
		for _, l := range p.logs {
			l.tried.Add(p.from.place)
		}
		c.closePull(p)
	}
}

// cancel tells the shell to stop the pull. The caller closes it.
func (p *pull) cancel(out *Outputs) {
	out.Cancel = append(out.Cancel, p.id)
	for _, l := range p.logs {
		l.cancelledBytes = max(l.cancelledBytes, p.bytes)
	}
}

func (c *Core) closePull(p *pull) {
	c.pulls.open = slices.DeleteFunc(c.pulls.open, func(o *pull) bool { return o == p })
	for _, l := range p.logs {
		l.pull = 0
		c.want(l)
	}
	for _, l := range c.vector.logs {
		if p.from.link != nil && p.from.link.slow() {
			c.want(l) // others have waited for the slow link
		}
	}
}

// pullsBroken ends the pulls from a neighbor that is gone.
func (c *Core) pullsBroken(n *node) {
	for _, p := range slices.Clone(c.pulls.open) {
		if p.from == n {
			p.cancel(&c.out)
			c.closePull(p)
		}
	}
}

// tickPulls ends pulls that make no progress. They get more time if no other neighbor has the
// commits, because the link may have become slow.
func (c *Core) tickPulls() {
	for _, p := range slices.Clone(c.pulls.open) {
		idle := c.now.Sub(p.progress)
		other := func(l *log) bool { return c.best(l, p.from) != nil }
		if c.overtaken(p) || idle > pullTimeSlow || idle > max(pullTime, 8*p.from.link.cost) && !p.from.link.slow() && slices.ContainsFunc(p.logs, other) {
			p.cancel(&c.out)
			c.pullFailed(p.id)
		}
	}
}
