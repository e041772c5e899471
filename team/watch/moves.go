package watch

import (
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// A folder has no commits, so its rename is that of each of its pages and files. An inbox shows them as one item.

// moveGap is the longest pause between two renames of one move.
const moveGap = time.Minute

// moveKey is what the renames of one move have in common. All nodes have the changes of a log in the same order, so
// they agree on the last of them, whose read mark is that of the item.
type moveKey struct{ log, user, author, folders string }

// move is renames of pages and files from one folder to another.
type move struct {
	last  string // the ID of the newest rename of a page
	began time.Time
	pages map[string]bool
}

// foldMoves replaces the renames of each move of several pages with the newest of them, which then counts the pages.
// all are activities, the newest first.
func (l *Lists) foldMoves(by authz.Principal, i interest, all []api.Activity) (folded []api.Activity, err error) {
	open := map[moveKey]*move{}
	moveOf := map[string]*move{}    // by the ID of a rename
	outOfSight := map[string]bool{} // the IDs of those whose new name the user may not read
	for _, a := range all {
		if a.Move == "" {
			continue
		}
		page, err := l.concerning(i, a, by.CanRead)
		if err != nil {
			return nil, err
		}
		if page == "" {
			continue
		}
		key := moveKey{a.Log, a.User, a.Author, a.Move}
		m := open[key]
		if m == nil || m.began.Sub(a.Time) > moveGap {
			m = &move{pages: map[string]bool{}}
			open[key] = m
		}
		m.add(a, page)
		moveOf[a.ID], outOfSight[a.ID] = m, under(page, a).Kind == api.PageDeleted
	}
	gone := map[string]bool{} // as without the move, the rename stands for the earlier changes of such a page
	for _, a := range all {
		m := moveOf[a.ID]
		if m != nil && len(m.pages) > 1 {
			gone[a.Page] = gone[a.Page] || outOfSight[a.ID]
			if a.ID == m.last {
				a.MovedPages = len(m.pages)
				folded = append(folded, a)
			}
		} else if !gone[a.Page] || !isChange(a) {
			folded = append(folded, a)
		}
	}
	return folded, nil
}

// add takes the next older rename, with the name under which it concerns the user.
func (m *move) add(a api.Activity, page string) {
	m.began = a.Time
	if strings.HasPrefix(page, "-/files/") {
		return
	}
	if m.last == "" {
		m.last = a.ID
	}
	m.pages[page] = true
}
