// This file lists the files that are deleted, and can be restored. It reads only through the view of the
// caller, so it names no file that they may not read, and none that has moved to where they cannot read it.

package httpapi

import (
	"encoding/hex"
	"errors"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/ancestry"
	"github.com/erwik/erwik/wiki/server"
)

// ListDeletedFiles looks at the next limit names with a prefix, after a cursor, and returns the deleted files among them. So a short
// list may go on; an empty next is the end. Old names of renamed files are left out, and so are erased files.
func ListDeletedFiles(view *server.View, prefix, after string, limit int) (deleted []api.DeletedFile, next string, err error) {
	paths, err := view.Store.Files(prefix, after, limit)
	if err != nil {
		return nil, "", err
	}
	for _, p := range paths {
		file, err := describe(view, p)
		if err != nil {
			return nil, "", err
		}
		if file != nil {
			deleted = append(deleted, *file)
		}
	}
	if len(paths) == limit {
		next = paths[limit-1].Path
	}
	return deleted, next, nil
}

// describe returns nil unless the file at p belongs in the list.
func describe(view *server.View, p storage.PathHeads) (*api.DeletedFile, error) {
	name, isFile := page.FileOfPath(p.Path)
	if !isFile || len(p.Heads) == 0 || view.Pages.FileLive(name) {
		return nil, nil
	}
	heads := api.Map(p.Heads, func(h storage.Head) storage.Hash { return h.Hash })
	if renamed, err := view.Pages.WasRenamed(heads); err != nil || renamed {
		return nil, err
	}
	last, err := lastVersion(view, name, heads)
	if err != nil || last == nil {
		return nil, err
	}
	deletion, err := view.Store.Commit(heads[0])
	if err != nil {
		return nil, err
	}
	return &api.DeletedFile{
		Path: string(name), Commit: deletion.Hash, Time: deletion.Author.When(), Author: deletion.Author.Name,
		Size: last.Manifest.Size, SHA256: hex.EncodeToString(last.Manifest.SHA256[:]), Missing: last.Missing,
	}, nil
}

// lastVersion returns what a restore would bring back, or nil if that is erased, or hidden from the reader.
func lastVersion(view *server.View, name page.FileName, heads []storage.Hash) (*page.FileVersion, error) {
	uploads, err := ancestry.LastUploads(view.Store, heads)
	if err != nil {
		return nil, err
	}
	for _, h := range uploads {
		v, err := view.Pages.FileRevision(name, h)
		if !errors.Is(err, storage.ErrErased) && !errors.Is(err, page.ErrNoRevision) {
			return v, err
		}
	}
	return nil, nil
}
