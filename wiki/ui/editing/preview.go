package editing

import (
	"html/template"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/ui/tables"
)

// Preview serves the API call by which the editor's script shows a live preview. It reads a page's name and an unsaved
// text as JSON, and answers with the rendered HTML as JSON. Nothing is saved.
func (h *Handler) Preview(w http.ResponseWriter, r *http.Request) error {
	var body api.PreviewRequest
	if err := h.Wiki.ReadJSON(w, r, &body); err != nil {
		return err
	}
	name, err := page.ParseName(body.Path)
	if err != nil {
		return err
	}
	if len(body.Text) > page.MaxText {
		return server.ErrBodyTooLarge
	}
	html, err := h.preview(r, name, body.Text)
	if err != nil {
		return err
	}
	w.Header().Set("Cache-Control", "no-store")
	return server.AnswerJSON(w, r, http.StatusOK, api.Preview{HTML: string(html)})
}

// PreviewForm answers the editor's button Preview. It shows the editor again, with the input of the form f, and the
// rendered text below it. Nothing is saved.
func (h *Handler) PreviewForm(w http.ResponseWriter, r *http.Request, f *Form) error {
	if len(f.Text) > page.MaxText {
		return server.ErrBodyTooLarge
	}
	p, err := h.Wiki.Pages.Page(r.Context(), f.Name)
	if err != nil {
		return err
	}
	show := h.editor(r, p)
	h.fillIn(r, show, f)
	if show.Preview, err = h.preview(r, f.Name, f.Text); err != nil {
		return err
	}
	w.Header().Set("Cache-Control", "no-store")
	return h.Layout.Respond(w, r, http.StatusOK, screens.Edit(show))
}

// preview returns the HTML of an unsaved text of the named page, with its tables of pages.
func (h *Handler) preview(r *http.Request, name page.Name, text string) (template.HTML, error) {
	html, err := h.renderer.Preview(r.Context(), h.Wiki.ClientOf(r), name, text)
	if err != nil {
		return "", err
	}
	ofPages := tables.New(h.Wiki, h.Layout, h.renderer, r)
	ofPages.ForEditor = true
	body, err := ofPages.Expand(name, []byte(html))
	return template.HTML(body), err
}
