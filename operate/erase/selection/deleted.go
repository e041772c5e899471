package selection

import (
	"context"
	"errors"
	"slices"

	"github.com/erwik/erwik/storage"
)

// A deleted page can be restored, so its last text is somebody's work like that of a live page. The cleaned text is
// saved on the deletion, and in the same batch the deletion is repeated.

// cleanDeleted completes the cleaning of a path whose heads are all deletions.
func (s *Selection) cleanDeleted(ctx context.Context, path string, c *cleaning) error {
	c.outcome = Outcome{Current: Deleted, Absent: true}
	last, err := s.lastLive(hashes(c.heads))
	if err != nil || s.takesAll() || !slices.ContainsFunc(hashes(last), s.has) {
		return err
	}
	before := cleaning{heads: last}
	if err := s.cleanLive(ctx, path, &before); err != nil {
		return err
	}
	for _, h := range last { // the other versions of a conflict
		isCleaned := slices.ContainsFunc(before.drafts, func(d storage.Draft) bool { return slices.Contains(d.Parents, h.Hash) })
		if isCleaned || s.store.Erased().Has(h.Hash) {
			continue
		}
		if err := s.replace(&before, h.Hash, false); err != nil {
			return err
		}
	}
	versions := slices.DeleteFunc(before.drafts, func(d storage.Draft) bool { return d.Kind == storage.KindDelete })
	if len(versions) == 0 {
		return nil
	}
	c.outcome.Restorable = true
	c.drafts, err = s.keepDeleted(c.heads, versions)
	return err
}

// lastLive returns what some deletions have deleted. It returns nothing if a rename has taken that elsewhere.
func (s *Selection) lastLive(deletions []storage.Hash) (last []storage.Head, err error) {
	visited := map[storage.Hash]bool{}
	for open := slices.Clone(deletions); len(open) > 0; open = open[1:] {
		c, err := s.store.Commit(open[0])
		if errors.Is(err, storage.ErrNotFound) || visited[open[0]] {
			continue
		}
		if err != nil {
			return nil, err
		}
		visited[c.Hash] = true
		if c.Kind != storage.KindDelete {
			last = append(last, storage.Head{Hash: c.Hash, Kind: c.Kind})
			continue
		}
		if s.endsRename(c) {
			return nil, nil
		}
		open = append(open, c.Parents...)
	}
	slices.SortFunc(last, func(a, b storage.Head) int { return a.Hash.Compare(b.Hash) })
	return last, nil
}

// endsRename reports whether a deletion directly follows the arrival of its page under another name.
func (s *Selection) endsRename(deletion *storage.Commit) bool {
	arrival, err := s.store.Commit(deletion.Previous)
	return err == nil && arrival.Path != deletion.Path && arrival.From != nil && slices.Contains(deletion.Parents, arrival.From.Commit)
}

// keepDeleted puts some versions between a deletion and its repetition. That still says who has deleted the page, and
// with which folder, unless those words are erased.
func (s *Selection) keepDeleted(heads []storage.Head, versions []storage.Draft) ([]storage.Draft, error) {
	deletion, err := s.store.Commit(heads[0].Hash)
	if err != nil {
		return nil, err
	}
	again := storage.Draft{Kind: storage.KindDelete}
	isNamed := s.Pattern.Has(deletion.Author.Name) || s.Pattern.Has(deletion.Author.Email)
	if !deletion.Erased && !s.has(deletion.Hash) && !isNamed {
		again.Author, again.Message, again.CommitterEmail = deletion.Author, deletion.Message, deletion.Committer.Email
	}
	for i := range versions {
		versions[i].Parents = hashes(heads[:min(len(heads), storage.MaxParents)])
		again.After = append(again.After, i)
	}
	return append(versions, again), nil
}

// staysDeleted reports whether keepDeleted has made a commit. revisions are those of its path.
func staysDeleted(c *storage.Commit, revisions []storage.Revision) bool {
	deletions := slices.DeleteFunc(slices.Clone(revisions), func(r storage.Revision) bool { return r.Kind != storage.KindDelete })
	isParent := func(d storage.Revision) bool { return slices.Contains(c.Parents, d.Hash) }
	isRepetition := func(d storage.Revision) bool {
		return slices.Contains(d.Parents, c.Hash) && slices.Contains(d.Parents, d.Previous)
	}
	return slices.ContainsFunc(deletions, isParent) && slices.ContainsFunc(deletions, isRepetition)
}
