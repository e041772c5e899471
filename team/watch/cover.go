package watch

import (
	"cmp"
	"math"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// cover has the changes of a page that a node must have had if it had certain others. A read mark covers just those,
// because it may be from a node that was cut off from the rest. A cover is filled and asked from the newest change back.
type cover struct {
	below uint64   // all with a lower arrival
	logs  []string // and all of these logs
}

func (c *cover) add(a api.Activity) {
	c.below = max(c.below, cmp.Or(a.Fork, math.MaxUint64))
	if !slices.Contains(c.logs, a.Log) {
		c.logs = append(c.logs, a.Log)
	}
}

func (c *cover) has(a api.Activity) bool {
	return a.Arrival < c.below || slices.Contains(c.logs, a.Log)
}

// hasAllBefore reports whether no older change can be outside the cover.
func (c *cover) hasAllBefore(a api.Activity) bool { return a.Arrival < c.below }

// showMissed replaces each read item with the newest change of its page that no mark covers, if there is one. all are
// the activities from which the items were chosen.
func (l *Lists) showMissed(by authz.Principal, i interest, all []api.Activity, items []api.InboxItem) error {
	open := summarize(items, func(item api.InboxItem) bool { return item.Read && item.Fork != 0 })
	return l.walkBack(by, i, all, open, func(s *summary, a api.Activity, isMarked bool) (isDone bool) {
		switch {
		case isMarked || s.read.has(a):
			s.read.add(a)
		case !a.Quiet:
			*s.item = api.InboxItem{Activity: under(s.item.Page, a)}
			return true
		}
		return s.read.hasAllBefore(a)
	})
}
