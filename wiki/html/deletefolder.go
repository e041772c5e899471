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

func (h *organizeHandler) subtree(name page.Name) subtree.Folder {
	return subtree.Folder{Name: name, Wiki: h.wiki.Catalog.WithLinks(), Store: h.wiki.Store}
}

// deleteFolderPage serves GET /{folder}?delete-folder. It asks again if the folder has changed since the question.
func (h *organizeHandler) deleteFolderPage(w http.ResponseWriter, r *http.Request, name page.Name, status int) error {
	d, err := h.subtree(name).Plan(r.Context())
	if err != nil {
		return err
	}
	show := screens.DeleteFolder{
		Chrome: h.layout.questionChrome(r, name, "delete"), What: h.words.pagesAndFiles(len(d.Pages), d.Files), Kept: d.Kept, Digest: d.Digest(),
		Items: api.Map(d.Pages[:min(len(d.Pages), shownDeleted)], h.titles.pageItem), More: max(0, len(d.Pages)-shownDeleted),
	}
	if show.Notices, err = h.guestNotices(name, d.Pages...); err != nil {
		return err
	}
	if status == http.StatusConflict {
		show.Notices = append(show.Notices, web.Notice{Class: "warn", Text: h.lang.T("Not deleted yet: the folder has changed since you opened this list.")})
	}
	w.Header().Set("Cache-Control", "no-store")
	return h.layout.Respond(w, r, status, show)
}

// deleteFolder serves the answer.
func (h *organizeHandler) deleteFolder(w http.ResponseWriter, r *http.Request, e page.Edit, digest string) error {
	if h.wiki.NodeInfo.Copying() != nil { // the rest of the folder may be still to come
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
	saved, err := h.wiki.Save(w, r, func() (page.Saved, error) {
		first, err := folder.Delete(r.Context(), d, e.Author)
		return page.Saved{Commit: first}, err
	})
	if saved.Commit == nil {
		return err
	}
	var notices []web.Notice
	if err != nil { // the part that is deleted still needs its Undo
		detail, _ := h.words.wordsOf(err)
		notices = []web.Notice{{Class: "bad", Text: h.words.asSentence(detail)}}
	}
	through.AwaitCatalog(h.wiki, w, r) // for the menu
	return h.leadOn(w, r, e.Name, withQuery(e.Name, "deleted-folder", saved.Commit.Hash.String()), notices)
}

// deletedFolderPage serves GET /{folder}?deleted-folder=COMMIT, which offers to undo a deletion.
// The commit is its first one, or with &whole any of them.
func (h *organizeHandler) deletedFolderPage(w http.ResponseWriter, r *http.Request, name page.Name, rev string) error {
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
	show := screens.DeletedFolder{Chrome: h.layout.questionChrome(r, name, "delete"), What: h.words.pagesAndFiles(len(deletions)-files, files), First: first.String()}
	return h.layout.Respond(w, r, http.StatusOK, show)
}

// restoreFolder serves its button.
func (h *organizeHandler) restoreFolder(w http.ResponseWriter, r *http.Request, e page.Edit, rev string) error {
	first, err := storage.ParseHash(rev)
	if err != nil {
		return server.BadRequest("rev", "%v", err)
	}
	_, err = h.wiki.Save(w, r, func() (page.Saved, error) {
		return page.Saved{}, h.subtree(e.Name).Restore(r.Context(), first, e.Author)
	})
	if err != nil {
		return err
	}
	if err := h.wiki.Catalog.Await(r.Context()); err != nil { // or pages would still seem to be missing
		return err
	}
	return h.leadOn(w, r, e.Name, server.PageURL(e.Name), nil)
}

// undoLink leads to the offer to undo the deletion of a folder, given one of its commits.
func (n sharedNotices) undoLink(folder page.Name, c *storage.Commit) web.Link {
	return web.Link{URL: withQuery(folder, "deleted-folder", c.Hash.String(), "whole", "1"), Text: n.lang.T("Restore the folder")}
}

// deletedFolderNotices says so if a commit has deleted a name together with its folder.
func (n sharedNotices) deletedFolderNotices(name page.Name, c *storage.Commit) []web.Notice {
	folder := subtree.DeletedBy(c, name)
	if folder == "" || n.principal.Accounts && !n.principal.Writes.Has(string(name)) {
		return nil
	}
	return []web.Notice{{Text: n.lang.T("The folder “%s” was deleted.", folder), Links: []web.Link{n.undoLink(folder, c)}}}
}

// lastDeletionNotices is deletedFolderNotices for the address of a page or folder.
func (n sharedNotices) lastDeletionNotices(name page.Name) ([]web.Notice, error) {
	folder := subtree.Folder{Name: name, Wiki: n.catalog.WithLinks(), Store: n.store}
	c, err := folder.LastDeletion()
	return n.deletedFolderNotices(name, c), err
}

// restorePage serves the button of a deleted page. One that went with its folder gets its files back, too.
func (h *organizeHandler) restorePage(w http.ResponseWriter, r *http.Request, e page.Edit) error {
	gone, err := h.wiki.Pages.Page(r.Context(), e.Name)
	if err != nil {
		return err
	}
	folder := subtree.DeletedBy(gone.Latest, e.Name)
	if folder == "" {
		return h.saver.afterSave(w, r, e, h.wiki.Pages.Restore)
	}
	left := 0
	saved, err := h.wiki.Save(w, r, func() (page.Saved, error) {
		saved, err := h.wiki.Pages.Restore(r.Context(), e)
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
		text := h.lang.T("The page is restored. Other files of the folder “%s” are still deleted, and may be missing from it.", folder)
		notices = []web.Notice{{Class: "warn", Text: text, Links: []web.Link{h.notices.undoLink(folder, gone.Latest)}}}
	}
	through.AwaitCatalog(h.wiki, w, r) // so that short links find the files
	return h.leadOn(w, r, saved.Name, withQuery(saved.Name, "saved", saved.Commit.Hash.String()), notices)
}
