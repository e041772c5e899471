package organize

import (
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/html/internal/layout"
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
	return subtree.Folder{Name: name, Wiki: h.wiki.Catalog.WithLinks(), Store: h.wiki.Store}
}

// AskToDeleteFolder serves GET /{folder}?delete-folder. It asks again if the folder has changed since the question.
func (h *Handler) AskToDeleteFolder(w http.ResponseWriter, r *http.Request, name page.Name, status int) error {
	d, err := h.subtree(name).Plan(r.Context())
	if err != nil {
		return err
	}
	show := screens.DeleteFolder{
		Chrome: h.layout.QuestionChrome(r, name, "delete"), What: h.words.PagesAndFiles(len(d.Pages), d.Files), Kept: d.Kept, Digest: d.Digest(),
		Items: api.Map(d.Pages[:min(len(d.Pages), shownDeleted)], h.titles.PageItem), More: max(0, len(d.Pages)-shownDeleted),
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

// DeleteFolder serves the answer.
func (h *Handler) DeleteFolder(w http.ResponseWriter, r *http.Request, e page.Edit, digest string) error {
	if h.wiki.NodeInfo.Copying() != nil { // the rest of the folder may be still to come
		return problem.ErrNotCopied
	}
	folder := h.subtree(e.Name)
	d, err := folder.Plan(r.Context())
	if err != nil {
		return err
	}
	if d.Digest() != digest {
		return h.AskToDeleteFolder(w, r, e.Name, http.StatusConflict)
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
		detail, _ := h.words.OfError(err)
		notices = []web.Notice{{Class: "bad", Text: h.words.AsSentence(detail)}}
	}
	through.AwaitCatalog(h.wiki, w, r) // for the menu
	return h.leadOn(w, r, e.Name, layout.WithQuery(e.Name, "deleted-folder", saved.Commit.Hash.String()), notices)
}

// OfferRestore serves GET /{folder}?deleted-folder=COMMIT, which offers to undo a deletion.
// The commit is its first one, or with &whole any of them.
func (h *Handler) OfferRestore(w http.ResponseWriter, r *http.Request, name page.Name, rev string) error {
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
	show := screens.DeletedFolder{Chrome: h.layout.QuestionChrome(r, name, "delete"), What: h.words.PagesAndFiles(len(deletions)-files, files), First: first.String()}
	return h.layout.Respond(w, r, http.StatusOK, show)
}

// RestoreFolder serves its button.
func (h *Handler) RestoreFolder(w http.ResponseWriter, r *http.Request, e page.Edit, rev string) error {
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
