package together

import (
	"bytes"
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/coedit"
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

// The keys of notices begin with their kind, and end with an ID.
const (
	sessionKey    = "s"
	invitationKey = "i"
	refusalKey    = "r" // of the invitation with that ID
)

// notice is an entry of the replicated map.
type notice struct {
	Page pageref.Ref `json:"page"`
	// Term and HasWriters are those of a session that the owner hosts.
	Term       int  `json:"term,omitempty"`
	HasWriters bool `json:"writers,omitempty"`
	// By has made an invitation.
	By coedit.Writer `json:"by,omitzero"`
}

// board tells all nodes of sessions and invitations. Both change seldom, so they are shared at once, also over slow links.
type board struct {
	cfg     Config
	facts   *fact.Table[notice]
	changed task.Signal // expiry has

	mu     sync.Mutex
	expiry map[string]time.Time // of this node's invitations and refusals, by key
}

func newBoard(cfg Config) *board {
	return &board{cfg: cfg, facts: fact.Open[notice](cfg.Facts), expiry: map[string]time.Time{}}
}

// run removes what has expired, and announces changes to open editors. It sleeps while nothing changes.
func (b *board) run(ctx context.Context) {
	announced := map[fact.Fact[notice]]bool{}
	loop := task.Loop{
		What: "share who writes together", Logger: b.cfg.Logger, Every: time.Second,
		Wake: task.On(b.facts.Changed, b.changed.Changed),
	}
	loop.Run(ctx, func(context.Context) error {
		now := map[fact.Fact[notice]]bool{}
		for _, f := range b.facts.All() {
			now[f] = true
		}
		b.announceMissing(now, announced)
		b.announceMissing(announced, now)
		announced = now
		return b.expire()
	})
}

func (b *board) announceMissing(facts, in map[fact.Fact[notice]]bool) {
	for f := range facts {
		if !in[f] {
			b.cfg.Announce(b.namesOf(f.Value))
		}
	}
}

func (b *board) expire() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	for key, at := range maps.Clone(b.expiry) {
		if time.Now().Before(at) {
			continue
		}
		if err := b.facts.Delete(key); err != nil {
			return err
		}
		delete(b.expiry, key)
	}
	if len(b.expiry) == 0 {
		return task.ErrIdle
	}
	return nil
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

// post shares an invitation or its refusal for a while.
func (b *board) post(key string, n notice) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, isPosted := b.expiry[key]; !isPosted && len(b.expiry) >= maxInvitations {
		return api.Refuse(http.StatusTooManyRequests, "limit", "try again in two minutes", "too many invitations are open at this node")
	}
	b.expiry[key] = time.Now().Add(inviteTime)
	b.changed.Notify()
	return b.facts.Put(key, n)
}

// withdraw takes back what this node has posted under a key.
func (b *board) withdraw(key string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, isPosted := b.expiry[key]; isPosted {
		b.expiry[key] = time.Time{}
		b.changed.Notify()
	}
}

// about returns the notices of one kind for a page. Their keys are bare IDs.
func (b *board) about(page, kind string) (found []fact.Fact[notice]) {
	for _, f := range b.facts.All() {
		id, isWanted := strings.CutPrefix(f.Key, kind)
		if isWanted && slices.Contains(b.namesOf(f.Value), page) {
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
