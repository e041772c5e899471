package files

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/geotag"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/web"
)

// This file deals with the GPS position of a photo before it is saved, because history keeps every version.

// The codes of the errors that refuse a photo.
const (
	codePosition      = "gps_position"
	codePositionStays = "gps_stays"
)

// screenPosition returns what to save of an upload. choice is "keep" or empty, "remove", or "ask". declared is
// the length of the request, or -1. A photo stays in memory until in is released. warn is told of a file that passes unchecked.
func screenPosition(in *limit.Body, choice string, declared int64, warn func(string)) (io.Reader, error) {
	switch choice {
	case "", "keep":
		return &fileBody{in}, nil
	case "ask", "remove":
	default:
		return nil, api.BadRequest("gps", "it must be keep, remove or ask")
	}
	body := bufio.NewReader(&fileBody{in})
	head, err := body.Peek(geotag.HeadSize)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if !geotag.IsPhoto(head) {
		return body, applyChoice(head, choice, warn)
	}
	size := int64(geotag.MaxBytes)
	if declared >= 0 {
		size = min(size, declared)
	}
	if err := in.Grow(size + storage.MaxChunk); err != nil {
		return nil, err
	}
	photo := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead))
	if _, err := photo.ReadFrom(io.LimitReader(body, size)); err != nil {
		return nil, err
	}
	if err := applyChoice(photo.Bytes(), choice, warn); err != nil {
		_, _ = io.CopyN(io.Discard, body, max(declared, storage.MaxFile)) // a browser shows no response before it has sent everything
		return nil, err
	}
	return io.MultiReader(photo, body), nil
}

func applyChoice(photo []byte, choice string, warn func(string)) error {
	if choice == "ask" && !geotag.Has(photo) {
		return nil
	}
	err := geotag.Remove(photo)
	if errors.Is(err, geotag.ErrUnchecked) {
		warn(err.Error() + ". Nothing was removed; check it with another program")
		return nil
	}
	if err != nil {
		return &api.Error{
			Status: http.StatusUnprocessableEntity, Code: codePositionStays,
			Detail: i18n.Phrase("the GPS position cannot be removed from this file"),
			Next:   i18n.Phrase("remove it with another program, or send gps=keep"),
		}
	}
	if choice == "ask" {
		return &api.Error{
			Status: http.StatusUnprocessableEntity, Code: codePosition,
			Detail: i18n.Phrase("the photo has a GPS position"), Next: i18n.Phrase("send gps=remove or gps=keep"),
		}
	}
	return nil
}

// positionQuestion returns what the form says after an error of screenPosition, or "" for any other.
func (h *Handler) positionQuestion(err error) string {
	refusal, ok := errors.AsType[*api.Error](err)
	switch {
	case ok && refusal.Code == codePosition:
		return h.Lang.T("Not uploaded yet: the photo has a GPS position. Choose whether to remove or keep it, then choose the file again.")
	case ok && refusal.Code == codePositionStays:
		return h.Lang.T("Not uploaded yet: erwik cannot remove the GPS position from this file. Use another program for that, or choose to keep it.")
	}
	return ""
}

// videoWarning is for a client that has sent a video with gps=ask, and so expects to hear of a position.
const videoWarning = "a video cannot be checked for a GPS position, and keeps any that it has"

// isUncheckedVideo reports whether a file is a video whose sender cares about its position. choice is as for screenPosition.
func isUncheckedVideo(name page.FileName, choice string) bool {
	return (choice == "ask" || choice == "remove") && geotag.IsVideo(string(name))
}

// videoNotice is videoWarning for the screen that follows the upload form.
func (h *Handler) videoNotice() web.Notice {
	text := h.Lang.T("erwik does not check videos for a GPS position. This one may tell its readers where it was taken.")
	return web.Notice{Class: "warn", Text: text}
}
