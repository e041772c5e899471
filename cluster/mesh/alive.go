package mesh

import (
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/storage/format"
)

// alive is what is known of the life of another node.
type alive struct {
	seen   bool // a path has led to it
	nearAt Time // when one last had only fast links, or an own link was fast; 0: never
	lostAt Time // since when there is none; 0: there is one
	dead   bool
}

// tickAlive declares a node dead if no path has led to it for a while.
func (c *Core) tickAlive() {
	paths := c.routes()
	for _, n := range c.table.nodes[1:] {
		a := &n.alive
		switch {
		case n.record == nil && n.link == nil:
		case paths.Cost[n.place] < routing.Far:
			if a.dead {
				c.out.Alarms = append(c.out.Alarms, Alarm{Kind: AlarmAlive, Node: n.id, Text: "reachable again"})
			}
			if paths.Near.Has(n.place) || n.link != nil && !n.link.slow() { // records may hold old costs
				a.nearAt = c.now
			}
			*a = alive{seen: true, nearAt: a.nearAt}
		case a.lostAt == 0:
			a.lostAt = c.now
		case !a.dead && a.seen && c.now.Sub(a.lostAt) >= a.patience():
			a.dead = true
			c.out.Alarms = append(c.out.Alarms, Alarm{Kind: AlarmDead, Node: n.id, Text: "no path of links leads to " + c.nameOf(n)})
			if c.watching && n.entry != nil {
				c.out.Events = append(c.out.Events, events.NewDead(c.witness(n), events.Dead{Node: n.id, Incarnation: n.entry.Incarnation}))
			}
		}
	}
}

// patience is how long a node may be out of reach. Records of a node that has died disappear one by one, and the last
// one may name a slow link.
func (a *alive) patience() time.Duration {
	if a.nearAt != 0 && a.lostAt.Sub(a.nearAt) < beatSlow {
		return deadAfter
	}
	return deadAfterSlow
}

// witness returns the neighbor of a dead node with the lowest ID.
func (c *Core) witness(dead *node) format.NodeID {
	lowest := c.cfg.Self
	for _, n := range c.table.nodes[1:] {
		if n.record == nil || n.alive.lostAt != 0 || n.id.Compare(lowest) > 0 {
			continue
		}
		if _, up := n.record.link(dead.id); up {
			lowest = n.id
		}
	}
	return lowest
}

// Introduction returns what a node shows that dials another one: the records of its sponsors,
// the founder's first, and its own. The other one accepts them if it knows one of these nodes,
// even before the admission arrives. After a first link it returns nothing, until
// [Core.Refused].
func (c *Core) Introduction(to format.NodeID) (all []*replicated.Entry) {
	if n := c.table.byID[to]; n != nil && n.met {
		return nil
	}
	for n := c.self(); n != nil && n.entry != nil && !n.legacy && len(all) < MaxIntroduction; n = c.table.byID[n.record.Sponsor] {
		all = append(all, n.entry)
		if n.record == nil || n.record.Sponsor == n.id || n.record.Sponsor.IsZero() {
			break
		}
	}
	slices.Reverse(all)
	return all
}
