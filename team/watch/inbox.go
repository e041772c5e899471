package watch

import (
	"cmp"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// inbox is what concerns a user.
type inbox struct {
	api.Watches
	User    string
	Entries []api.InboxItem
	IsFull  bool           // so older changes may have left it
	all     []api.Activity // from which the entries were chosen, the newest first
	// ends are the other marks without which entries would be unread, or reach back to what has been read.
	ends []string
	// rivals has the marks of the changes that an entry stands for, but that its own mark would not cover, by its ID.
	rivals map[string][]string
}

func (l *Lists) inbox(by authz.Principal) (inbox, error) {
	interest, err := l.interestOf(by.User)
	if err != nil {
		return inbox{}, err
	}
	return l.inboxBy(by, interest)
}

func (l *Lists) inboxBy(by authz.Principal, interest interest) (inbox, error) {
	items, all, err := l.entries(by, interest)
	if err != nil {
		return inbox{}, err
	}
	box := inbox{Watches: overview(by, interest, items), User: by.User, Entries: items, all: all, rivals: map[string][]string{}}
	box.IsFull = len(items) >= inboxLength
	err = l.addEarlier(by, interest, all, &box)
	return box, err
}

// watchList is a cheaper [Lists.inbox] for the count that each page shows.
func (l *Lists) watchList(by authz.Principal) (api.Watches, error) {
	interest, err := l.interestOf(by.User)
	if err != nil {
		return api.Watches{}, err
	}
	items, _, err := l.entries(by, interest)
	return overview(by, interest, items), err
}

func overview(by authz.Principal, i interest, items []api.InboxItem) api.Watches {
	watches := api.Watches{Items: []string{}}
	for _, name := range i.names() {
		if name == "" || by.CanRead(name) {
			watches.Items = append(watches.Items, cmp.Or(name, "/"))
		}
	}
	for _, item := range items {
		if !item.Read {
			watches.Unread++
		}
	}
	return watches
}

// entries is [Lists.items], followed by the unread personal items that newer ones have displaced.
func (l *Lists) entries(by authz.Principal, i interest) (items []api.InboxItem, all []api.Activity, err error) {
	items, all, err = l.items(by, i)
	if err != nil || len(items) < inboxLength {
		return items, all, err
	}
	personal, err := l.personal(by)
	for _, p := range personal {
		if !p.Read && !slices.ContainsFunc(items, func(item api.InboxItem) bool { return item.Key() == p.Key() }) {
			items = append(items, p)
		}
	}
	return items, all, err
}

// items returns the newest items of an inbox, and all activities from which it has chosen them.
func (l *Lists) items(by authz.Principal, i interest) (items []api.InboxItem, all []api.Activity, err error) {
	all, err = l.candidates(by, i)
	if err != nil {
		return nil, nil, err
	}
	if all, err = l.foldMoves(by, i, all); err != nil {
		return nil, nil, err
	}
	activities, err := l.newest(by, i, all)
	if err != nil {
		return nil, nil, err
	}
	var asked []string
	for _, a := range activities {
		asked = append(asked, marksOf(a)...)
	}
	marked, err := l.marks.read(by.User, asked)
	if err != nil {
		return nil, nil, err
	}
	for _, a := range activities {
		items = append(items, api.InboxItem{Activity: a, Read: isRead(a, marked), Moved: a.MovedPages})
	}
	if err := l.showMissed(by, i, all, items); err != nil {
		return nil, nil, err
	}
	for at, item := range items {
		items[at].DisplayName, items[at].Reader = l.wiki.DisplayName(item.User), by.Name
	}
	return items, all, nil
}

// personal returns the inbox that the user would have without watches: mentions, replies, and comments on their pages.
func (l *Lists) personal(by authz.Principal) ([]api.InboxItem, error) {
	items, _, err := l.items(by, interest{user: by.User})
	return items, err
}

// Unread returns the unread items of the inbox.
func (l *Lists) Unread(by authz.Principal) ([]api.InboxItem, error) {
	box, err := l.inbox(by)
	return slices.DeleteFunc(box.Entries, func(item api.InboxItem) bool { return item.Read }), err
}

// candidates returns the activities that may concern a user, the newest first. They go by arrival, because a clock
// may be wrong.
func (l *Lists) candidates(by authz.Principal, i interest) ([]api.Activity, error) {
	isHidden := func(name string) bool { return !by.CanRead(name) }
	all, err := l.wiki.Activities(api.ActivityQuery{
		User: by.User, Folders: i.since, Most: inboxLength, MayBeWatched: i.topFolderTest(),
		Wanted: func(a api.Activity) bool {
			return (i.until == 0 || a.Arrival <= i.until) && i.mayConcern(a) && by.CanRead(a.Page) && !slices.ContainsFunc(a.WrittenAt, isHidden)
		},
	})
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(all, func(a, b api.Activity) int { return cmp.Or(cmp.Compare(b.Arrival, a.Arrival), b.Time.Compare(a.Time)) })
	return all, nil
}

// isChange reports whether an activity is a change of one page.
func isChange(a api.Activity) bool { return !a.IsComment() && !a.IsMention() && a.MovedPages == 0 }

// under returns an activity under the name by which it concerns a user.
func under(page string, a api.Activity) api.Activity {
	if a.Kind == api.PageDeleted && page != a.Page { // it has only left a watched folder
		a.Kind = api.PageChanged
	}
	a.Page = page
	return a
}

// newest chooses the activities of an inbox. Of the changes of a page, only the last one is among them.
func (l *Lists) newest(by authz.Principal, i interest, all []api.Activity) (kept []api.Activity, err error) {
	changed := map[string]bool{}
	for _, a := range all {
		if len(kept) == inboxLength {
			break
		}
		page, err := l.concerning(i, a, by.CanRead)
		if err != nil {
			return nil, err
		}
		a = under(page, a)
		if a.Page == "" || a.Quiet || isChange(a) && changed[a.Page] {
			continue
		}
		changed[a.Page] = changed[a.Page] || isChange(a)
		kept = append(kept, a)
	}
	return kept, nil
}
