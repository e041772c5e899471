package subtree

import (
	"context"
	"errors"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/automerge"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// Deleted returns the commits of the deletion that began with one, as far as they still stand and the caller may undo them.
func (f Folder) Deleted(first storage.Hash) ([]*storage.Commit, error) {
	start, err := f.revision(first)
	if err != nil {
		return nil, err
	}
	all, err := f.standing(func(r storage.Revision) bool { return continues(r, start) })
	return api.Map(all, func(r storage.Revision) *storage.Commit { return r.Commit }), err
}

func (f Folder) revision(h storage.Hash) (storage.Revision, error) {
	r, err := f.Store.Revision(h)
	if errors.Is(err, storage.ErrNotFound) {
		return r, page.ErrNoRevision
	}
	if err != nil {
		return r, err
	}
	return f.original(r), nil
}

// original returns the deletion that an erasure has repeated on a cleaned version, or a node on an automatic merge.
// Otherwise it returns its argument.
func (f Folder) original(deletion storage.Revision) storage.Revision {
	if api.IsAutomaticMerge(deletion.Commit) {
		if first, err := f.Store.Revision(automerge.Edits(f.Store, deletion.Commit)[0].Hash); err == nil {
			deletion = first
		}
	}
	for slices.Contains(deletion.Parents, deletion.Previous) {
		version, err := f.Store.Revision(deletion.Previous)
		if err != nil || len(version.Parents) == 0 {
			break
		}
		address := version.Committer.Email
		if !version.Erased && address != api.CleanerAddress && address != api.RestorerAddress {
			break
		}
		earlier, err := f.Store.Revision(version.Parents[0])
		if err != nil || earlier.Kind != storage.KindDelete {
			break
		}
		deletion = earlier
	}
	return deletion
}

// standing returns a wanted deletion of each page and file that the caller may restore.
func (f Folder) standing(wanted func(storage.Revision) bool) (all []storage.Revision, err error) {
	err = f.walk(func(name string, p storage.PathHeads) error {
		// A name under which somebody has saved since is skipped.
		if isLive(p.Heads) || !f.Wiki.Readers.MayWrite(name) {
			return nil
		}
		for _, head := range p.Heads {
			r, err := f.Store.Revision(head.Hash)
			if err != nil {
				return err
			}
			if !r.Erased && wanted(f.original(r)) && f.Wiki.Pages.Erasures().Check(r.Parents...) == nil {
				all = append(all, r)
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
	return f.restoreEmptyFolders(ctx, first)
}

// restoreEmptyFolders brings back the empty folders that were deleted together with the commit first, or later.
func (f Folder) restoreEmptyFolders(ctx context.Context, first storage.Hash) error {
	start, err := f.revision(first)
	if err != nil {
		return err
	}
	folders := f.Wiki.Readers.Folders()
	deleted, err := folders.Deleted(string(f.Name))
	if err != nil {
		return err
	}
	var names []string
	for name, when := range deleted {
		if start.Committer.When().Sub(when) < maxPause && f.Wiki.Readers.MayWrite(name) {
			names = append(names, name)
		}
	}
	return folders.Make(ctx, names...)
}

// RestoreFilesOf brings back the files that went with the deletion of a page which is back: those directly below it,
// and those that it links to by their paths. It returns how many other files stay deleted.
func (f Folder) RestoreFilesOf(ctx context.Context, name page.Name, deletion storage.Hash, author string) (left int, err error) {
	later, err := f.Deleted(deletion) // files are deleted after all pages
	if err != nil {
		return 0, err
	}
	if err := f.Wiki.Links.Await(ctx); err != nil {
		return 0, err
	}
	linked := f.Wiki.Links.LinkedFiles(name)
	for _, c := range later {
		file, isFile := page.FileOfPath(c.Path)
		if !isFile {
			continue
		}
		if page.Name(file).Folder() != string(name) && !slices.Contains(linked, page.Name(file.Shown())) {
			left++
			continue
		}
		if err := f.restoreOne(ctx, c, author); err != nil {
			return 0, err
		}
	}
	return left, nil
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
	edit := page.FileEdit{Name: file, Manifest: last.Manifest, Kind: editkind.Revert, Author: author, Summary: editkind.RestoreSummary}
	_, err = f.Wiki.Pages.SaveFile(ctx, edit)
	return err
}
