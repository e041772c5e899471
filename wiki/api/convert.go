package api

import (
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/fromhtml"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// Convert serves POST convert, which turns pasted HTML into Markdown. It changes nothing.
func (h *Handler) Convert(w http.ResponseWriter, r *http.Request) error {
	var body api.ConvertRequest
	if err := h.ReadJSON(w, r, &body); err != nil {
		return err
	}
	leave, err := h.Limits.Previews.Enter(r.Context(), h.ClientOf(r))
	if err != nil {
		return err
	}
	defer leave()
	text := ""
	document, err := fromhtml.Paste([]byte(body.HTML))
	if err == nil {
		text, err = document.Markdown(h.namesHere(r.Host))
	}
	if errors.Is(err, fromhtml.ErrTooLarge) {
		return server.ErrBodyTooLarge
	}
	if err != nil {
		return err
	}
	w.Header().Set("Cache-Control", "no-store")
	return server.AnswerJSON(w, r, http.StatusOK, api.Converted{Text: text, Dropped: document.Dropped})
}

// namesHere finds the pages and files to which addresses of this wiki lead.
func (h *Handler) namesHere(host string) fromhtml.Names {
	return func(address string) (string, bool) {
		u, err := url.Parse(address)
		if err != nil || u.Host != host || u.RawQuery != "" || u.Fragment != "" {
			return "", false
		}
		name := strings.TrimPrefix(u.Path, "/")
		if file, ok := strings.CutPrefix(name, page.FilesFolder); ok {
			_, err = page.ParseFileName(file)
		} else {
			_, err = page.ParseName(name)
		}
		return name, err == nil && h.Pages.Exists(name)
	}
}
