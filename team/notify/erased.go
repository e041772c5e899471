package notify

import (
	"context"
	"fmt"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// kindErased keeps the place of an erased activity in its queue, because a sender may be counting on that.
const kindErased = "erased"

// Forget removes what is erased from all queues. Their former values stay in the store's files until its next purge.
func (s *Sender) Forget(ctx context.Context) error {
	s.collecting.Lock() // edits that were read before the erasure are queued by then
	defer s.collecting.Unlock()
	for _, q := range s.outbox.all() {
		if err := ctx.Err(); err != nil {
			return err
		}
		if slices.ContainsFunc(q.Waiting, s.isErased) || len(s.withoutErased(q.Aside)) < len(q.Aside) {
			s.outbox.update(q.recipient, s.blank)
		}
	}
	if err := s.outbox.save(); err != nil {
		return fmt.Errorf("remove erased text from unsent notifications: %w", err)
	}
	return nil
}

func (s *Sender) blank(q *queue) {
	q.Waiting = api.Map(q.Waiting, func(a api.Activity) api.Activity {
		if s.isErased(a) {
			return api.Activity{Kind: kindErased, ID: a.ID, Time: a.Time}
		}
		return a
	})
	q.Aside = s.withoutErased(q.Aside)
	q.Last.Text = "" // a response may quote its request
}

func (s *Sender) withoutErased(aside []api.RefusedEvent) []api.RefusedEvent {
	return slices.DeleteFunc(slices.Clone(aside), func(r api.RefusedEvent) bool { return s.isErased(r.Event) })
}

// isErased reports whether the commit of an activity is erased, or a version of its comment or mention.
func (s *Sender) isErased(a api.Activity) bool {
	if a.IsComment() {
		return s.hasErasedVersion("comment", a.ID)
	}
	commit, _ := storage.ParseHash(a.ID) // zero is never erased
	return a.Kind == kindErased || s.Store.Erased().Has(commit) || a.IsMention() && s.hasErasedVersion("mention", a.ID)
}

func (s *Sender) hasErasedVersion(recordType, key string) bool {
	versions, err := s.Store.Revisions(format.RecordPath(recordType, key))
	if err != nil {
		s.Logger.Warn("a notification is withheld, since it may tell of something erased", "err", err)
	}
	return err != nil || slices.ContainsFunc(versions, func(r storage.Revision) bool { return r.Erased })
}
