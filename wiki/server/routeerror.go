// This file converts the errors of the wiki to [api.Error], from which the API and the pages make their responses.

package server

import (
	"errors"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// responder is an error that knows its response, such as a services.Refusal.
type responder interface {
	error
	Problem() (status int, code, next string)
}

// RouteErrorOf returns the response to an error, which the caller may change. An unknown error gets status 500, and its text is
// withheld.
func RouteErrorOf(err error) api.Error {
	if name, ok := errors.AsType[*page.NameError](err); ok {
		detail := i18n.Format("the %s %q is refused: %s", i18n.Phrase(name.What()), name.Name, i18n.Text(name.Why))
		return api.Error{Status: http.StatusBadRequest, Code: "bad_name", Detail: detail, Next: i18n.Text(name.Do)}
	}
	if edit, ok := errors.AsType[*page.EditError](err); ok {
		detail := inContext(err, i18n.Format("%q is refused: %s", edit.Field, i18n.Text(edit.Why)))
		if edit.TooLarge {
			return response(http.StatusRequestEntityTooLarge, "too_large", detail, "divide the page into several")
		}
		return response(http.StatusBadRequest, "bad_"+edit.Field, detail, api.TryAgain)
	}
	if conflict, ok := errors.AsType[*page.ConflictError](err); ok {
		return response(http.StatusConflict, "conflict", i18n.Text(err.Error()), adviceOnPage(conflict))
	}
	if conflict, ok := errors.AsType[*page.FileConflictError](err); ok {
		return response(http.StatusConflict, "conflict", i18n.Text(err.Error()), adviceOnFile(conflict))
	}
	if marker, ok := errors.AsType[*MarkerError](err); ok {
		return response(http.StatusConflict, "conflict_marker", i18n.Text(marker.Error()), "decide what to keep there, and delete the marker")
	}
	if gone, ok := errors.AsType[*storage.ErasedError](err); ok {
		detail := i18n.Phrase("this version was erased")
		if gone.By != "" {
			detail = i18n.Format("this version was erased by %s", gone.By)
		}
		return response(http.StatusGone, "erased", detail, "the history lists the other versions")
	}
	if known, ok := errors.AsType[responder](err); ok {
		return ofResponder(known)
	}
	for _, row := range sentinels {
		if errors.Is(err, row.err) {
			return response(row.status, row.code, inContext(err, keyOf(row.err)), row.next)
		}
	}
	detail := i18n.Phrase("this node failed; its log has the reason under this request id")
	return response(http.StatusInternalServerError, "internal", detail, "try again, or use another node")
}

func response(status int, code string, detail i18n.Message, next string) api.Error {
	return api.Error{Status: status, Code: code, Detail: detail, Next: i18n.Phrase(next)}
}

func ofResponder(err responder) api.Error {
	if own, ok := err.(*api.Error); ok {
		return *own
	}
	status, code, next := err.Problem()
	return api.Error{Status: status, Code: code, Detail: i18n.Text(err.Error()), Next: i18n.Text(next)}
}

func adviceOnPage(conflict *page.ConflictError) string {
	switch {
	case conflict.OutOfSight:
		return "keep your text, and " + api.NextOutOfSight
	case conflict.Erased:
		return "remove what was erased from your text, then save with base set to heads"
	case conflict.Current.Conflict:
		return "merge yours with all versions, then save with base set to heads, and confirm set to true"
	case !conflict.Current.Live:
		return "the page was deleted; to save your text all the same set base to heads"
	case conflict.Deletes:
		return "read current; to delete the page all the same set base to heads"
	}
	return "merge yours with current, then save with base set to heads"
}

func adviceOnFile(conflict *page.FileConflictError) string {
	if conflict.Deletes {
		return "look at it; to delete it all the same, send ?base= set to heads"
	}
	return "look at it; to replace it, send yours with ?base= set to heads, or choose another name"
}
