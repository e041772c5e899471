package together

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/fact"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/storage"
)

// term is the time in which one node hosts a session.
type term struct {
	Number int            `json:"number"` // counts the takeovers
	Host   storage.NodeID `json:"host"`
}

// isAfter gives all nodes the same order, also for two nodes that have taken over at once.
func (t term) isAfter(other term) bool {
	return t.Number > other.Number || t.Number == other.Number && bytes.Compare(t.Host[:], other.Host[:]) > 0
}

// sessionKey and the ID of a session make the key of its notice.
const sessionKey = "s"

// notice is an entry of the replicated map.
type notice struct {
	Page pageref.Ref `json:"page"`
	// Term and HasWriters are those of a session that the owner hosts.
	Term       int  `json:"term,omitempty"`
	HasWriters bool `json:"writers,omitempty"`
}

// board tells all nodes of sessions. They change seldom, so they are shared at once, also over slow links.
type board struct {
	cfg   Config
	facts *fact.Table[notice]
}

func newBoard(cfg Config) *board {
	return &board{cfg: cfg, facts: fact.Open[notice](cfg.Facts)}
}

// run announces changes to open editors. It sleeps while nothing changes.
func (b *board) run(ctx context.Context) {
	announced := map[fact.Fact[notice]]bool{}
	loop := task.Loop{What: "share who writes together", Logger: b.cfg.Logger, Wake: task.On(b.facts.Changed)}
	loop.Run(ctx, func(context.Context) error {
		now := map[fact.Fact[notice]]bool{}
		for _, f := range b.facts.All() {
			now[f] = true
		}
		b.announceMissing(now, announced)
		b.announceMissing(announced, now)
		announced = now
		return nil
	})
}

func (b *board) announceMissing(facts, in map[fact.Fact[notice]]bool) {
	for f := range facts {
		if !in[f] {
			b.cfg.Announce(b.namesOf(f.Value))
		}
	}
}

// namesOf returns the present names of a notice's page.
func (b *board) namesOf(n notice) []string {
	if n.Page.Commit.IsZero() {
		return []string{n.Page.Page}
	}
	place, err := b.cfg.Locator.Locate(n.Page)
	if err != nil { // reading the page reports it
		return nil
	}
	return place.Names
}

// sessionsOf returns the notices of a page's sessions. Their keys are bare IDs.
func (b *board) sessionsOf(page string) (found []fact.Fact[notice]) {
	for _, f := range b.facts.All() {
		id, isSession := strings.CutPrefix(f.Key, sessionKey)
		if isSession && slices.Contains(b.namesOf(f.Value), page) {
			f.Key = id
			found = append(found, f)
		}
	}
	return found
}

// latestHost returns the latest term in which another node that can be reached hosts a session.
func (b *board) latestHost(id string) (latest term, found bool) {
	for _, f := range b.facts.All() {
		t := term{Number: f.Value.Term, Host: f.Owner}
		if f.Key == sessionKey+id && f.Owner != b.cfg.Self && (!found || t.isAfter(latest)) {
			latest, found = t, true
		}
	}
	return latest, found
}
