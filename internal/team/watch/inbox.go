package watch

import (
	"cmp"
	"context"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

// inbox is what concerns a user.
type inbox struct {
	api.Watches
	User    string
	Entries []api.InboxItem
}

func (l *Lists) inbox(by route.Principal) (inbox, error) {
	interest, err := l.interestOf(by.User)
	if err != nil {
		return inbox{}, err
	}
	box := inbox{User: by.User, Watches: api.Watches{Items: []string{}}}
	for _, name := range interest.names() {
		if name == "" || by.CanRead(name) {
			box.Items = append(box.Items, cmp.Or(name, "/"))
		}
	}
	box.Entries, err = l.items(by, interest)
	for _, item := range box.Entries {
		if !item.Read {
			box.Unread++
		}
	}
	return box, err
}

func (l *Lists) items(by route.Principal, i interest) (items []api.InboxItem, err error) {
	activities, err := l.newest(by, i)
	if err != nil {
		return nil, err
	}
	read, err := l.marks.read(by.User, api.Map(activities, func(a api.Activity) string { return markOf(a.ID) }))
	if err != nil {
		return nil, err
	}
	for _, a := range activities {
		a.DisplayName = l.wiki.DisplayName(a.User)
		items = append(items, api.InboxItem{Activity: a, Read: read[markOf(a.ID)]})
	}
	return items, nil
}

// mentions returns those of the inbox that the user would have without watches, so busy pages displace none.
func (l *Lists) mentions(by route.Principal) ([]api.InboxItem, error) {
	items, err := l.items(by, interest{user: by.User})
	return slices.DeleteFunc(items, func(item api.InboxItem) bool { return !slices.Contains(item.Mentioned, by.User) }), err
}

// Unread returns the unread items of the inbox, followed by the unread mentions that changes have displaced from it.
func (l *Lists) Unread(by route.Principal) ([]api.InboxItem, error) {
	box, err := l.inbox(by)
	if err != nil {
		return nil, err
	}
	mentions, err := l.mentions(by)
	items := box.Entries
	for _, mention := range mentions {
		if !slices.ContainsFunc(box.Entries, func(item api.InboxItem) bool { return item.ID == mention.ID }) {
			items = append(items, mention)
		}
	}
	return slices.DeleteFunc(items, func(item api.InboxItem) bool { return item.Read }), err
}

// newest returns the activities of an inbox. They go by arrival, because a clock may be wrong. Of the changes of a
// page, only the last one is among them.
func (l *Lists) newest(by route.Principal, i interest) ([]api.Activity, error) {
	isHidden := func(name string) bool { return !by.CanRead(name) }
	all, err := l.wiki.Activities(api.ActivityQuery{
		User: by.User, Folders: i.since, Most: inboxLength,
		Wanted: func(a api.Activity) bool {
			return i.mayConcern(a) && by.CanRead(a.Page) && !slices.ContainsFunc(a.WrittenAt, isHidden)
		},
	})
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(all, func(a, b api.Activity) int { return cmp.Or(cmp.Compare(b.Arrival, a.Arrival), b.Time.Compare(a.Time)) })
	kept, changed := all[:0], map[string]bool{}
	for _, a := range all {
		if len(kept) == inboxLength {
			break
		}
		if a.Page, err = l.concerning(i, a, by.CanRead); err != nil {
			return nil, err
		}
		isChange := !a.IsComment() && !a.IsMention()
		if a.Page == "" || isChange && changed[a.Page] {
			continue
		}
		changed[a.Page] = changed[a.Page] || isChange
		kept = append(kept, a)
	}
	return kept, nil
}

// markRead ignores IDs that are neither in the inbox nor among the mentions.
func (l *Lists) markRead(ctx context.Context, by route.Principal, ids []string) error {
	l.marking.Lock()
	defer l.marking.Unlock()
	box, err := l.inbox(by)
	if err != nil {
		return err
	}
	mentions, err := l.mentions(by)
	if err != nil {
		return err
	}
	var fresh []string
	needed := map[string]bool{}
	for _, item := range slices.Concat(box.Entries, mentions) {
		if needed[markOf(item.ID)] {
			continue
		}
		needed[markOf(item.ID)] = true
		if !item.Read && slices.Contains(ids, item.ID) {
			fresh = append(fresh, markOf(item.ID))
		}
	}
	if len(fresh) == 0 {
		return nil
	}
	return l.marks.add(ctx, by.User, fresh, needed)
}
