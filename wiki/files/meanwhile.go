package files

import (
	"net/http"
	"path"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/page"
)

// An upload can take an hour. Meanwhile its page may move below another rule, and would leave the file behind.

// pageAbove returns the page directly below which the file name lies, or "" if there is none.
func (h *Handler) pageAbove(name page.FileName) page.Name {
	above := page.Name(path.Dir(string(name)))
	if above == "." || !h.Pages.IsLive(above) {
		return ""
	}
	return above
}

// nameAfterUpload returns the name under which to save a file that was sent as name. owner is the result of pageAbove
// from before the upload. With follows, the file goes where that page has gone. Otherwise it keeps the name that a
// program has asked for, and the response w gets a warning.
func (h *Handler) nameAfterUpload(w http.ResponseWriter, name page.FileName, owner page.Name, follows bool) (page.FileName, error) {
	if owner == "" || h.Pages.IsLive(owner) {
		return name, nil
	}
	if !follows {
		api.AddWarning(w.Header(), "the page "+string(owner)+" was moved or deleted during the upload; the file keeps its name, and may have other readers")
		return name, nil
	}
	moved := h.Pages.RenamedTo(owner)
	if moved == "" {
		return "", api.Refuse(http.StatusNotFound, "no_page", api.TryAgain, "its page was deleted or moved out of your sight during the upload")
	}
	return page.ParseFileName(string(moved) + "/" + name.Title())
}
