package server

import (
	"net/http"
	"strconv"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// defaultLimit is the length of a list if the query has no limit.
const defaultLimit = 100

// LimitOf returns the limit in the query.
func LimitOf(r *http.Request) (int, error) { return LimitUpTo(r, page.MaxList) }

// LimitUpTo is [LimitOf] for a list with a maximum of its own.
func LimitUpTo(r *http.Request, most int) (int, error) {
	text := r.URL.Query().Get("limit")
	if text == "" {
		return defaultLimit, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		return 0, api.BadRequest("limit", "%.40q is not a number above 0", text)
	}
	return min(n, most), nil
}

// ArrivalOf reads the cursor of a list in the order of arrival.
func ArrivalOf(r *http.Request) (uint64, error) {
	text := r.URL.Query().Get("cursor")
	if text == "" {
		return 0, nil
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil || n == 0 {
		return 0, api.BadRequest("cursor", "%.40q is none that this list has given", text)
	}
	return n, nil
}

// CutList cuts a list that has one entry more than limit. It returns the cursor for the
// rest, which is empty at the end.
func CutList(limit int, revisions []storage.Revision) ([]storage.Revision, string) {
	if len(revisions) <= limit {
		return revisions, ""
	}
	return revisions[:limit], CursorOf(revisions[limit-1].Arrival)
}

// CursorOf returns the cursor for entries older than an arrival, "" for 0.
func CursorOf(arrival uint64) string {
	if arrival == 0 {
		return ""
	}
	return strconv.FormatUint(arrival, 10)
}

// ShownPath returns the name of a page, or of a file below "-/files/". Other paths stay
// as they are.
func ShownPath(path string) string {
	shown, _ := page.ShownPath(path)
	return shown
}

// RevisionOf reads a revision's hash in a query; empty is zero.
func RevisionOf(what, text string) (storage.Hash, error) {
	if text == "" {
		return storage.Hash{}, nil
	}
	hash, err := storage.ParseHash(text)
	if err != nil {
		return hash, api.BadRequest(what, "%v", err)
	}
	return hash, nil
}

// SkipOf reads the cursor of a list that is ordered by relevance: how many entries came
// before.
func SkipOf(r *http.Request) (int, error) {
	text := r.URL.Query().Get("cursor")
	if text == "" {
		return 0, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 || n > 1<<30 {
		return 0, api.BadRequest("cursor", "%.40q is none that this list has given", text)
	}
	return n, nil
}
