package httpapi

import (
	"net/http"
	"strconv"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/server"
)

// GetBlame serves GET blame/{path}: who wrote each line last.
func (h *Handler) GetBlame(w http.ResponseWriter, r *http.Request) error {
	name, err := nameOf(r)
	if err != nil {
		return err
	}
	after, err := server.SkipOf(r)
	if err != nil {
		return err
	}
	limit := page.MaxBlame
	if r.URL.Query().Has("limit") {
		if limit, err = server.LimitOf(r); err != nil {
			return err
		}
	}
	lines, more, err := h.Blame(r.Context(), name, after, limit)
	if err != nil {
		return err
	}
	items := make([]api.BlamedLine, len(lines))
	for i, l := range lines {
		items[i] = api.BlamedLine{Line: l.Number, Text: l.Text, Earlier: l.Earlier}
		if l.By != nil {
			items[i].Author, items[i].Time, items[i].Commit = l.By.Author.Name, new(l.By.Author.When()), &l.By.Hash
			items[i].Sender = scoped.SenderOf(l.By).Name
		}
	}
	next := ""
	if more {
		next = strconv.Itoa(after + limit)
	}
	return answerList(w, r, items, next)
}
