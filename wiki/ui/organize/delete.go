package organize

import (
	"net/http"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/subtree"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// AskToDelete asks whether to delete the named page. The question says how many pages link to the page, that the pages
// below it stay, and which guest links would end. status is 200 for GET /{page}?delete. It is 409 if a deletion was
// refused because somebody had changed the page meanwhile; the question then names that author.
func (h *Handler) AskToDelete(w http.ResponseWriter, r *http.Request, name page.Name, status int) error {
	p, err := remotepage.Read(h.Wiki, w, r, name)
	if err != nil {
		return err
	}
	if !p.Live || p.Starter {
		return page.ErrNoPage
	}
	show := &web.Delete{Chrome: h.Layout.PageChrome(r, name, "delete"), Base: layout.JoinBase(p.Heads)}
	show.Chrome.Title, show.Chrome.Asks = h.Titles.Of(name), true
	links, _, err := h.Wiki.Catalog.Backlinks(r.Context(), string(name), "", layout.ShownBacklinks)
	if err != nil {
		return err
	}
	show.Linked, show.Notices = h.Words.LinkCount(len(links)), h.Notices.AboutCopy(p)
	if h.Wiki.Catalog.Count(string(name)) > 0 {
		whole := web.Link{URL: server.PageURL(name) + "?delete-folder", Text: h.Lang.T("Delete folder")}
		show.Notices = append(show.Notices, web.Notice{Text: h.Lang.T("The pages below it stay."), Links: []web.Link{whole}})
	}
	if status == http.StatusConflict {
		show.Notices = []web.Notice{{
			Class: "warn", Text: h.Lang.T("%s changed this page since you opened it.", h.Words.Author(p.Latest)),
			Links: []web.Link{{URL: server.PageURL(name) + "?diff=", Text: h.Lang.T("See what changed")}},
		}}
	}
	guests, err := h.guestNotices(name, name)
	if err != nil {
		return err
	}
	show.Notices = append(guests, show.Notices...)
	w.Header().Set("Cache-Control", "no-store")
	return h.Layout.Respond(w, r, status, screens.Delete(show))
}

// Delete handles the form that confirms a deletion: it deletes the page e.Name, and redirects to the page's address,
// which then offers Undo. If the page has changed since e.Base, the error is a [page.ConflictError], and the caller
// should ask again.
func (h *Handler) Delete(w http.ResponseWriter, r *http.Request, e page.Edit) error {
	e.Delete = true
	return h.saver.SaveAndRedirect(w, r, e, h.saver.Save)
}

// guestNotices returns a warning that lists the guest links, which grant read access without an account, that would
// stop working if the given pages were deleted. It returns nil if there are none. The pages must all be at or below
// name.
func (h *Handler) guestNotices(name page.Name, pages ...page.Name) ([]web.Notice, error) {
	warning, err := h.Wiki.Readers.DeletionWarning(h.Lang, name, pages...)
	if warning == "" {
		return nil, err
	}
	return []web.Notice{{Class: "warn", Text: h.Words.AsSentence(warning)}}, err
}

// Restore handles the button that brings back the deleted page e.Name, and leads to the page. If the page was deleted
// together with its folder, its own files are restored too. If other files of the folder remain deleted, a notice says
// so, and offers to restore the whole folder.
func (h *Handler) Restore(w http.ResponseWriter, r *http.Request, e page.Edit) error {
	gone, err := h.Wiki.Pages.Page(r.Context(), e.Name)
	if err != nil {
		return err
	}
	folder := subtree.DeletedBy(gone.Latest, e.Name)
	if folder == "" {
		return h.saver.SaveAndRedirect(w, r, e, h.Wiki.Pages.Restore)
	}
	left := 0
	saved, err := h.Wiki.Save(w, r, func() (page.Saved, error) {
		saved, err := h.Wiki.Pages.Restore(r.Context(), e)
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
		notices = []web.Notice{{Class: "warn", Text: text, Links: []web.Link{h.Notices.RestoreLink(folder, gone.Latest)}}}
	}
	remotepage.AwaitCatalog(h.Wiki, w, r) // so that short links find the files
	return h.finish(w, r, saved.Name, layout.WithQuery(saved.Name, "saved", saved.Commit.Hash.String()), notices)
}
