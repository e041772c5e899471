package organize

import (
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/subtree"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// shownDeleted is the most pages that the question whether to delete a folder lists by name.
const shownDeleted = 10

// subtree returns a handle for deleting or restoring everything in the named folder, subject to the current user's
// access rights.
func (h *Handler) subtree(name page.Name) subtree.Folder {
	return subtree.Folder{Name: name, Wiki: h.Wiki.Catalog.WithLinks(), Store: h.Wiki.Store}
}

// AskToDeleteFolder asks whether to delete the named folder, and shows what would be deleted. The form carries a digest
// of those contents, so that [Handler.DeleteFolder] deletes only what the reader was asked about. status is 200 for GET
// /{folder}?delete-folder, or 409 if the question is repeated because the folder has changed.
func (h *Handler) AskToDeleteFolder(w http.ResponseWriter, r *http.Request, name page.Name, status int) error {
	d, err := h.subtree(name).Plan(r.Context())
	if err != nil {
		return err
	}
	show := screens.DeleteFolder{
		Chrome: h.Layout.QuestionChrome(r, name, "delete"), What: h.Words.PagesAndFiles(len(d.Pages), d.Files), Kept: d.Kept, Digest: d.Digest(),
		Items: api.Map(d.Pages[:min(len(d.Pages), shownDeleted)], h.Titles.PageItem), More: max(0, len(d.Pages)-shownDeleted),
	}
	if show.Notices, err = h.guestNotices(name, d.Pages...); err != nil {
		return err
	}
	if status == http.StatusConflict {
		show.Notices = append(show.Notices, web.Notice{Class: "warn", Text: h.Lang.T("Not deleted yet: the folder has changed since you opened this list.")})
	}
	w.Header().Set("Cache-Control", "no-store")
	return h.Layout.Respond(w, r, status, show)
}

// DeleteFolder deletes the pages and files of the folder e.Name, and leads to the screen that offers Undo. digest
// identifies the contents that the question showed; if the folder has changed since, DeleteFolder asks again instead.
// It refuses while the node is copying the wiki, since parts of the folder may not have arrived. If the deletion fails
// halfway, the reader sees the error, and can still undo the part that was done.
func (h *Handler) DeleteFolder(w http.ResponseWriter, r *http.Request, e page.Edit, digest string) error {
	if h.Wiki.NodeInfo.Copying() != nil { // the rest of the folder may be still to come
		return server.ErrNotCopied
	}
	folder := h.subtree(e.Name)
	d, err := folder.Plan(r.Context())
	if err != nil {
		return err
	}
	if d.Digest() != digest {
		return h.AskToDeleteFolder(w, r, e.Name, http.StatusConflict)
	}
	saved, err := h.Wiki.Save(w, r, func() (page.Saved, error) {
		first, err := folder.Delete(r.Context(), d, e.Author)
		return page.Saved{Commit: first}, err
	})
	if saved.Commit == nil && err == nil { // it was empty
		return h.finish(w, r, e.Name, server.PageURL(page.Name(e.Name.Folder())), nil)
	}
	if saved.Commit == nil {
		return err
	}
	var notices []web.Notice
	if err != nil { // the part that is deleted still needs its Undo
		detail, _ := h.Words.OfError(err)
		notices = []web.Notice{{Class: "bad", Text: h.Words.AsSentence(detail)}}
	}
	remotepage.AwaitCatalog(h.Wiki, w, r) // for the menu
	return h.finish(w, r, e.Name, layout.WithQuery(e.Name, "deleted-folder", saved.Commit.Hash.String()), notices)
}

// OfferRestore serves GET /{folder}?deleted-folder=COMMIT, which says how many pages and files of the named folder were
// deleted, and offers to restore them. rev is the hash of the deletion's first commit, or with &whole of any of its
// commits. If nothing is left to restore, OfferRestore redirects to the folder.
func (h *Handler) OfferRestore(w http.ResponseWriter, r *http.Request, name page.Name, rev string) error {
	first, err := storage.ParseHash(rev)
	if err != nil {
		return api.BadRequest("deleted-folder", "%v", err)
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
		return h.finish(w, r, name, server.PageURL(name), nil)
	}
	files := 0
	for _, c := range deletions {
		if _, isFile := page.FileOfPath(c.Path); isFile {
			files++
		}
	}
	show := screens.DeletedFolder{Chrome: h.Layout.QuestionChrome(r, name, "delete"), What: h.Words.PagesAndFiles(len(deletions)-files, files), First: first.String()}
	return h.Layout.Respond(w, r, http.StatusOK, show)
}

// RestoreFolder handles the button that undoes the deletion of the folder e.Name. rev is the hash of the deletion's
// first commit. RestoreFolder restores the pages and files in the name of e.Author, waits until lists and menus have
// them, and redirects to the folder.
func (h *Handler) RestoreFolder(w http.ResponseWriter, r *http.Request, e page.Edit, rev string) error {
	first, err := storage.ParseHash(rev)
	if err != nil {
		return api.BadRequest("rev", "%v", err)
	}
	_, err = h.Wiki.Save(w, r, func() (page.Saved, error) {
		return page.Saved{}, h.subtree(e.Name).Restore(r.Context(), first, e.Author)
	})
	if err != nil {
		return err
	}
	if err := h.Wiki.Catalog.Await(r.Context()); err != nil { // or pages would still seem to be missing
		return err
	}
	return h.finish(w, r, e.Name, server.PageURL(e.Name), nil)
}
