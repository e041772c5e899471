// Package placement decides whether a node starts or retires its instance of a service. Each node decides only about
// itself, from its own view of the hosts. The package has no clock, goroutine, I/O or randomness.
//
//  1. Starting instances count like running ones, and a host runs one instance of a version.
//  2. Hosts are ranked by preference, never by load. What runs stays.
//  3. If k instances are missing, the first k free hosts start. Each later one waits one more [Period].
//  4. A host without room, or in its pause after a failure, is passed over.
//  5. High load adds instances. After a cooldown with low load, the worst-ranked one retires.
//  6. A lost instance is replaced after [Grace]. A surplus drains once the better ranks run.
package placement

import (
	"fmt"
	"time"
)

const (
	// Period should be twice the time that facts take to reach all nodes. Slower facts cause a temporary surplus.
	Period = 3 * time.Second
	// Grace is how long a lost instance may be away before it is replaced.
	Grace = 2 * time.Second
)

// Service is what a deployment asks for. Loads are in percent of one instance.
type Service struct {
	Name               string
	Min, Max           int
	PerNode            bool
	Prefer             map[string]string
	ScaleUp, ScaleDown int
	Cooldown           time.Duration
}

// Host is a reachable node, with regard to one service. Draining instances do not count.
type Host struct {
	ID     string
	Labels map[string]string
	Cost   int
	// Reputation is what the mesh thinks of the host, from 0 to 100.
	Reputation int
	// Obstacle says why the host cannot start the current version now, or is empty.
	Obstacle string

	Starting, Running bool // the current version
	Outdated          bool // it runs another version
	Load              int
}

// Placed reports whether the host has the current version, or is about to upgrade to it.
func (h Host) Placed() bool { return h.Starting || h.Running || h.Outdated && h.Obstacle == "" }

// Action is what a node does about a service.
type Action int

// The actions.
const (
	Keep           Action = iota
	Start                 // the current version
	Retire                // all instances
	RetireOutdated        // the instances of other versions
	Prepare               // the node is next in line, and should be ready to start quickly
)

// Decision is an action and its reason.
type Decision struct {
	Action Action
	Reason string
}

// Planner is what one node remembers about one service. Its zero value is ready for use.
type Planner struct {
	count            int
	lost             time.Time
	sustained        int // the least load since it has been high
	high, low, short timer
}

// timer measures for how long a condition has held.
type timer struct{ since time.Time }

func (t *timer) held(condition bool, now time.Time, atLeast time.Duration) bool {
	if !condition {
		t.since = time.Time{}
	} else if t.since.IsZero() {
		t.since = now
	}
	return condition && now.Sub(t.since) >= atLeast
}

// census sums up a view. Its lists are in the order of the ranking.
type census struct {
	placed, running, free []Host
	outdated, load        int
}

func count(ranked []Host) (c census) {
	for _, h := range ranked {
		if h.Placed() {
			c.placed = append(c.placed, h)
		} else if h.Obstacle == "" {
			c.free = append(c.free, h)
		}
		if h.Running {
			c.running = append(c.running, h)
		}
		if h.Outdated {
			c.outdated++
		}
		c.load += h.Load
	}
	return c
}

// Decide returns the next step of the host self. Call it several times per [Period], with one snapshot of all hosts.
func (p *Planner) Decide(now time.Time, s Service, ranked []Host, self string) Decision {
	at := indexOf(ranked, self)
	if at < 0 {
		return Decision{}
	}
	me, c := ranked[at], count(ranked)
	want, why := p.scale(now, s, c)
	missing, place := want-len(c.placed), indexOf(c.free, self)
	wait := time.Duration(max(0, place-missing+1)) * Period
	myTurn := p.short.held(missing > 0 && now.Sub(p.lost) >= Grace, now, wait) && place >= 0
	switch {
	case me.Outdated && me.Running:
		return Decision{RetireOutdated, "the new version is healthy"}
	case me.Outdated && !me.Starting && me.Obstacle == "":
		return Decision{Start, "replaces the previous version; " + Explain(s, ranked, self)}
	case me.Outdated && !me.Placed() && len(c.running) >= min(want, max(1, len(c.placed)+len(c.free))):
		return Decision{RetireOutdated, "the new version runs on other hosts"}
	case me.Running && indexOf(c.running, self) >= want:
		return Decision{Retire, why}
	case myTurn:
		return Decision{Start, why + "; " + Explain(s, ranked, self)}
	case place == 0 && len(c.running) >= want:
		return Decision{Action: Prepare}
	}
	return Decision{}
}

// scale returns how many instances the service needs, and why.
func (p *Planner) scale(now time.Time, s Service, c census) (want int, why string) {
	n := max(len(c.placed), c.outdated)
	if n < p.count {
		p.lost = now
	}
	if n != p.count { // the loads were measured for another number of instances
		p.count, p.high, p.low = n, timer{}, timer{}
	}
	// While calls move to a new instance, a view can count them twice. So peaks do not decide.
	if p.high.since.IsZero() || c.load < p.sustained {
		p.sustained = c.load
	}
	high := p.high.held(c.load > s.ScaleUp*n, now, Period)
	spare := c.load == 0 || c.load < s.ScaleDown*n && c.load < s.ScaleUp*(n-1)
	low := p.low.held(spare && len(c.running) == len(c.placed), now, s.Cooldown)
	switch {
	case s.PerNode:
		return len(c.placed) + len(c.free), "one instance per node"
	case n < s.Min:
		return s.Min, fmt.Sprintf("the minimum is %d", s.Min)
	case n > s.Max:
		return s.Max, fmt.Sprintf("the maximum is %d", s.Max)
	case high:
		target := max(1, s.ScaleUp*7/8) // 70 % by default
		return min(s.Max, (p.sustained+target-1)/target), fmt.Sprintf("the load was %d%% of one instance", p.sustained)
	case low && n > s.Min:
		return n - 1, "the load is low"
	}
	return n, "takes over from a host that cannot run this version"
}
