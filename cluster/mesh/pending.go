package mesh

import (
	"fmt"
	"time"

	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/internal/api"
)

// PendingInfo is an item of network/pending: something that this node has put off.
type PendingInfo api.Pending

// Pending lists all messages and pulls that wait, and why.
func (c *Core) Pending() []PendingInfo {
	all := []PendingInfo{}
	for _, n := range c.shown() {
		if n.link == nil {
			continue
		}
		l, q := n.link, &n.link.queue
		reason := "it leaves at once"
		if l.flight.number != 0 {
			reason = "a message is on its way for " + c.now.Sub(l.flight.sent).Round(time.Millisecond).String()
		}
		add := func(reason, format string, args ...any) {
			all = append(all, PendingInfo{c.nameOf(n), fmt.Sprintf(format, args...), reason})
		}
		for _, w := range q.notices {
			add(reason, "notice of %s", c.describe(w.log))
		}
		gathered := reason
		if c.now < q.after {
			gathered = "it waits for more of its kind"
		}
		for _, ref := range q.entries {
			add(gathered, "record of %s", c.NodeName(ref.Owner))
		}
		if len(q.haves) > 0 {
			add(gathered, "%d logs that this node holds", len(q.haves))
		}
		if len(q.logs)+len(q.wanted)+len(q.offer) > 0 || q.summary || q.origins {
			add(reason, "comparison")
		}
	}
	for _, p := range c.pulls.open {
		for _, l := range p.logs {
			all = append(all, PendingInfo{c.nameOf(p.from), "pull of " + c.describe(l), "it is being pulled"})
		}
	}
	for _, l := range c.pulls.wanted {
		if l.pull == 0 && c.lacks(l) {
			all = append(all, PendingInfo{"", "pull of " + c.describe(l), c.whyNotPulled(l)})
		}
	}
	return all
}

func (c *Core) describe(l *log) string {
	if page := l.next.Commit.Page; page != "" && l.next.Commit.Sequence > l.held {
		return page
	}
	if page := l.event.Commit.Page; page != "" {
		return page
	}
	return "saves of " + c.NodeName(l.id.Node)
}

func (c *Core) whyNotPulled(l *log) string {
	switch {
	case !c.takesLogsOf(l.id.Node):
		return "the admission of " + c.NodeName(l.id.Node) + " has not arrived"
	case c.now < l.storing:
		return "a notice has brought it"
	case c.now < l.retryAt || l.tried != (events.Set{}):
		return "the last try failed"
	}
	return "neighbors with it are busy"
}
