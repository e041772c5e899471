package watch

import (
	"context"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// This file decides which marks make an item read.
//
// A mention in a page has the ID of its change, so it has a mark of its own. Stored data up to release 0.8.0 has one
// mark for both. So the mark of the change counts for the mention too, unless a further mark says otherwise.

const mentionRead, mentionStays = "@", "!"

// marksOf returns all marks that tell about an activity. The first makes it read.
func marksOf(a api.Activity) []string {
	mark := markOf(a.ID)
	if a.Kind != api.PageMentioned {
		return []string{mark}
	}
	return []string{mentionRead + mark, mark, mentionStays + mark}
}

func isRead(a api.Activity, marked map[string]bool) bool {
	mark := markOf(a.ID)
	if a.Kind != api.PageMentioned {
		return marked[mark]
	}
	return marked[mentionRead+mark] || marked[mark] && !marked[mentionStays+mark]
}

// markRead marks the items that have these IDs or keys, and ignores others. A change counts even if a newer one has
// taken its place in the inbox since the user looked.
func (l *Lists) markRead(ctx context.Context, by authz.Principal, ids []string) error {
	l.marking.Lock()
	defer l.marking.Unlock()
	isAsked := func(item api.InboxItem) bool {
		return slices.Contains(ids, item.ID) || slices.Contains(ids, item.Key())
	}
	now, seen, err := l.nowAndWhenSeen(by, isAsked)
	if err != nil {
		return err
	}
	personal, err := l.personal(by)
	if err != nil {
		return err
	}
	needed := map[string]bool{}
	for _, mark := range slices.Concat(now.ends, seen.ends) {
		needed[mark] = true
	}
	items := slices.Concat(seen.Entries, now.Entries, personal)
	var fresh []string
	for _, item := range items {
		marks := marksOf(item.Activity)
		for _, mark := range marks {
			needed[mark] = true
		}
		if !item.Read && isAsked(item) {
			fresh = append(fresh, marks[0])
		}
		if !item.Read && isAsked(item) && isChange(item.Activity) {
			fresh = slices.Concat(fresh, seen.rivals[item.ID], now.rivals[item.ID])
		}
	}
	for _, item := range items {
		if mark := markOf(item.ID); item.Kind == api.PageMentioned && !item.Read && !isAsked(item) && slices.Contains(fresh, mark) {
			fresh = append(fresh, mentionStays+mark)
		}
	}
	if len(fresh) == 0 {
		return nil
	}
	slices.Sort(fresh)
	return l.marks.add(ctx, by.User, slices.Compact(fresh), needed)
}

// nowAndWhenSeen returns a user's inbox, and the same as it was when the newest of the asked items had arrived.
func (l *Lists) nowAndWhenSeen(by authz.Principal, isAsked func(api.InboxItem) bool) (now, seen inbox, err error) {
	interest, err := l.interestOf(by.User)
	if err != nil {
		return now, seen, err
	}
	if now, err = l.inboxBy(by, interest); err != nil {
		return now, seen, err
	}
	newest := slices.IndexFunc(now.all, func(a api.Activity) bool { return isAsked(api.InboxItem{Activity: a}) })
	if newest <= 0 {
		return now, now, nil
	}
	interest.until = now.all[newest].Arrival
	seen, err = l.inboxBy(by, interest)
	return now, seen, err
}
