// This file lists the files that are deleted, and can be restored. It reads only through the view of the
// caller, so it names no file that they may not read, and none that has moved to where they cannot read it.

package httpapi

import (
	"encoding/hex"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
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
	if !isFile {
		return nil, nil
	}
	f, err := view.Pages.DeletedFile(name)
	if err != nil || f == nil {
		return nil, err
	}
	return &api.DeletedFile{
		Path: string(name), Commit: f.Deletion.Hash, Time: f.Deletion.Author.When(), Author: f.Deletion.Author.Name,
		Size: f.Last.Manifest.Size, SHA256: hex.EncodeToString(f.Last.Manifest.SHA256[:]), Missing: f.Last.Missing,
	}, nil
}
