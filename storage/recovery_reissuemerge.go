package storage

import (
	"context"
	"maps"
	"math"
	"slices"
)

// If a gap closes after all, a page has its history twice. A merge ties the two together. Without it, every edit of a
// copy would conflict with its original.

// noteRejoined takes commits that are no longer detached.
func (x *reissues) noteRejoined(commits []*Commit) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, c := range commits {
		if c.Kind.HasHeads() && !x.byOriginal[c.Hash].Copy.IsZero() {
			x.returned = append(x.returned, c)
		}
	}
}

// takeReturned returns the paths whose originals have come back since the last call.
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

// mergeReturned only logs a failure, which leaves at most a listed conflict.
func (s *Store) mergeReturned(ctx context.Context) {
	for _, path := range s.recovery.reissues.takeReturned() {
		if err := s.mergeOriginals(context.WithoutCancel(ctx), path); err != nil {
			s.log.Warn("saves that are back were not merged with their copies; see: erwik conflicts", "err", err)
		}
	}
}

// mergeOriginals saves merges until a head descends from each original and its copy.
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

// nextMerge returns that of the newest original which needs one, or nil.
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

// headsAbove returns for each commit the heads that it leads to. Children must come first.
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

// mergeInto returns a merge that shows what a head does, or nil if that is erased.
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
