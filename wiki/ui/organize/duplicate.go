package organize

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/rename"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// maxCopyNumber is the highest number that is tried in the suggested title of a copy, as in "Plan (copy) 2".
const maxCopyNumber = 100

// AskToDuplicate serves GET /{page}?duplicate, the form for copying the named page. It suggests the first title of the
// series "Plan (copy)", "Plan (copy) 2" and so on whose name no page has ever had. Under the name of a deleted page,
// the copy would continue that page's history.
func (h *Handler) AskToDuplicate(w http.ResponseWriter, r *http.Request, name page.Name) error {
	remotepage.AwaitSaves(r.Context(), h.Wiki)
	first := h.Lang.T("%s (copy)", h.Titles.Of(name))
	parent := r.URL.Query().Get("parent")
	if parent == "" {
		parent = h.Layout.WritableFolder(name) + "/"
	}
	if page.IsTemplate(r.URL.Query().Get("parent") + "/") {
		first = h.Lang.T("%s (template)", h.Titles.Of(name)) // under the same title, it would compete for short links
	}
	form := url.Values{"title": {first}, "parent": {parent}}
	chosen := h.destinationIn(form, name, true)
	for number := 2; number <= maxCopyNumber && h.Wiki.Pages.Holds(page.Name(chosen.to)); number++ {
		form.Set("title", fmt.Sprint(first, " ", number))
		chosen = h.destinationIn(form, name, true)
	}
	return h.duplicatePage(w, r, chosen, refusedMove{})
}

// duplicatePage shows the form that asks for the title and the parent folder of a copy, filled in with the chosen
// destination. If the last attempt was refused, the form explains the refusal with status 409, and asks for a
// confirmation if the copy would have other readers than the original.
func (h *Handler) duplicatePage(w http.ResponseWriter, r *http.Request, chosen destination, last refusedMove) error {
	name, to := chosen.from, chosen.to
	if !h.Wiki.Pages.IsLive(name) {
		return page.ErrNoPage
	}
	readers, err := h.Wiki.Readers.Plan()
	if err != nil {
		return err
	}
	show := screens.Duplicate{Chrome: h.Layout.QuestionChrome(r, name, "duplicate"), To: to, HasRule: readers.HasRule(string(name))}
	show.IsTemplate = page.IsTemplate(to)
	status := http.StatusOK
	if notice := h.whyNotMoved(last.why, to); notice != nil {
		show.Confirm, show.LeavesRule = errors.Is(last.why, scoped.ErrChange), !last.form.Has("rule")
		if show.Confirm {
			notice.Text = h.Words.AsSentence(h.Words.AboutReaders(last.why))
		}
		status, show.Notices = http.StatusConflict, []web.Notice{*notice}
	}
	chosen.withRule = show.HasRule && !show.LeavesRule
	show.NameFields = h.nameFields(chosen)
	show.Readers, show.Asked = h.futureReaders(chosen), chosen.boxes()
	w.Header().Set("Cache-Control", "no-store")
	return h.Layout.Respond(w, r, status, show)
}

// Duplicate handles the submitted form that copies the page e.Name in the name of e.Author, and leads to the copy. If
// the copy's name changes where links in other pages lead, a notice names those pages first. If the reader can resolve
// a refusal, for example by choosing another title, Duplicate shows the form again.
func (h *Handler) Duplicate(w http.ResponseWriter, r *http.Request, e page.Edit, form url.Values) error {
	chosen := h.destinationIn(form, e.Name, true)
	to := chosen.to
	request := rename.CopyRequest{From: e.Name, Title: chosen.title, Author: e.Author, WithRule: form.Has("rule"), Confirm: isConfirmed(form, chosen)}
	var redirected []page.Name
	_, err := h.Wiki.Save(w, r, func() (_ page.Saved, err error) {
		if chosen.refusal != nil {
			return page.Saved{}, chosen.refusal
		}
		request.To, err = page.ParseName(to)
		if err == nil {
			redirected, err = rename.Copy(r.Context(), h.Wiki.Catalog.WithLinks(), request)
		}
		return page.Saved{}, err
	})
	if h.whyNotMoved(err, to) != nil {
		return h.duplicatePage(w, r, chosen, refusedMove{err, form})
	}
	if err != nil {
		return err
	}
	if copied, err := h.Wiki.Pages.Page(r.Context(), request.To); err == nil {
		h.saver.NoteCreation(r.Context(), page.Saved{Name: copied.Name, Commit: copied.Latest, Created: true})
	}
	redirects := api.Redirects{Incomplete: len(redirected) > shownUpdated}
	for _, name := range redirected[:min(len(redirected), shownUpdated)] {
		redirects.Pages = append(redirects.Pages, string(name))
	}
	remotepage.AwaitSaves(r.Context(), h.Wiki) // so that the menu has the copy, and short links find its files
	return h.finish(w, r, request.To, layout.WithQuery(request.To, "saved", ""), screens.RedirectNotices(h.Lang, redirects))
}
