package files

import (
	"errors"
	"net/http"

	"github.com/erwik/erwik/wiki/internal/thumbnail"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// sendThumbnail serves GET /-/files/{path}?thumbnail.
func (h *Handler) sendThumbnail(w http.ResponseWriter, r *http.Request, name page.FileName, v *page.FileVersion) error {
	if !thumbnail.Fits(string(name), v.Manifest.Size) {
		return server.BadRequest("thumbnail", "%v", thumbnail.ErrUnusable)
	}
	etag := fileTag(v)
	w.Header()["Etag"] = []string{etag}
	if match := r.Header.Get("If-None-Match"); match != "" && server.ETagMatches(match, etag) {
		w.WriteHeader(http.StatusNotModified)
		return nil
	}
	content := h.openFile(r.Context(), v)
	defer content.Close()
	small, err := h.Thumbnails.Of(r.Context(), etag, content)
	if errors.Is(err, thumbnail.ErrUnusable) {
		return server.BadRequest("thumbnail", "%v", err)
	}
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "image/png")
	server.Answer(w, r, http.StatusOK, small)
	return nil
}
