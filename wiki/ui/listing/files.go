package listing

import (
	"cmp"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/collate"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/history"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/media"
	"github.com/erwik/erwik/wiki/web"
)

// This file lists the files of a folder, below its pages.

// filesCursor is the key in the query for the last entry of the previous part. A subfolder has a slash at its end.
const filesCursor = "files"

// fileChildren returns all files directly in a folder, its subfolders with files, and those that last without anything.
func (h *Handler) fileChildren(folder string) ([]catalog.FileChild, error) {
	children := h.Wiki.Catalog.FileChildren(folder)
	kept, err := h.Wiki.Readers.Folders().Children(folder)
	for _, title := range kept {
		if name := path.Join(folder, title); h.Wiki.Catalog.CountFiles(name)+h.Wiki.Catalog.Count(name) == 0 {
			children = append(children, catalog.FileChild{Name: title, IsFolder: true})
		}
	}
	return children, err
}

// folderFiles returns up to folderFilesLength entries of a folder, after the cursor in r: first subfolders, then files.
func (h *Handler) folderFiles(r *http.Request, folder string) (show web.FolderFiles, err error) {
	children, err := h.fileChildren(folder)
	if err != nil {
		return show, err
	}
	children = sortedAfter(children, r.URL.Query().Get(filesCursor))
	if len(children) > folderFilesLength {
		children = children[:folderFilesLength]
		show.NextURL = "/-/pages?" + url.Values{"in": {folder}, filesCursor: {fileCursor(children[folderFilesLength-1])}}.Encode()
	}
	for _, child := range children {
		name := path.Join(folder, child.Name)
		if child.IsFolder {
			link := web.Link{URL: h.subfolderURL(page.Name(name)), Text: child.Name}
			show.Folders = append(show.Folders, web.Subfolder{Link: link, Files: child.Files})
			continue
		}
		f, err := h.Wiki.Pages.File(page.FileName(name))
		if err != nil {
			return show, err
		}
		if f.Live { // or it was deleted just now
			show.Items = append(show.Items, h.folderFile(f))
		}
	}
	show.Prefix = strings.TrimPrefix(folder+"/", "/")
	show.DeletedURL = history.DeletedFilesURL(folder)
	if !h.Layout.IsLocked(folder) {
		show.UploadURL = server.FilesPath + "?" + url.Values{"prefix": {show.Prefix}, "path": {show.Prefix}}.Encode() + "#ui:path"
	}
	return show, nil
}

func (h *Handler) folderFile(f *page.File) web.FolderFile {
	row := web.FolderFile{FileRow: media.Row(h.Lang, h.Words.Revision(f.Shown.Commit), f.Shown), Title: f.Name.Title()}
	row.Conflict = f.Conflict
	if claim, isClaimed := h.Wiki.ClaimOn(f.Name.Shown()); isClaimed {
		row.Claim = media.DescribeClaim(h.Lang, claim)
	}
	return row
}

// subfolderURL returns the plain address of a folder, unless that shows a page.
func (h *Handler) subfolderURL(name page.Name) string {
	if h.Wiki.Pages.Holds(name) || h.Wiki.Catalog.IndexOf(string(name)) != "" {
		return layout.FolderURL(string(name))
	}
	return markdown.URL(string(name))
}

// awaitFiles waits a moment until the catalog has all uploads so far, unless it is far behind. It returns a notice if
// some may be missing.
func (h *Handler) awaitFiles(w http.ResponseWriter, r *http.Request) []web.Notice {
	if h.Wiki.Catalog.IsLoaded() && !h.Wiki.CatalogLags() && remotepage.AwaitSaves(r.Context(), h.Wiki) {
		return nil
	}
	w.Header().Set(remotepage.OutdatedHeader, "1")
	return h.incomplete()
}

func fileCursor(child catalog.FileChild) string {
	if child.IsFolder {
		return child.Name + "/"
	}
	return child.Name
}

// orderOf returns the key that sorts the entry with a cursor.
func orderOf(cursor string) string {
	if name, isFolder := strings.CutSuffix(cursor, "/"); isFolder {
		return "0" + collate.Key(name)
	}
	return "1" + collate.Key(cursor)
}

// sortedAfter returns the children that come after a cursor, in order. The empty cursor is the start.
func sortedAfter(children []catalog.FileChild, cursor string) []catalog.FileChild {
	type keyed struct {
		key   string
		child catalog.FileChild
	}
	var later []keyed
	after := orderOf(cursor)
	for _, child := range children {
		if key := orderOf(fileCursor(child)); cursor == "" || key > after {
			later = append(later, keyed{key, child})
		}
	}
	slices.SortFunc(later, func(a, b keyed) int { return cmp.Compare(a.key, b.key) })
	return api.Map(later, func(k keyed) catalog.FileChild { return k.child })
}
