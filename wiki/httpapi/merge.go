package httpapi

import (
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// Merge serves POST merge, which brings the text of an open editor up to date. It saves nothing, and it
// fails wherever the editor's Save would have a question.
func (h *Handler) Merge(w http.ResponseWriter, r *http.Request) error {
	var body api.MergeRequest
	if err := h.ReadJSON(w, r, &body); err != nil {
		return err
	}
	name, err := page.ParseName(body.Path)
	if err != nil {
		return err
	}
	e := page.Edit{Name: name, Text: []byte(body.Text), Ask: true}
	if err := server.SetBase(&e, body.Base); err != nil {
		return err
	}
	leave, err := h.Limits.Previews.Enter(r.Context(), h.ClientOf(r))
	if err != nil {
		return err
	}
	defer leave()
	if e, err = h.Pages.Rebase(r.Context(), e); err != nil {
		return err
	}
	changes, err := textChanges(r.Context(), body.Text, string(e.Text))
	if err != nil {
		return err
	}
	w.Header().Set("Cache-Control", "no-store")
	merged := api.Merged{Path: string(e.Name), Text: string(e.Text), Base: orEmpty(e.Base), Changes: orEmpty(changes)}
	return server.AnswerJSON(w, r, http.StatusOK, merged)
}
