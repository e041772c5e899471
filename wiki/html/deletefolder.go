package html

import (
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/internal/problem"
	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/internal/subtree"
	"github.com/erwik/erwik/wiki/internal/through"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// shownDeleted is how many pages the question about a folder names.
const shownDeleted = 10

func (h *Handler) subtree(name page.Name) subtree.Folder {
	return subtree.Folder{Name: name, Wiki: h.Catalog.WithLinks(), Store: h.Store}
}

// deleteFolderPage serves GET /{folder}?delete-folder. It asks again if the folder has changed since the question.
func (h *Handler) deleteFolderPage(w http.ResponseWriter, r *http.Request, name page.Name, status int) error {
	d, err := h.subtree(name).Plan(r.Context())
	if err != nil {
		return err
	}
	show := screens.DeleteFolder{
		Chrome: h.questionChrome(r, name, "delete"), What: h.pagesAndFiles(len(d.Pages), d.Files), Kept: d.Kept, Digest: d.Digest(),
		Items: api.Map(d.Pages[:min(len(d.Pages), shownDeleted)], h.pageItem), More: max(0, len(d.Pages)-shownDeleted),
	}
	if show.Notices, err = h.guestNotices(name, d.Pages...); err != nil {
		return err
	}
	if status == http.StatusConflict {
		show.Notices = append(show.Notices, web.Notice{Class: "warn", Text: h.Lang.T("Not deleted yet: the folder has changed since you opened this list.")})
	}
	w.Header().Set("Cache-Control", "no-store")
	return screens.Respond(w, r, status, h.Web, show)
}

// deleteFolder serves the answer.
func (h *Handler) deleteFolder(w http.ResponseWriter, r *http.Request, e page.Edit, digest string) error {
	if h.NodeInfo.Copying() != nil { // the rest of the folder may be still to come
		return problem.ErrNotCopied
	}
	folder := h.subtree(e.Name)
	d, err := folder.Plan(r.Context())
	if err != nil {
		return err
	}
	if d.Digest() != digest {
		return h.deleteFolderPage(w, r, e.Name, http.StatusConflict)
	}
	saved, err := h.Save(w, r, func() (page.Saved, error) {
		first, err := folder.Delete(r.Context(), d, e.Author)
		return page.Saved{Commit: first}, err
	})
	if saved.Commit == nil {
		return err
	}
	var notices []web.Notice
	if err != nil { // the part that is deleted still needs its Undo
		detail, _ := h.wordsOf(err)
		notices = []web.Notice{{Class: "bad", Text: h.asSentence(detail)}}
	}
	through.AwaitCatalog(h.Server, w, r) // for the menu
	return h.leadOn(w, r, e.Name, withQuery(e.Name, "deleted-folder", saved.Commit.Hash.String()), notices)
}

// deletedFolderPage serves GET /{folder}?deleted-folder=COMMIT, which offers to undo a deletion.
// The commit is its first one, or with &whole any of them.
func (h *Handler) deletedFolderPage(w http.ResponseWriter, r *http.Request, name page.Name, rev string) error {
	first, err := storage.ParseHash(rev)
	if err != nil {
		return server.BadRequest("deleted-folder", "%v", err)
	}
	if r.URL.Query().Has("whole") {
		if first, err = h.subtree(name).First(first); err != nil {
			return err
		}
	}
	deletions, err := h.subtree(name).Deleted(first)
	if err != nil {
		return err
	}
	w.Header().Set("Cache-Control", "no-store")
	if len(deletions) == 0 {
		return h.leadOn(w, r, name, server.PageURL(name), nil)
	}
	files := 0
	for _, c := range deletions {
		if _, isFile := page.FileOfPath(c.Path); isFile {
			files++
		}
	}
	show := screens.DeletedFolder{Chrome: h.questionChrome(r, name, "delete"), What: h.pagesAndFiles(len(deletions)-files, files), First: first.String()}
	return screens.Respond(w, r, http.StatusOK, h.Web, show)
}

// restoreFolder serves its button.
func (h *Handler) restoreFolder(w http.ResponseWriter, r *http.Request, e page.Edit, rev string) error {
	first, err := storage.ParseHash(rev)
	if err != nil {
		return server.BadRequest("rev", "%v", err)
	}
	_, err = h.Save(w, r, func() (page.Saved, error) {
		return page.Saved{}, h.subtree(e.Name).Restore(r.Context(), first, e.Author)
	})
	if err != nil {
		return err
	}
	if err := h.Catalog.Await(r.Context()); err != nil { // or pages would still seem to be missing
		return err
	}
	return h.leadOn(w, r, e.Name, server.PageURL(e.Name), nil)
}

// undoLink leads to the offer to undo the deletion of a folder, given one of its commits.
func (h *Handler) undoLink(folder page.Name, c *storage.Commit) web.Link {
	return web.Link{URL: withQuery(folder, "deleted-folder", c.Hash.String(), "whole", "1"), Text: h.Lang.T("Restore the folder")}
}

// deletedFolderNotices says so if a commit has deleted a name together with its folder.
func (h *Handler) deletedFolderNotices(name page.Name, c *storage.Commit) []web.Notice {
	folder := subtree.DeletedBy(c, name)
	if folder == "" || h.Principal.Accounts && !h.Principal.Writes.Has(string(name)) {
		return nil
	}
	return []web.Notice{{Text: h.Lang.T("The folder “%s” was deleted.", folder), Links: []web.Link{h.undoLink(folder, c)}}}
}

// lastDeletionNotices is deletedFolderNotices for the address of a page or folder.
func (h *Handler) lastDeletionNotices(name page.Name) ([]web.Notice, error) {
	folder := subtree.Folder{Name: name, Wiki: h.Catalog.WithLinks(), Store: h.Store}
	c, err := folder.LastDeletion()
	return h.deletedFolderNotices(name, c), err
}

// restorePage serves the button of a deleted page. One that went with its folder gets its files back, too.
func (h *Handler) restorePage(w http.ResponseWriter, r *http.Request, e page.Edit) error {
	gone, err := h.Pages.Page(r.Context(), e.Name)
	if err != nil {
		return err
	}
	folder := subtree.DeletedBy(gone.Latest, e.Name)
	if folder == "" {
		return h.afterSave(w, r, e, h.Pages.Restore)
	}
	left := 0
	saved, err := h.Save(w, r, func() (page.Saved, error) {
		saved, err := h.Pages.Restore(r.Context(), e)
		if err == nil {
			left, err = h.subtree(folder).RestoreFilesOf(r.Context(), saved.Name, gone.Latest.Hash, e.Author)
		}
		return saved, err
	})
	if err != nil {
		return err
	}
	var notices []web.Notice
	if left > 0 {
		text := h.Lang.T("The page is restored. Other files of the folder “%s” are still deleted, and may be missing from it.", folder)
		notices = []web.Notice{{Class: "warn", Text: text, Links: []web.Link{h.undoLink(folder, gone.Latest)}}}
	}
	through.AwaitCatalog(h.Server, w, r) // so that short links find the files
	return h.leadOn(w, r, saved.Name, withQuery(saved.Name, "saved", saved.Commit.Hash.String()), notices)
}
