package watch

import (
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

// maxWriters is how many writers an item names. It counts the others.
const maxWriters = 20

// summary collects the changes that one item stands for.
type summary struct {
	item    *api.InboxItem
	writers map[api.Writer]bool
}

// add takes the next older change.
func (s summary) add(a api.Activity, reader string) {
	s.item.Since = a.ID
	for _, w := range slices.Concat([]api.Writer{{Name: a.Author, User: a.User}}, a.CoAuthors) {
		key := w
		if w.User != "" {
			key.Name = "" // a login can change
		}
		if s.writers[key] || w.User == reader {
			continue
		}
		s.writers[key] = true
		if len(s.item.Writers) == maxWriters {
			s.item.OtherWriters++
			continue
		}
		s.item.Writers = append(s.item.Writers, w)
	}
}

// addEarlier makes each change among items stand for the earlier ones of its page, back to the last that the user has
// marked as read. all are the activities from which the items were chosen.
//
// It returns the marks at which unread items end. Without those, the items would reach back to what has been read.
func (l *Lists) addEarlier(by route.Principal, i interest, all []api.Activity, items []api.InboxItem) (ends []string, err error) {
	read, err := l.marks.read(by.User, api.Map(all, func(a api.Activity) string { return markOf(a.ID) }))
	if err != nil {
		return nil, err
	}
	pending := map[string]*api.InboxItem{} // by ID, until the walk reaches them
	for at := range items {
		if isChange(items[at].Activity) {
			pending[items[at].ID] = &items[at]
		}
	}
	open := map[string]summary{} // by page
	for _, a := range all {
		if len(pending)+len(open) == 0 {
			break
		}
		if !isChange(a) {
			continue
		}
		if item, found := pending[a.ID]; found {
			delete(pending, a.ID)
			open[item.Page] = summary{item, map[api.Writer]bool{}}
			open[item.Page].add(a, by.User)
			continue
		}
		page, err := l.concerning(i, a, by.CanRead)
		if err != nil {
			return nil, err
		}
		s, found := open[page]
		if !found {
			continue
		}
		if !read[markOf(a.ID)] {
			s.add(a, by.User)
			continue
		}
		delete(open, page)
		if !s.item.Read {
			ends = append(ends, markOf(a.ID))
		}
	}
	return ends, nil
}
