package undo

import (
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// earlierUndos finds the edits of an author that were taken back already. To take one back again would
// report a false conflict, or remove what somebody else has written since.
type earlierUndos struct {
	store  page.Store
	author string
	since  map[storage.Hash]int64 // for each ancestor of an undo, the Unix time that the undo went back to
}

func newEarlierUndos(store page.Store, author string) earlierUndos {
	return earlierUndos{store, author, map[storage.Hash]int64{}}
}

// visit must see each commit before its parents. The author's own undos cover nothing. An undo covers the
// commits of its page, and not those of another page that had the name before.
func (e earlierUndos) visit(c *storage.Commit) {
	undoneSince, isUndo := editkind.TakenBackSince(c, e.author)
	if isUndo && !isBy(c, e.author) {
		e.mark(c.Hash, undoneSince.Unix())
	}
	since, covered := e.since[c.Hash]
	if !covered || e.vacates(c) {
		return
	}
	ancestors := c.Parents
	if c.From != nil && c.Kind == storage.KindPage {
		ancestors = []storage.Hash{c.From.Commit}
	} else if c.From != nil && !isBy(c, e.author) {
		ancestors = append(slices.Clone(ancestors), c.From.Commit)
	}
	for _, ancestor := range ancestors {
		e.mark(ancestor, since)
	}
}

// hasAny reports whether visit has seen an undo of the author's edits.
func (e earlierUndos) hasAny() bool { return len(e.since) > 0 }

// vacates reports whether a commit is the deletion of a rename.
func (e earlierUndos) vacates(c *storage.Commit) bool {
	if c.Kind != storage.KindDelete {
		return false
	}
	previous, err := e.store.Commit(c.Previous)
	return err == nil && isRename(previous, c)
}

func (e earlierUndos) mark(commit storage.Hash, since int64) {
	if known, ok := e.since[commit]; !ok || since < known {
		e.since[commit] = since
	}
}

// cover reports whether an edit of the author was taken back.
func (e earlierUndos) cover(edit *storage.Commit) bool {
	since, ok := e.since[edit.Hash]
	return ok && timeOf(edit, e.author) >= since
}
