package watch

import (
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// maxWriters is how many writers an item names. It counts the others.
const maxWriters = 20

// summary collects the changes that one item stands for.
type summary struct {
	item    *api.InboxItem
	writers map[api.Writer]bool
	read    cover // by marks
	shown   cover // by the marks that the item has, or gets when it is read
}

// summarize returns an empty summary for each wanted change among items, by page.
func summarize(items []api.InboxItem, wanted func(api.InboxItem) bool) map[string]*summary {
	open := map[string]*summary{}
	for at, item := range items {
		if isChange(item.Activity) && wanted(item) {
			open[item.Page] = &summary{item: &items[at], writers: map[api.Writer]bool{}}
		}
	}
	return open
}

// add takes the next older change.
func (s *summary) add(a api.Activity, reader string) {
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

// walkBack gives each open summary the changes of its page, the newest first, until it is done.
func (l *Lists) walkBack(by authz.Principal, i interest, all []api.Activity, open map[string]*summary,
	take func(s *summary, a api.Activity, isMarked bool) (isDone bool),
) error {
	if len(open) == 0 {
		return nil
	}
	marked, err := l.marks.read(by.User, api.Map(all, func(a api.Activity) string { return markOf(a.ID) }))
	if err != nil {
		return err
	}
	for _, a := range all {
		if len(open) == 0 {
			break
		}
		if !isChange(a) {
			continue
		}
		page, err := l.concerning(i, a, by.CanRead)
		if err != nil {
			return err
		}
		if s, found := open[page]; found && take(s, a, marked[markOf(a.ID)]) {
			delete(open, page)
		}
	}
	return nil
}

// addEarlier makes each change in an inbox stand for the earlier ones of its page that no other mark covers. all are
// the activities from which the items were chosen.
func (l *Lists) addEarlier(by authz.Principal, i interest, all []api.Activity, box *inbox) error {
	open := summarize(box.Entries, func(api.InboxItem) bool { return true })
	return l.walkBack(by, i, all, open, func(s *summary, a api.Activity, isMarked bool) (isDone bool) {
		switch {
		case a.ID == s.item.ID:
			s.add(a, by.User)
		case isMarked || s.read.has(a):
			if isMarked && (!s.item.Read || !s.shown.has(a)) {
				box.ends = append(box.ends, markOf(a.ID))
			}
			s.read.add(a)
		case s.item.Since == "": // a quiet save after the item
			return false
		default:
			if !s.shown.has(a) {
				box.rivals[s.item.ID] = append(box.rivals[s.item.ID], markOf(a.ID))
			}
			s.add(a, by.User)
		}
		s.shown.add(a)
		return s.item.Since != "" && s.read.hasAllBefore(a)
	})
}
