package storage

import (
	"context"
	"maps"
	"math"
	"slices"
)

// If a gap closes after all, a page has its history twice. A merge ties the two together. Without it, every edit of a
// copy would conflict with its original.

// noteRejoined takes commits whose lost ancestors have just come back, and queues the revisions among them that were
// saved again as copies in the meantime. Their pages now have that history twice, until Store.mergeReturned merges it.
func (x *reissues) noteRejoined(commits []*Commit) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, c := range commits {
		if c.Kind.HasHeads() && !x.byOriginal[c.Hash].Copy.IsZero() {
			x.returned = append(x.returned, c)
		}
	}
}

// takeReturned empties the queue of pages and files that have part of their history twice, and returns their paths,
// sorted and without repeats, for the caller to merge. That happens when revisions were saved again because an ancestor
// was lost, and the ancestor then came back.
func (x *reissues) takeReturned() []string {
	x.mu.Lock()
	defer x.mu.Unlock()
	paths := map[string]bool{}
	for _, c := range x.returned {
		paths[c.Path] = true
	}
	x.returned = nil
	return slices.Sorted(maps.Keys(paths))
}

// mergeReturned merges the pages and files that have part of their history twice, because revisions were saved again
// after the loss of an ancestor that has now come back. It goes on even if ctx is cancelled, because each path is
// offered only once. A failure is only logged: it leaves at most a listed conflict. The caller must not hold the write
// lock or reissues.writing.
func (s *Store) mergeReturned(ctx context.Context) {
	for _, path := range s.recovery.reissues.takeReturned() {
		if err := s.mergeOriginals(context.WithoutCancel(ctx), path); err != nil {
			s.log.Warn("saves that are back were not merged with their copies; see: erwik conflicts", "err", err)
		}
	}
}

// mergeOriginals saves merge commits that join two histories of path: revisions whose lost ancestor has come back, and
// the copies that had replaced them meanwhile. Otherwise the two would look like conflicting edits. It stops after
// MaxParents merges.
func (s *Store) mergeOriginals(ctx context.Context, path string) error {
	for range MaxParents {
		d, err := s.nextMerge(path)
		if err != nil || d == nil {
			return err
		}
		if _, err := s.Save(ctx, *d); err != nil {
			return err
		}
	}
	return nil
}

// nextMerge prepares a merge for a page that has part of its history twice. That happens when revisions were replaced
// by copies because an ancestor was lost, and the ancestor was later recovered. The merge joins the newest unmerged
// original with its copy. The result is nil if there is none, or if the text to keep has been erased.
//
// If nobody has edited the copy, the merge keeps the latest text on the original's branch. Otherwise it keeps the
// latest text on the copy's branch, and any later edits of the original are left for an ordinary merge.
func (s *Store) nextMerge(path string) (*Draft, error) {
	all, err := s.Revisions(path)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(all, newestGenerationFirst)
	heads := headsAbove(all)
	for _, r := range all {
		copied := s.recovery.reissues.lastCopy(r.Hash, math.MaxUint64)
		ours, theirs := heads[copied], heads[r.Hash]
		isMerged := slices.ContainsFunc(ours, func(c *Commit) bool { return slices.Contains(theirs, c) })
		switch {
		case r.Revoked || len(ours) == 0 || isMerged:
		case ours[0].Hash == copied:
			return s.mergeInto(theirs[0], copied)
		default: // later edits of the original then merge with it as their base
			return s.mergeInto(ours[0], r.Hash)
		}
	}
	return nil, nil
}

// headsAbove maps each revision of a page to the heads (latest visible revisions) that descend from it. A head maps to
// itself. A hidden revision is never a head, but still links its parents to its children. The argument must list
// children before their parents.
func headsAbove(all []Revision) map[Hash][]*Commit {
	heads := map[Hash][]*Commit{}
	for _, r := range all {
		if len(heads[r.Hash]) == 0 && !r.Revoked {
			heads[r.Hash] = []*Commit{r.Commit}
		}
		for _, parent := range r.Parents {
			for _, head := range heads[r.Hash] {
				if !slices.Contains(heads[parent], head) {
					heads[parent] = append(heads[parent], head)
				}
			}
		}
	}
	return heads
}

// mergeInto returns the draft of a merge of the two given commits that keeps the kind and content of the first, like
// git's "ours" strategy. It returns nil if that content has been erased, because it must not be saved again.
func (s *Store) mergeInto(head *Commit, other Hash) (*Draft, error) {
	if head.Erased {
		return nil, nil
	}
	content, err := s.Content(head.Hash)
	return &Draft{
		Kind: head.Kind, Path: head.Path, Content: content, Parents: []Hash{head.Hash, other},
		Author: Ident{Name: s.cfg.Name}, Message: "merge recovered revisions\n",
	}, err
}
