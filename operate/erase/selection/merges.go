package selection

import (
	"bytes"
	"context"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/operate/erase/pattern"
	"github.com/erwik/erwik/storage"
)

// An automatic merge holds all that its parents have added, although nobody has chosen to keep that. So unlike a later
// edit, it goes with an erased revision.

// addAutomaticMerges selects the automatic merges of the targets at a path, and the merges of those.
func (s *Selection) addAutomaticMerges(path string) error {
	revisions, err := s.store.Revisions(path)
	if err != nil {
		return err
	}
	for _, r := range slices.Backward(revisions) {
		if r.Kind == storage.KindPage && api.IsAutomaticMerge(r.Commit) && slices.ContainsFunc(r.Parents, s.has) {
			s.add(r.Commit, pattern.Match{})
		}
	}
	return nil
}

// revertMerge adds the successors of a head that is an automatic merge, with what survives of each of its sides. If
// those versions do not merge, they become a conflict.
func (s *Selection) revertMerge(ctx context.Context, c *cleaning, merge *storage.Commit) error {
	survivors, err := s.survivorsOf(merge)
	if err != nil {
		return err
	}
	if len(survivors) == 0 {
		return s.replace(c, merge.Hash, true)
	}
	view, err := s.merge(ctx, merge.Path, api.Map(survivors, func(r storage.Record) storage.Hash { return r.Hash }))
	if err != nil {
		return err
	}
	texts := [][]byte{view.Text}
	if view.Conflict {
		texts = api.Map(survivors, func(r storage.Record) []byte { return r.Content })
	}
	for _, text := range texts {
		c.drafts = append(c.drafts, storage.Draft{Kind: storage.KindPage, Content: text, Parents: []storage.Hash{merge.Hash}})
	}
	c.outcome.Current = Reverted
	return nil
}

// survivorsOf returns the last text that stays of each edit that an automatic merge has joined, without repeats.
func (s *Selection) survivorsOf(merge *storage.Commit) (survivors []storage.Record, err error) {
	visited := map[storage.Hash]bool{}
	for open := slices.Clone(merge.Parents); len(open) > 0; open = open[1:] {
		if visited[open[0]] {
			continue
		}
		visited[open[0]] = true
		parent, err := Graph{s.store}.Commit(open[0])
		if err != nil {
			return nil, err
		}
		if api.IsAutomaticMerge(parent) && s.takes(parent.Hash) {
			open = append(open, parent.Parents...)
			continue
		}
		r, err := s.survivor(parent.Hash)
		if err != nil {
			return nil, err
		}
		isSame := func(other storage.Record) bool { return bytes.Equal(other.Content, r.Content) }
		if r.Kind == storage.KindPage && !slices.ContainsFunc(survivors, isSame) {
			survivors = append(survivors, r)
		}
	}
	return survivors, nil
}
