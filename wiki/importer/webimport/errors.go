package webimport

import (
	"net/http"

	"github.com/erwik/erwik/internal/api"
)

var (
	errOff           = api.Refuse(http.StatusForbidden, "farm", "use the command erwik import", "this wiki takes no imports in the browser")
	errBusy          = api.Refuse(http.StatusConflict, "busy", "finish or cancel it first", "another import is under way")
	errKind          = api.Refuse(http.StatusBadRequest, "bad_request", "use the command erwik import", "this is no zip archive, and no Word, Markdown or HTML file")
	errTooLarge      = api.Refuse(http.StatusRequestEntityTooLarge, "too_large", "use the command erwik import", "this import needs more memory or time than the node allows")
	errTooLong       = api.Refuse(http.StatusRequestEntityTooLarge, "too_large", "use the command erwik import", "the file is too large")
	errTooManyFiles  = api.Refuse(http.StatusRequestEntityTooLarge, "too_large", "use the command erwik import", "the folder has too many files")
	errFileAndFolder = api.Refuse(http.StatusBadRequest, "bad_request", "choose a file to begin again", "both a file and a folder were chosen")
	errEmpty         = api.Refuse(http.StatusBadRequest, "bad_request", "choose a file to begin again", "the archive has no files")
	errNames         = api.Refuse(http.StatusBadRequest, "bad_request", "choose the encoding of its names, and the file again", "the names in the archive are not UTF-8")
	errNoRoom        = api.Refuse(http.StatusInsufficientStorage, "disk_full", "make room on the node's disk", "the import would use up the disk's reserve")
	errExpired       = api.Refuse(http.StatusConflict, "conflict", "choose a file to begin again", "the preview has expired")
	errCancelled     = api.Refuse(http.StatusConflict, "conflict", "choose a file to begin again", "the import was cancelled")
)
