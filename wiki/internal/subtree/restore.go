package subtree

import (
	"context"
	"errors"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/internal/editkind"
	"github.com/erwik/erwik/wiki/page"
)

// Deleted returns the commits of the deletion that began with one, as far as they still stand and the caller may undo them.
func (f Folder) Deleted(first storage.Hash) (all []*storage.Commit, err error) {
	start, err := f.Store.Revision(first)
	if errors.Is(err, storage.ErrNotFound) {
		return nil, page.ErrNoRevision
	}
	if err != nil {
		return nil, err
	}
	err = f.walk(func(name string, p storage.PathHeads) error {
		if isLive(p.Heads) || !f.Wiki.Readers.MayWrite(name) {
			return nil
		}
		for _, head := range p.Heads {
			r, err := f.Store.Revision(head.Hash)
			if err != nil {
				return err
			}
			if continues(r, start) {
				all = append(all, r.Commit)
				break
			}
		}
		return nil
	})
	return all, err
}

// continues reports whether a revision was made like an earlier one. Those of one node arrive in their order.
func continues(r, start storage.Revision) bool {
	isAlike := r.Message == start.Message && r.Author.Name == start.Author.Name && r.Committer.Name == start.Committer.Name
	return isAlike && r.Arrival >= start.Arrival && len(r.Parents) > 0
}

// Restore brings back what [Folder.Deleted] returns. After an error it can be repeated.
func (f Folder) Restore(ctx context.Context, first storage.Hash, author string) error {
	deletions, err := f.Deleted(first)
	if err != nil {
		return err
	}
	for _, c := range deletions {
		if err := f.restoreOne(ctx, c, author); err != nil && !errors.Is(err, page.ErrPageExists) {
			return err
		}
	}
	return nil
}

func (f Folder) restoreOne(ctx context.Context, deletion *storage.Commit, author string) error {
	file, isFile := page.FileOfPath(deletion.Path)
	if !isFile {
		name, _ := page.NameOfPath(deletion.Path)
		_, err := f.Wiki.Pages.Restore(ctx, page.Edit{Name: name, Author: author})
		return err
	}
	last, err := f.Wiki.Pages.FileRevision(file, deletion.Parents[0])
	if err != nil || last.Manifest == nil {
		return err
	}
	edit := page.FileEdit{Name: file, Manifest: last.Manifest, Author: author, Summary: editkind.RestoreSummary}
	_, err = f.Wiki.Pages.SaveFile(editkind.NewContext(ctx, editkind.Revert), edit)
	return err
}
