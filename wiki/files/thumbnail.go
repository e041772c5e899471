package files

import (
	"errors"
	"net/http"
	"strconv"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/thumbnail"
)

// standIn is the thumbnail of a picture that is damaged or too costly. The list cannot know that without reading each file.
const standIn = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="-18 -18 60 60" fill="none" stroke="#777" stroke-width="1.7">` +
	`<rect x="4" y="5" width="16" height="14" rx="2"/><path d="m4 16 4.5-4.5 4 4 3-3L20 17"/></svg>`

// sendThumbnail serves GET /-/files/{path}?thumbnail.
func (h *Handler) sendThumbnail(w http.ResponseWriter, r *http.Request, name page.FileName, v *page.FileVersion) error {
	if !thumbnail.Fits(string(name), v.Manifest.Size) {
		return api.BadRequest("thumbnail", "%v", thumbnail.ErrUnusable)
	}
	if sendUnchanged(w, r, name, fileTag(v)) {
		return nil
	}
	content := h.openFile(w, r, v)
	defer content.Close()
	small, err := h.Thumbnails.Of(r.Context(), v, content.whole())
	switch {
	case errors.Is(err, thumbnail.ErrUnusable):
		w.Header().Del("Etag") // a less busy node may succeed
		w.Header().Set("Content-Type", "image/svg+xml")
		small = []byte(standIn)
	case err != nil:
		return err
	default:
		w.Header().Set("Content-Type", "image/png")
	}
	server.Answer(w, r, http.StatusOK, small)
	return nil
}

// sendSized sends a smaller copy of a picture if the query has a width and there can be one, and otherwise the file.
func (h *Handler) sendSized(w http.ResponseWriter, r *http.Request, name page.FileName, v *page.FileVersion) error {
	shown, err := strconv.Atoi(r.URL.Query().Get("width"))
	if err != nil || shown < 1 {
		return h.sendFile(w, r, name, v)
	}
	width := thumbnail.CopyWidth(string(name), v.Manifest.Size, shown)
	if width == 0 {
		return h.sendFile(w, r, name, v)
	}
	if sendUnchanged(w, r, name, variantTag(v, strconv.Itoa(width))) {
		return nil
	}
	content := h.openFile(w, r, v)
	defer content.Close()
	small, err := h.Thumbnails.Copy(r.Context(), v, content.whole(), width)
	if errors.Is(err, thumbnail.ErrUnusable) {
		return h.sendFile(w, r, name, v)
	}
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", http.DetectContentType(small))
	w.Header().Set("Content-Security-Policy", server.FilePolicy)
	server.Answer(w, r, http.StatusOK, small)
	return nil
}
