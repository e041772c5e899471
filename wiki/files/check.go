package files

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"strconv"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// This file refuses an upload before its bytes are sent.

func (h *Handler) receiver() server.UploadReceiver { return server.UploadTo(h.View) }

// checkUpload returns why the edit e would be refused for a file of size bytes, as far as that is known without them.
// size is negative if the sender has not stated it.
func (h *Handler) checkUpload(ctx context.Context, e page.FileEdit, size int64) error {
	if err := h.Pages.CheckFile(ctx, e); err != nil {
		return err
	}
	if err := h.receiver().Check(size); err != nil {
		return err
	}
	// Repeating the current content needs no base. A file of another size is no such repetition.
	current, err := h.Pages.File(e.Name)
	if err != nil || size < 0 || !current.Live || current.Shown.Manifest.Size == size {
		return err
	}
	e.Manifest = &storage.Manifest{Size: size}
	return h.Pages.CheckFile(ctx, e)
}

// checkForm responds to an upload form that has the fields "filename" and "size" in place of its file. The status is
// 204 if the file may be sent. Scripts ask this first, because browsers cannot send "Expect: 100-continue".
// name is empty unless the address names the file.
func (h *Handler) checkForm(w http.ResponseWriter, r *http.Request, name page.FileName, form url.Values) error {
	size, err := strconv.ParseInt(form.Get("size"), 10, 64)
	if err != nil {
		return api.BadRequest("size", "%v", err)
	}
	fixed := name
	if name, err = uploadName(fixed, form, form.Get("filename")); err != nil {
		return err
	}
	if question := cmp.Or(h.readersQuestion(name, form), h.kindQuestion(fixed, form, form.Get("filename"))); question != "" {
		return h.askAgain(w, r, name, form, question)
	}
	e, err := fileEdit(name, form.Get, form["base"])
	if err != nil {
		return err
	}
	if err := h.checkUpload(r.Context(), e, size); err != nil {
		return err
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}
