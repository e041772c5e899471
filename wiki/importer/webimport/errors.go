package webimport

import (
	"net/http"

	"github.com/erwik/erwik/internal/route"
)

var (
	errOff       = route.Refuse(http.StatusForbidden, "farm", "use the command erwik import", "this wiki takes no imports in the browser")
	errBusy      = route.Refuse(http.StatusConflict, "busy", "finish or cancel it first", "another import is under way")
	errKind      = route.Refuse(http.StatusBadRequest, "bad_request", "use the command erwik import", "this is no zip archive, and no Word, Markdown or HTML file")
	errTooLarge  = route.Refuse(http.StatusRequestEntityTooLarge, "too_large", "use the command erwik import", "this import needs more memory or time than the node allows")
	errTooLong   = route.Refuse(http.StatusRequestEntityTooLarge, "too_large", "use the command erwik import", "the file is too large")
	errNoRoom    = route.Refuse(http.StatusInsufficientStorage, "disk_full", "make room on the node's disk", "the import would use up the disk's reserve")
	errExpired   = route.Refuse(http.StatusConflict, "conflict", "choose a file to begin again", "the preview has expired")
	errCancelled = route.Refuse(http.StatusConflict, "conflict", "choose a file to begin again", "the import was cancelled")
)
