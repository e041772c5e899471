package page

import (
	"errors"
	"slices"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/ancestry"
	"github.com/erwik/erwik/wiki/page/lineage"
)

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
