package ancestry

import (
	"slices"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
)

// When people write together, two commits can hold the same typed text although neither follows the other: a second
// node may have taken the session over, or a browser's draft may have been saved by itself. A merge over their
// common ancestor would take that text for two additions. The marks of the commits tell, so this depends only on the
// heads, and a history without marks merges as it always has.

// MergeBases returns the commits over which two sides merge. There are none if they share typed text, and each has more.
// This is part of the merge rules.
func (f Fork) MergeBases() []*storage.Commit {
	if !slices.ContainsFunc(f.OnlyA, coedit.IsMarked) {
		return f.Bases
	}
	a, b := coedit.ChangesOf(f.OnlyA), coedit.ChangesOf(f.OnlyB)
	switch {
	case !a.Overlaps(b):
		return f.Bases
	case len(f.Bases) == 0:
		return nil
	case AddsNothing(f.OnlyA, b):
		return Tips(slices.Concat(f.OnlyA, f.Bases))
	case AddsNothing(f.OnlyB, a):
		return Tips(slices.Concat(f.OnlyB, f.Bases))
	}
	return nil
}

// AddsNothing reports whether some commits hold only changes that the other side has too.
func AddsNothing(commits []*storage.Commit, other coedit.Changes) bool {
	return !slices.ContainsFunc(commits, func(c *storage.Commit) bool { return !IsCovered(c, other) })
}

// IsCovered reports whether a commit holds only some of these changes.
func IsCovered(c *storage.Commit, by coedit.Changes) bool {
	mark := coedit.MarkOf(c)
	return coedit.IsMarked(c) && !mark.Copy && by.Covers(mark.Changes)
}

// Tips returns those commits that are no parent of another, sorted by hash.
func Tips(commits []*storage.Commit) []*storage.Commit {
	isParent := map[storage.Hash]bool{}
	for _, c := range commits {
		for _, p := range c.Parents {
			isParent[p] = true
		}
	}
	tips := slices.DeleteFunc(slices.Clone(commits), func(c *storage.Commit) bool { return isParent[c.Hash] })
	slices.SortFunc(tips, func(x, y *storage.Commit) int { return x.Hash.Compare(y.Hash) })
	return tips
}
