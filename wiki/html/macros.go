package html

import (
	"net/http"

	"github.com/erwik/erwik/wiki/internal/preamble"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// macros serves GET /{page}?macros. It leads to the page's preamble among those that the reader may see, or has no content.
func (h *readingHandler) macros(w http.ResponseWriter, r *http.Request, name page.Name) error {
	rules, err := h.wiki.Readers.Plan()
	if err != nil {
		return err
	}
	w.Header()["Cache-Control"] = server.ValueNoCache
	file := preamble.Of(name, h.wiki.Pages.Exists, rules.Writers())
	if file == "" {
		w.WriteHeader(http.StatusNoContent)
		return nil
	}
	http.Redirect(w, r, markdown.URL(file), http.StatusSeeOther)
	return nil
}
