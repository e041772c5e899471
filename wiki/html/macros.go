package html

import (
	"net/http"
	"path"

	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// preamble names the file whose TeX macros apply to the pages in its folder and below, as in Obsidian vaults.
const preamble = "preamble.sty"

// macros serves GET /{page}?macros. It leads to the nearest preamble that the reader may see, or has no content.
func (h *Handler) macros(w http.ResponseWriter, r *http.Request, name page.Name) error {
	w.Header()["Cache-Control"] = server.ValueNoCache
	for folder := string(name); folder != "."; {
		folder = path.Dir(folder)
		file, err := h.Pages.File(page.FileName(path.Join(folder, preamble)))
		if err != nil {
			return err
		}
		if file.Live {
			http.Redirect(w, r, markdown.URL(file.Name.Shown()), http.StatusSeeOther)
			return nil
		}
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}
