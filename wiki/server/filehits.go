// This file searches inside attached documents on behalf of a reader, for the results page and the API.

package server

import (
	"context"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/api/filesearch"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/search"
)

// FindInFiles returns the hits among the files that the principal of view may read. It returns nil if the node does not
// search inside documents.
func FindInFiles(ctx context.Context, view *View, q filesearch.Query) (*api.FileHits, error) {
	finder := view.NodeInfo.Documents
	if finder == nil {
		return nil, nil
	}
	mayRead := func(name string) bool { return !view.Principal.Accounts || view.Principal.CanRead(name) }
	q.Text = search.WithFolders(q.Text, view.MovedFiles)
	found, err := finder.Find(ctx, q, mayRead)
	if err != nil {
		return nil, err
	}
	for i, hit := range found.Items {
		found.Items[i].Page = pageAbove(view.Pages.IsLive, hit.Path)
	}
	return &found, nil
}

// pageAbove returns the nearest name above file that isLive accepts, or "".
func pageAbove(isLive func(page.Name) bool, file string) string {
	above := page.Name(file).Folder()
	for above != "" && !isLive(page.Name(above)) {
		above = page.Name(above).Folder()
	}
	return above
}
