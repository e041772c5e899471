package files

import (
	"errors"
	"io"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/geotag"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/page"
)

// This file removes the GPS position of a photo or video: before it is saved, because history keeps every version, and
// before a visitor gets it.

// The codes of the errors that refuse a file.
const (
	codePosition      = "gps_position"
	CodePositionStays = "gps_stays"
)

// The values of the parameter gps. An upload without it loses its position, and is not told what went unchecked.
const (
	gpsKeep   = "keep"
	gpsRemove = "remove"
	gpsAsk    = "ask"
)

func errPosition() error {
	return api.Refuse(http.StatusUnprocessableEntity, codePosition, "send gps=remove or gps=keep", "the file has a GPS position")
}

func errPositionStays() error {
	return api.Refuse(http.StatusUnprocessableEntity, CodePositionStays, "remove it with another program, or send gps=keep",
		"the GPS position cannot be removed from this file")
}

// screenedUpload reads what to save of an upload.
type screenedUpload struct {
	body     io.Reader
	cleaned  *geotag.Reader // nil if the position is kept
	choice   string
	declared int64
}

// screenUpload applies choice, the parameter gps, to in. declared is the length of the request, or -1. The memory for a
// photo stays taken until in is released.
func screenUpload(in *limit.Body, choice string, declared int64) (*screenedUpload, error) {
	u := &screenedUpload{body: &fileBody{in}, choice: choice, declared: declared}
	switch choice {
	case gpsKeep:
		return u, nil
	case "", gpsAsk, gpsRemove:
	default:
		return nil, api.BadRequest("gps", "it must be keep, remove or ask")
	}
	u.cleaned = geotag.NewReader(u.body)
	u.cleaned.Reserve = func(size int64) error {
		if declared >= 0 {
			size = min(size, declared)
		}
		return in.Grow(size + storage.MaxChunk)
	}
	return u, nil
}

// Read implements io.Reader.
func (u *screenedUpload) Read(b []byte) (int, error) {
	if u.cleaned == nil {
		return u.body.Read(b)
	}
	n, err := u.cleaned.Read(b)
	switch {
	case errors.Is(err, geotag.ErrStays), u.choice == gpsRemove && errors.Is(u.cleaned.Unchecked(), geotag.ErrLargePhoto):
		err = errPositionStays()
	case u.choice == gpsAsk && u.hasRemoved():
		err = errPosition()
	default:
		return n, err
	}
	_, _ = io.CopyN(io.Discard, u.body, max(u.declared, storage.MaxFile)) // a browser shows no response before it has sent everything
	return 0, err
}

func (u *screenedUpload) hasRemoved() bool { return u.cleaned != nil && u.cleaned.HasRemoved() }

// warning returns what a sender who has asked about the position should know after the end of the named file, or "".
func (u *screenedUpload) warning(name page.FileName) string {
	isOfInterest := u.choice == gpsRemove || u.choice == gpsAsk && geotag.IsVideo(string(name))
	if !isOfInterest || u.cleaned.Unchecked() == nil {
		return ""
	}
	return u.cleaned.Unchecked().Error() + ". Check it with another program"
}

// positionQuestion returns what the form says after an error of a screenedUpload, or "" for any other.
func (h *Handler) positionQuestion(err error) string {
	if refusal, ok := errors.AsType[*api.Error](err); ok && refusal.Code == CodePositionStays {
		return h.Lang.T("Not uploaded yet: erwik cannot remove the GPS position from this file. Use another program for that, or choose to keep it.")
	}
	return ""
}

// patchFor returns what to overwrite in v for the sender of r. With gps=keep, by which a program asks for the stored
// bytes, it refuses a file that it would change.
func (h *Handler) patchFor(w http.ResponseWriter, r *http.Request, v *page.FileVersion) (geotag.Patch, error) {
	if !h.HidesPositions(r) || r.Method == http.MethodHead && v.Missing > 0 { // HEAD fetches nothing from other nodes
		return nil, nil
	}
	wantsExact := r.URL.Query().Get("gps") == gpsKeep
	if wantsExact && !h.Principal.Accounts && h.Guard.Identify(r).Can(authz.Edit) { // such a wiki has no login to ask for
		return nil, nil
	}
	content := h.openFile(w, r, v)
	defer content.Close()
	if v.Manifest.Size > geotag.MaxBytes { // of a video, only a few chunks are needed
		content.until = 0
	}
	patch, err := h.Positions.Find(r.Context(), v, content)
	if errors.Is(err, geotag.ErrStays) || wantsExact && len(patch) > 0 {
		return nil, api.Refuse(http.StatusForbidden, CodePositionStays, "log in to get it",
			"the file has a GPS position, which visitors and guests do not get")
	}
	if len(patch) > 0 {
		api.AddWarning(w.Header(), "visitors and guests get this file without its GPS position")
	}
	return patch, err
}
