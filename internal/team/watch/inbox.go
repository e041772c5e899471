package watch

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/record"
)

// inbox is what concerns a user.
type inbox struct {
	api.Watches
	User    string
	Entries []api.InboxItem
	Offer   string // a page that the user may want to watch
}

// inbox returns the newest items. Of the changes of a page, only the last one is an item.
func (l *Lists) inbox(by route.Principal) (inbox, error) {
	watches, watchesErr := l.all()
	interest := l.interestOf(by.User, watches[by.User])
	all, activitiesErr := l.wiki.Activities(func(a api.Activity) bool { return interest.covers(a) && by.CanRead(a.Page) })
	marks, marksErr := l.marks.Get(by.User)
	box := inbox{User: by.User, Watches: api.Watches{Items: []string{}}}
	for _, name := range slices.Sorted(maps.Keys(interest.since)) {
		if name == "" || by.CanRead(name) {
			box.Items = append(box.Items, cmp.Or(name, "/"))
		}
	}
	slices.SortStableFunc(all, func(a, b api.Activity) int { return b.Time.Compare(a.Time) })
	read, changed := readMarks(marks), map[string]bool{}
	for _, a := range all {
		isChange := a.Kind != api.CommentAdded
		if len(box.Entries) == inboxLength || isChange && changed[a.Page] {
			continue
		}
		changed[a.Page] = changed[a.Page] || isChange
		item := api.InboxItem{Activity: a, Read: slices.Contains(read, markOf(a.ID))}
		if box.Entries = append(box.Entries, item); !item.Read {
			box.Unread++
		}
	}
	return box, cmp.Or(watchesErr, activitiesErr, marksErr)
}

func markOf(id string) string { return id[:min(len(id), markLength)] }

// readMarks unites what was read on both sides of a partition, the oldest first.
func readMarks(r record.Record[[]string]) (all []string) {
	for _, v := range r.Versions() {
		for _, mark := range v.Value {
			if !slices.Contains(all, mark) {
				all = append(all, mark)
			}
		}
	}
	return all
}

// markRead ignores IDs that are not in the inbox.
func (l *Lists) markRead(ctx context.Context, by route.Principal, ids []string) error {
	l.marking.Lock()
	defer l.marking.Unlock()
	box, inboxErr := l.inbox(by)
	stored, err := l.marks.Get(by.User)
	marks, changed := readMarks(stored), false
	for _, item := range box.Entries {
		if mark := markOf(item.ID); item.Read || slices.Contains(ids, item.ID) { // those in use go to the end, and so are kept
			marks, changed = append(slices.DeleteFunc(marks, func(m string) bool { return m == mark }), mark), changed || !item.Read
		}
	}
	if err := cmp.Or(inboxErr, err); err != nil || !changed {
		return err
	}
	return l.marks.Replace(ctx, stored, marks[max(0, len(marks)-keptMarks):], record.Note{})
}
