package page

import (
	"context"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/ancestry"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// CarryFileEdit is [Service.CarryEdits] for a file: it moves a version that the node self has saved, while another node
// renamed the file, to the new name. There it follows the renamed file if that is unchanged, and is in conflict with it
// otherwise. The version stays, as a conflict under the old name, if it may not follow, if the renamed file is deleted,
// or if another file has taken the name. It returns [storage.ErrHeadsMoved] if a save came between.
func (s *Service) CarryFileEdit(ctx context.Context, name FileName, self storage.NodeID) error {
	old, err := s.File(name)
	if err != nil || !old.Conflict || len(old.Heads) > storage.MaxParents || s.erasures.Check(old.Heads...) != nil {
		return err
	}
	late, deletions, err := s.lateUpload(old, self)
	if err != nil || late == nil {
		return err
	}
	arrival, err := s.lastArrival(late)
	if err != nil || arrival.Path == name.Path() {
		return err
	}
	to, _ := FileOfPath(arrival.Path)
	target, err := s.File(to)
	if err != nil || !target.Live || s.erasures.Check(append([]storage.Hash{arrival.Hash}, target.Heads...)...) != nil {
		return err
	}
	if replaced, err := s.isReplaced(target, arrival); err != nil || replaced {
		return err
	}
	if allowed, err := s.mayCarryTo([]storage.Hash{late.Hash}, Name(to.Shown())); err != nil || !allowed {
		return err
	}
	drafts, err := s.carriedFileDrafts(late, deletions, arrival, target)
	if err != nil {
		return fmt.Errorf("carry an edit of file %q: %w", name, err)
	}
	clearing := storage.Draft{
		Kind: storage.KindDelete, Path: name.Path(), Parents: sortedSet(append(deletions, late.Hash)), IfHeads: old.Heads, CheckHeads: true,
		Author: s.author(late.Author.Name), Message: s.carriedSummary(Name(name.Shown()), Name(to.Shown())),
	}
	editkind.Mark(&clearing, editkind.Carry)
	_, err = s.store.Save(ctx, append(drafts, clearing)...)
	return err
}

// lateUpload returns a head of the node self that has missed a rename, and the heads that delete the old name. The
// first is nil if there is none, or if some head is of a file that has not left.
func (s *Service) lateUpload(old *File, self storage.NodeID) (late *storage.Commit, deletions []storage.Hash, err error) {
	for _, h := range old.Heads {
		c, err := s.store.Commit(h)
		if err != nil {
			return nil, nil, fmt.Errorf("read head %s: %w", h, err)
		}
		missed, err := s.caches().lineage.RenamesAfter(c)
		switch {
		case err != nil || len(missed) == 0:
			return nil, nil, err
		case c.Kind == storage.KindDelete:
			deletions = append(deletions, h)
		case c.Log.Node == self:
			late = c
		}
	}
	if len(deletions) == 0 {
		return nil, nil, nil
	}
	return late, deletions, nil
}

// isReplaced reports whether another file stands under the name at which a rename has arrived.
func (s *Service) isReplaced(target *File, arrival *storage.Commit) (bool, error) {
	since, err := ancestry.Between(s.store, target.Heads, []storage.Hash{arrival.Hash}, maxSinceBase)
	return slices.ContainsFunc(since, func(c *storage.Commit) bool { return c.From != nil }), err
}

// carriedFileDrafts returns the commits that bring a late version to the renamed file; none if that has its content.
func (s *Service) carriedFileDrafts(late *storage.Commit, deletions []storage.Hash, arrival *storage.Commit, target *File) ([]storage.Draft, error) {
	edited, err := s.fileVersion(late.Hash)
	if err != nil || target.shows(edited.Manifest) {
		return nil, err
	}
	carried := fileCopyOf(edited, target.Name)
	carried.IfHeads, carried.CheckHeads = target.Heads, true
	unchanged, err := s.showsBase(target, late, deletions)
	if err != nil {
		return nil, err
	}
	if unchanged {
		carried.Parents = target.Heads[:min(len(target.Heads), storage.MaxParents)]
		return []storage.Draft{carried}, nil
	}
	// Versions without a common ancestor would be taken for two files that have got one name.
	carried.Parents = []storage.Hash{arrival.Hash}
	if !slices.Contains(target.Heads, arrival.Hash) {
		return []storage.Draft{carried}, nil
	}
	renamed, err := s.fileVersion(arrival.Hash)
	if err != nil {
		return nil, err
	}
	rival := fileCopyOf(renamed, target.Name) // the file was changed before its rename, and that version must stay a head
	rival.Parents = carried.Parents
	return []storage.Draft{carried, rival}, nil
}

// showsBase reports whether a renamed file has the content on which a late version was made. Among the ancestors of the
// deletions of its old name are all versions that have reached the new one.
func (s *Service) showsBase(target *File, late *storage.Commit, deletions []storage.Hash) (bool, error) {
	bases, err := ancestry.BestCommon(s.store, []storage.Hash{late.Hash}, deletions)
	if err != nil || len(bases) != 1 || bases[0].Kind != storage.KindFile || s.isErased(bases[0].Hash) {
		return false, err
	}
	base, err := s.fileVersion(bases[0].Hash)
	return err == nil && target.shows(base.Manifest), err
}

// fileCopyOf is copyOf for a version of a file.
func fileCopyOf(v *FileVersion, to FileName) storage.Draft {
	d := storage.Draft{Kind: storage.KindFile, Path: to.Path(), Content: v.Manifest.Encode(), Author: v.Author, Message: v.Message}
	editkind.MarkCopy(&d, v.Commit)
	return d
}
