package undo

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/page/lineage"
	"github.com/erwik/erwik/wiki/scoped"
)

// maxEdits bounds the edits of one request.
const maxEdits = 20_000

// edit is a commit of the author.
type edit struct {
	*storage.Commit
	before  []storage.Hash // its parents; for the rename of a page, those under the old name
	renames bool           // it gives a page a new name
	vacates bool           // it is the deletion of such a rename
	undone  bool           // it was taken back earlier
}

// editsOf returns the edits of a request, the newest first. It goes back to the first commit that was saved in the
// request's time. Until it meets an earlier undo, whose ancestors it must follow, it needs no other author's edits.
func editsOf(ctx context.Context, store page.Store, pages *page.Service, request api.UndoRequest) (edits []*edit, err error) {
	first, err := store.FirstArrivalSince(request.Since)
	if err != nil {
		return nil, err
	}
	earlier := newEarlierUndos(store, request.By)
	query := storage.ChangeQuery{From: first, Limit: page.MaxList, MayBeBy: editsAndUndos(request.By)}
	for len(edits) <= maxEdits {
		batch, err := pages.RecentOf(query)
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
		if len(batch) == 0 {
			pairRenames(edits)
			return edits, nil
		}
		for _, r := range batch {
			query.Before = r.Arrival
			earlier.visit(r.Commit)
			if isBy(r.Commit, request.By) && timeOf(r.Commit, request.By) >= request.Since.Unix() {
				edits = append(edits, &edit{Commit: r.Commit, before: r.Parents, undone: earlier.cover(r.Commit)})
			}
			if query.MayBeBy != nil && earlier.hasAny() {
				query.MayBeBy = nil
				break // the rest of the batch has gaps
			}
		}
	}
	return nil, api.BadRequest("since", "there are more than %d such edits; choose a later time", maxEdits)
}

// editsAndUndos returns a test that passes the bylines of an author's edits, and of everybody's undos.
func editsAndUndos(author string) func(storage.Byline) bool {
	return func(by storage.Byline) bool {
		sender := scoped.SenderAt(by.CommitterEmail).Name
		return strings.EqualFold(by.AuthorName, author) || strings.EqualFold(sender, author) || editkind.MayBeTakeback(by)
	}
}

func isBy(c *storage.Commit, author string) bool {
	if editkind.IsHousekeeping(c) { // it only bears the names of the writers, or of the mover
		return false
	}
	return strings.EqualFold(c.Author.Name, author) || isSentBy(c, author)
}

func isSentBy(c *storage.Commit, user string) bool {
	return strings.EqualFold(scoped.SenderOf(c).Name, user)
}

// timeOf returns when an author has made a commit. What a user has imported or pushed can claim any time, and
// nothing was made after it was saved.
func timeOf(c *storage.Commit, author string) int64 {
	if isSentBy(c, author) {
		return c.Committer.Time
	}
	return min(c.Author.Time, c.Committer.Time)
}

// isRename reports whether two commits are the rename of a page.
func isRename(arrival, deletion *storage.Commit) bool {
	return arrival.Kind == storage.KindPage && lineage.IsRename(arrival, deletion)
}

// pairRenames makes one change of the two commits of each rename.
func pairRenames(edits []*edit) {
	byHash := map[storage.Hash]*edit{}
	for _, e := range edits {
		byHash[e.Hash] = e
	}
	for _, deletion := range edits {
		if arrival := byHash[deletion.Previous]; arrival != nil && isRename(arrival.Commit, deletion.Commit) {
			arrival.before, arrival.renames, deletion.vacates = deletion.Parents, true, true
			deletion.undone = arrival.undone
		}
	}
}

// move identifies the commits of one request to rename: pages, files, and the links to them.
type move struct {
	log     storage.LogID
	mark    string // of its kind, so that an edit with the same summary does not belong to it
	summary string
}

func (e *edit) move() move { return move{e.Log, e.Committer.Email, e.Message} }

// run is edits that directly follow one another.
type run struct {
	before []storage.Hash
	last   storage.Hash
}

// runsOf takes edits and returns runs, both the newest first.
func runsOf(edits []*edit) (runs []run) {
	for _, e := range edits {
		if n := len(runs); n > 0 && slices.Equal(runs[n-1].before, []storage.Hash{e.Hash}) {
			runs[n-1].before = e.before
		} else {
			runs = append(runs, run{e.before, e.Hash})
		}
	}
	return runs
}
