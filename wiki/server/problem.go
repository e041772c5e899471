package server

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/search"
)

// VersionEntry is one of the versions of a page in conflict.
type VersionEntry api.Version

// movedError: the page has a new name.
type movedError struct{ to []page.Name }

// Error lists the new names.
func (e *movedError) Error() string {
	names := make([]string, len(e.to))
	for i, name := range e.to {
		names[i] = strconv.Quote(string(name))
	}
	return "the page was moved to " + strings.Join(names, " and ")
}

// VersionEntries lists the versions of a page in conflict.
func VersionEntries(v *page.View) (list []VersionEntry) {
	for _, v := range v.Versions {
		list = append(list, VersionEntry{Heads: v.Heads, Deleted: v.Deleted, Author: v.Commit.Author.Name, Time: v.Commit.Author.When(), Text: string(v.Text)})
	}
	return list
}

// Errors about files.
var (
	ErrFileTooLarge = errors.New("wiki: the file is too large")
	ErrFileAbsent   = errors.New("wiki: the bytes of this file are not on this node yet, and no node that has them answers in time")
)

// MarkerError is a text that still has conflict markers.
type MarkerError struct{ Line int }

// Error names the place.
func (e *MarkerError) Error() string {
	return fmt.Sprintf("line %d is a conflict marker", e.Line)
}

// Errors of requests. Their advice is in describe.
var (
	errTooManyReaders = errors.New("wiki: too many live readers")
	ErrNoToken        = errors.New("wiki: the edit token is missing or wrong")
	ErrNotOperator    = errors.New("wiki: the operator key is missing or wrong")
	ErrNoRoute        = errors.New("wiki: nothing is at this address")
	ErrNoCommit       = errors.New("wiki: no commit with this hash is on this node")
	errDeletes        = errors.New("wiki: this revision deleted the page")
	ErrBodyTooLarge   = errors.New("wiki: the body is too large")
	errChanged        = errors.New("wiki: the header If-Match names another version than the current one")
	errExists         = errors.New("wiki: the header If-None-Match forbids to replace the current version")
	errNotJSON        = errors.New("wiki: the body is not declared as JSON")
)

// requestError is a request that can't be understood.
type requestError struct{ what, why string }

func (e *requestError) Error() string { return fmt.Sprintf("%s: %s", e.what, e.why) }

// BadRequest returns the error for an invalid part of a request, and the reason.
func BadRequest(what, format string, args ...any) error {
	return &requestError{what, fmt.Sprintf(format, args...)}
}

// methodError is a method that an address does not have.
type methodError struct{ method, allow string }

func (e *methodError) Error() string {
	return fmt.Sprintf("method %s is not for this address; there is %s", e.method, e.allow)
}

// Problem is an answer of RFC 9457, with a code for programs, what to do next,
// and the texts of a conflict.
type Problem struct {
	Type      string `json:"type" jsonschema:"required"`
	Title     string `json:"title" jsonschema:"required"`
	Status    int    `json:"status" jsonschema:"required"`
	Detail    string `json:"detail" jsonschema:"required"`
	Code      string `json:"code" jsonschema:"required"`
	Next      string `json:"next" jsonschema:"required"`
	To        string `json:"to,omitempty"` // the new name of a page that was moved
	RequestID string `json:"request_id" jsonschema:"required"`
	*conflictTexts
}

// conflictTexts are the fields that a conflict adds to a problem.
type conflictTexts struct {
	Base    *string        `json:"base" jsonschema:"nullable"`
	Current *string        `json:"current" jsonschema:"nullable"` // null: the page is deleted
	Yours   *string        `json:"yours" jsonschema:"nullable"`   // null: you asked to delete it
	Marked  string         `json:"merged_with_markers"`
	Heads   []storage.Hash `json:"heads" jsonschema:"nullable"`
	// Versions are the current versions, if the page is in conflict.
	Versions     []VersionEntry `json:"versions,omitempty"`
	VersionsLeft int            `json:"versions_left_out,omitempty"` // texts left out because they are long; Heads lists them
}

// ProblemOf returns the answer to a request that failed with err.
func ProblemOf(err error) *Problem {
	p := describe(err)
	p.Type = "about:blank"
	p.Title = http.StatusText(p.Status)
	if p.Status == http.StatusInsufficientStorage && p.Code != "quota" {
		p.Title = "Disk nearly full"
	}
	p.Detail = cmp.Or(p.Detail, withoutPackages(err.Error()))
	p.RequestID = requestID()
	return p
}

func requestID() string { return fmt.Sprintf("%012x", rand.Uint64()>>16) }

// withoutPackages removes names of packages from an error's text, but not within
// quotes.
func withoutPackages(text string) string {
	parts := strings.Split(strings.ReplaceAll(text, `\"`, "\x00"), `"`)
	for i := 0; i < len(parts); i += 2 {
		for _, name := range []string{"request: ", "wiki: ", "cluster: ", "events: ", "storage: "} {
			parts[i] = strings.ReplaceAll(parts[i], ": "+name, ": ")
			if i == 0 {
				parts[i] = strings.TrimPrefix(parts[i], name)
			}
		}
	}
	return strings.ReplaceAll(strings.Join(parts, `"`), "\x00", `\"`)
}

// describe maps an error to an answer.
func describe(err error) *Problem {
	if name, ok := errors.AsType[*page.NameError](err); ok {
		return &Problem{Status: 400, Code: "bad_name", Detail: fmt.Sprintf("the %s %q is refused: %s", name.What(), name.Name, name.Why), Next: name.Do}
	}
	if edit, ok := errors.AsType[*page.EditError](err); ok {
		if edit.TooLarge {
			return &Problem{Status: 413, Code: "too_large", Next: "divide the page into several"}
		}
		return &Problem{Status: 400, Code: "bad_" + edit.Field, Next: tryAgain}
	}
	if request, ok := errors.AsType[*requestError](err); ok {
		return &Problem{Status: 400, Code: "bad_request", Detail: withoutPackages(request.Error()), Next: tryAgain}
	}
	if method, ok := errors.AsType[*methodError](err); ok {
		return &Problem{Status: 405, Code: "bad_method", Detail: method.Error(), Next: "use one of these methods"}
	}
	if host, ok := errors.AsType[*hostError](err); ok {
		return &Problem{Status: 421, Code: "wrong_host", Detail: host.Error(), Next: "if this is a name of the wiki, start the node with --url, such as --url http://" + host.host}
	}
	if origin, ok := errors.AsType[*originError](err); ok {
		return &Problem{Status: 403, Code: "cross_origin", Detail: origin.Error(), Next: "send the request from a page of this wiki; a proxy in front must pass the Host header on, or be named by --proxy"}
	}
	if moved, ok := errors.AsType[*movedError](err); ok {
		return &Problem{Status: 404, Code: "moved", To: string(moved.to[0]), Next: "use the new name"}
	}
	if marker, ok := errors.AsType[*MarkerError](err); ok {
		return &Problem{Status: 409, Code: "conflict_marker", Detail: marker.Error(), Next: "decide what to keep there, and delete the marker"}
	}
	if conflict, ok := errors.AsType[*page.ConflictError](err); ok {
		next := "merge yours with current, then save with base set to heads"
		if conflict.OutOfSight {
			next = "keep your text, and " + api.NextOutOfSight
		} else if conflict.Current.Conflict {
			next = "merge yours with all versions, then save with base set to heads"
		} else if !conflict.Current.Live {
			next = "the page was deleted; to save your text all the same set base to heads"
		} else if conflict.Deletes {
			next = "read current; to delete the page all the same set base to heads"
		}
		return &Problem{Status: 409, Code: "conflict", conflictTexts: textsOf(conflict), Next: next}
	}
	if conflict, ok := errors.AsType[*page.FileConflictError](err); ok {
		next := "look at it; to replace it, send yours with ?base= set to heads, or choose another name"
		if conflict.Deletes {
			next = "look at it; to delete it all the same, send ?base= set to heads"
		}
		return &Problem{Status: 409, Code: "conflict", conflictTexts: &conflictTexts{Heads: conflict.Current.Heads}, Next: next}
	}
	if other, ok := errors.AsType[problematic](err); ok {
		status, code, next := other.Problem()
		return &Problem{Status: status, Code: code, Detail: other.Error(), Next: next}
	}
	for _, row := range problemTable {
		if errors.Is(err, row.err) {
			return &Problem{Status: row.status, Code: row.code, Next: row.next}
		}
	}
	return &Problem{
		Status: 500, Code: "internal", Detail: "this node failed; its log has the reason under this request id",
		Next: "try again, or use another node",
	}
}

// tryAgain is the advice for a mistake that the detail of a problem names.
const tryAgain = "correct it and try again"

// problemTable is never written.
var problemTable = []struct {
	err    error
	status int
	code   string
	next   string
}{
	{page.ErrNoPage, 404, "no_page", "PUT it to create it"},
	{errNotCopied, 503, "joining", "try again when the copy has ended, or use another node"},
	{errDeletes, 404, "deleted", "the revisions before it have a text; the page's history lists them"},
	{page.ErrNoFile, 404, "no_file", "PUT it to upload it; /-/files/ lists the files"},
	{ErrFileTooLarge, 413, "too_large", "a file may have 64 MiB"},
	{ErrFileAbsent, 503, "file_missing", "try again later, or read it from another node"},
	{page.ErrNoRevision, 404, "no_revision", "the page's history lists its revisions"},
	{ErrNoCommit, 404, "no_revision", "it may not have come yet: try again, or ask another node"},
	{ErrNoRoute, 404, "not_found", "the page Help/API lists the addresses"},
	{page.ErrUnknownBase, 409, "unknown_base", "read the page again and redo the edit on its present heads"},
	{page.ErrPageExists, 409, "page_exists", "choose another name, or edit that page"},
	{ErrReadersChange, 409, "readers_change", `if that is intended, send "confirm": true`},
	{page.ErrInConflict, 409, "in_conflict", "resolve the conflict first"},
	{page.ErrBusy, 409, "busy", "read the page again and retry"},
	{errChanged, 412, "changed", "read it again, redo the change on that version, and send its ETag"},
	{errExists, 412, "exists", "choose another name, or read it and send its ETag as If-Match"},
	{ErrNoToken, 401, "no_token", "send the edit token as Authorization: Bearer"},
	{limit.ErrGuesses, 429, "wait", "wait a minute, then give the right token"},
	{ErrNotOperator, 401, "not_operator", "send the operator key of the node's data directory as Authorization: Bearer"},
	{ErrBodyTooLarge, 413, "too_large", "a page may have 1 MiB"},
	{errNotJSON, 415, "not_json", "send Content-Type: application/json"},
	{limit.ErrMemory, 503, "busy", "try again in a moment"},
	{limit.ErrBusy, 503, "busy", "try again in a few seconds, or use another node"},
	{search.ErrTooLong, 400, "query_too_long", "search for fewer words"},
	{search.ErrRebuilding, 503, "busy", "try again in a moment, or use another node"},
	{limit.ErrShare, 429, "busy", "try again in a few seconds"},
	{errTooManyReaders, 503, "too_many_readers", "try again later, or read from another node"},
	{storage.ErrDiskFull, 507, "disk_full", "free space on the node's disk, or save on another node"},
	{storage.ErrTooLarge, 413, "too_large", "divide it into several"},
	{storage.ErrInvalid, 400, "invalid", tryAgain},
	{storage.ErrPoisoned, 503, "store_failed", "a write has failed on this node; whether this save was kept is unknown: restart the node, or use another one"},
	{storage.ErrClosed, 503, "closing", "the node is being stopped; use another one"},
	{context.DeadlineExceeded, 503, "timeout", "try again"},
	{context.Canceled, 503, "canceled", "try again"},
}

func textsOf(e *page.ConflictError) *conflictTexts {
	texts := &conflictTexts{Marked: e.Marked.Text, Heads: e.Current.Heads, Versions: VersionEntries(e.Current), VersionsLeft: e.Current.Omitted()}
	for _, c := range e.Current.LeftOut {
		texts.Versions = append(texts.Versions, VersionEntry{Heads: []storage.Hash{c.Hash}, Deleted: c.Kind == storage.KindDelete, Author: c.Author.Name, Time: c.Author.When(), LeftOut: true})
	}
	if e.Base != nil {
		texts.Base = new(string(e.Base))
	}
	if e.Current.Live {
		texts.Current = new(string(e.Current.Text))
	}
	if !e.Deletes {
		texts.Yours = new(string(e.Yours))
	}
	return texts
}

// LogProblem counts a problem, and notes a failure that is this node's own.
func (s *Server) LogProblem(r *http.Request, p *Problem, err error) {
	s.Metrics.Problem(p.Code)
	if p.Status >= 500 && p.Status != http.StatusServiceUnavailable && p.Code != "quota" {
		s.Log.Error("request failed", "request_id", p.RequestID, "method", r.Method, "path", r.URL.Path, "status", p.Status, "err", err)
		return
	}
	s.Log.Debug("request refused", "request_id", p.RequestID, "method", r.Method, "path", r.URL.Path, "status", p.Status, "err", err)
}

// failJSON answers with err as problem+json.
func (s *Server) failJSON(w http.ResponseWriter, r *http.Request, err error) {
	p := ProblemOf(err)
	if r.Method == http.MethodDelete || r.Method == http.MethodPost { // creating it would not help
		switch p.Code {
		case "no_page":
			p.Next = "check the name; /-/pages lists the pages, and /-/deleted those that can be restored"
		case "no_file":
			p.Next = "check the name; /-/files/ lists the files"
		}
	}
	p.Detail = s.Copying().Explain(p.Code, p.Detail)
	s.LogProblem(r, p, err)
	if lang, asked := i18n.Parse(r.Header.Get("Erwik-Language")); asked { // by a script, which shows the problem
		p.Detail, p.Next = lang.Explain(p.Detail), lang.Explain(p.Next)
	}
	var buffer bytes.Buffer
	encoder := json.NewEncoder(&buffer)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(p); err != nil {
		s.Log.Error("encode problem", "err", err)
	}
	SetProblemHeaders(w.Header(), p, err)
	w.Header().Set("Content-Type", "application/problem+json")
	Answer(w, r, p.Status, buffer.Bytes())
}

// retryAfter is in how many seconds a refused client should try again. It is random, so
// that not all come at once.
func retryAfter() string { return strconv.Itoa(retryMin + rand.IntN(retryMax-retryMin+1)) }

// SetProblemHeaders sets the headers that go with a status.
func SetProblemHeaders(header http.Header, p *Problem, err error) {
	header.Set("Cache-Control", "no-store")
	header.Set("X-Request-Id", p.RequestID)
	header.Del("Etag")
	if method, ok := errors.AsType[*methodError](err); ok {
		header.Set("Allow", method.allow)
	}
	switch p.Status {
	case http.StatusUnauthorized:
		header.Set("WWW-Authenticate", `Bearer realm="erwik"`)
	case http.StatusServiceUnavailable, http.StatusTooManyRequests:
		header.Set("Retry-After", retryAfter())
		if p.Code == "file_missing" {
			header.Set("Retry-After", "10")
		}
		if errors.Is(err, limit.ErrGuesses) {
			header.Set("Retry-After", "60")
		}
	}
}
