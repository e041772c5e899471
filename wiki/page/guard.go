package page

import (
	"errors"
	"slices"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/internal/ancestry"
	"github.com/erwik/erwik/wiki/internal/lineage"
)

// When people write together, two commits can hold the same typed text although neither follows the other: a second
// node may have taken the session over, or a browser's draft may have been saved by itself. A merge over their
// common ancestor would take that text for two additions. The marks of the commits tell, so this depends only on the
// heads, and a history without marks merges as it always has.

// basesOf returns the commits over which two sides merge. There are none if they share typed text, and each has more.
func basesOf(f ancestry.Fork) []*storage.Commit {
	if !slices.ContainsFunc(f.OnlyA, coedit.IsMarked) {
		return f.Bases
	}
	a, b := coedit.ChangesOf(f.OnlyA), coedit.ChangesOf(f.OnlyB)
	switch {
	case !a.Overlaps(b):
		return f.Bases
	case len(f.Bases) == 0:
		return nil
	case addsNothing(f.OnlyA, b):
		return tipsOf(slices.Concat(f.OnlyA, f.Bases))
	case addsNothing(f.OnlyB, a):
		return tipsOf(slices.Concat(f.OnlyB, f.Bases))
	}
	return nil
}

// addsNothing reports whether some commits hold only changes that the other side has too.
func addsNothing(commits []*storage.Commit, other coedit.Changes) bool {
	return !slices.ContainsFunc(commits, func(c *storage.Commit) bool { return !isCovered(c, other) })
}

func isCovered(c *storage.Commit, by coedit.Changes) bool {
	mark := coedit.MarkOf(c)
	return coedit.IsMarked(c) && !mark.Copy && by.Covers(mark.Changes)
}

// tipsOf returns those commits that are no parent of another, sorted by hash.
func tipsOf(commits []*storage.Commit) []*storage.Commit {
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

// shareTypedText reports whether both sides hold a change that their common ancestors lack.
func shareTypedText(g Graph, a, b []storage.Hash) (bool, error) {
	fork, err := ancestry.ForkOf(g, a, b)
	return coedit.ChangesOf(fork.OnlyA).Overlaps(coedit.ChangesOf(fork.OnlyB)), err
}

// maxSinceBase bounds the commits that are searched for marks.
const maxSinceBase = 100_000

// commitsSince returns the commits that some heads have gained since a base, also under the earlier names of their page.
func commitsSince(g Graph, heads, base []storage.Hash) (all []*storage.Commit, err error) {
	baseOf := map[string][]storage.Hash{}
	for _, h := range base {
		c, err := g.Commit(h)
		if err != nil {
			return nil, err
		}
		baseOf[c.Path] = append(baseOf[c.Path], h)
	}
	seen := map[storage.Hash]bool{}
	for queue := [][]storage.Hash{heads}; len(queue) > 0 && len(seen) <= maxMoves; queue = queue[1:] {
		if len(queue[0]) == 0 {
			continue
		}
		tip, err := g.Commit(queue[0][0])
		if errors.Is(err, storage.ErrNotFound) { // a rename may arrive before the last edit under the old name
			continue
		}
		if err != nil {
			return nil, err
		}
		commits, err := ancestry.Between(g, queue[0], baseOf[tip.Path], maxSinceBase)
		if err != nil {
			return nil, err
		}
		all = append(all, commits...)
		for _, c := range commits {
			if c.From != nil && c.Import == "" && !seen[c.From.Commit] {
				seen[c.From.Commit] = true
				queue = append(queue, []storage.Hash{c.From.Commit})
			}
		}
	}
	return all, nil
}

// lateChanges returns the changes of some edits that have missed a rename, and whether the page cannot take them in a
// merge, because it has got some of them by another way.
func (s *Service) lateChanges(r *lineage.Rename, edited *View, present []storage.Hash) (late coedit.Changes, shared bool, err error) {
	fork, err := ancestry.ForkOf(s.store, edited.Heads, r.Deletion.Parents)
	if err != nil {
		return nil, false, err
	}
	late = coedit.ChangesOf(fork.OnlyA)
	if len(late) == 0 {
		return nil, false, nil
	}
	since, err := ancestry.Between(s.store, present, []storage.Hash{r.Arrival.Hash}, maxSinceBase)
	shared = late.Overlaps(coedit.ChangesOf(slices.Concat(since, fork.OnlyB)))
	return late, shared || len(late) > coedit.MaxTabs, err
}

// markCopy marks a draft that repeats the changes of a session under another name.
func markCopy(d *storage.Draft, original *storage.Commit, changes coedit.Changes) {
	mark := coedit.MarkOf(original)
	mark.Changes, mark.Copy = changes, true
	mark.Write(d, coedit.Summary(original))
}
