package broker

import (
	"context"
	"encoding/json"
	"iter"
	"slices"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
)

const (
	changedSubject = "wiki.changed"
	feedRetry      = 10 * time.Second
)

// PageChange is an item of the wiki's change feed.
type PageChange struct {
	Position uint64
	Page     *api.ChangedPage // nil if the item only advances the position
	Origin   storage.NodeID   // where the page was saved
}

// PageFeed is the source of wiki.changed.
type PageFeed struct {
	// Changes yields what follows a position, until ctx ends or it yields an error.
	Changes func(ctx context.Context, after uint64) iter.Seq2[PageChange, error]
	// Joined is false during a first copy, whose pages are no news.
	Joined func() bool
}

// PublishChanges publishes each change of a page from now on to wiki.changed, until Close.
func (b *Broker) PublishChanges(feed PageFeed) {
	position := b.cfg.Store.LastArrival()
	attempts := task.NewAttempts("read the changes for "+changedSubject, b.cfg.Logger) // a step that works never returns
	task.Loop{Every: feedRetry}.Start(b.tasks, func(ctx context.Context) error {
		for c, err := range feed.Changes(ctx, position) {
			if ctx.Err() == nil {
				attempts.Note(err)
			}
			if err != nil {
				return err
			}
			if c.Position <= position { // a ban repeats the feed
				continue
			}
			position = c.Position
			if c.Page != nil && feed.Joined() && b.speaksFor(c.Origin) {
				b.publishChange(*c.Page)
			}
		}
		return nil
	})
}

// speaksFor reports whether this node announces what another has done. Each reachable broker speaks for itself, and
// the one with the lowest ID for all other nodes.
func (b *Broker) speaksFor(node storage.NodeID) bool {
	self := b.cfg.Store.Node()
	if node == self {
		return true
	}
	return !slices.ContainsFunc(b.cfg.Mesh.Brokers(), func(p Path) bool { return p.Node == node || lower(p.Node, self) })
}

func (b *Broker) publishChange(change api.ChangedPage) {
	data, _ := json.Marshal(change) // cannot fail for texts
	b.post(&nats.Msg{Subject: changedSubject, Data: data, Header: nats.Header{"Content-Type": {"application/json"}}})
}
