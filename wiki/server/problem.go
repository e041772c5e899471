package server

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/page"
)

// errMoved returns the error for a page that has new names.
func errMoved(to []page.Name) error {
	names := api.Map(to, func(name page.Name) string { return strconv.Quote(string(name)) })
	return &api.Error{
		Status: http.StatusNotFound, Code: "moved", To: string(to[0]),
		Detail: i18n.Format("the page was moved to %s", strings.Join(names, " and ")), Next: i18n.Phrase("use the new name"),
	}
}

// VersionEntries lists the versions of a page in conflict.
func VersionEntries(v *page.View) (list []api.Version) {
	for _, v := range v.Versions {
		list = append(list, api.Version{Heads: v.Heads, Deleted: v.Deleted, Author: v.Commit.Author.Name, Time: v.Commit.Author.When(), Text: string(v.Text)})
	}
	return list
}

// MarkerError is a text that still has conflict markers.
type MarkerError struct{ Line int }

// Error names the place.
func (e *MarkerError) Error() string {
	return fmt.Sprintf("line %d is a conflict marker", e.Line)
}

// errMethod returns the error for a method that an address does not have.
func errMethod(method, allow string) error {
	return &api.Error{
		Status: http.StatusMethodNotAllowed, Code: "bad_method", Allow: allow,
		Detail: i18n.Format("method %s is not for this address; there is %s", method, allow), Next: i18n.Phrase("use one of these methods"),
	}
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
	Versions     []api.Version `json:"versions,omitempty"`
	VersionsLeft int           `json:"versions_left_out,omitempty"` // texts left out because they are long; Heads lists them
}

// ProblemOf returns the answer to a request that failed with err.
func ProblemOf(err error) *Problem { return newProblem(RouteErrorOf(err), err) }

// newProblem writes a response in English, with the texts of a conflict if its cause is one.
func newProblem(e api.Error, cause error) *Problem {
	p := &Problem{
		Type: "about:blank", Title: http.StatusText(e.Status), Status: e.Status, Code: e.Code,
		Detail: e.Detail.String(), Next: e.Next.String(), To: e.To, RequestID: requestID(),
	}
	if p.Status == http.StatusInsufficientStorage && p.Code != "quota" {
		p.Title = "Disk nearly full"
	}
	if conflict, ok := errors.AsType[*page.ConflictError](cause); ok {
		p.conflictTexts = textsOf(conflict)
	} else if conflict, ok := errors.AsType[*page.FileConflictError](cause); ok {
		p.conflictTexts = &conflictTexts{Heads: conflict.Current.Heads}
	}
	return p
}

func requestID() string { return fmt.Sprintf("%012x", rand.Uint64()>>16) }

func textsOf(e *page.ConflictError) *conflictTexts {
	texts := &conflictTexts{Marked: e.Marked.Text, Heads: e.Current.Heads, Versions: VersionEntries(e.Current), VersionsLeft: e.Current.Omitted()}
	for _, c := range e.Current.LeftOut {
		texts.Versions = append(texts.Versions, api.Version{Heads: []storage.Hash{c.Hash}, Deleted: c.Kind == storage.KindDelete, Author: c.Author.Name, Time: c.Author.When(), LeftOut: true})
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
func (s *Shared) LogProblem(r *http.Request, p *Problem, err error) {
	s.Metrics.Problem(p.Code)
	if p.Status >= 500 && p.Status != http.StatusServiceUnavailable && p.Code != "quota" {
		s.Log.Error("request failed", "request_id", p.RequestID, "method", r.Method, "path", r.URL.Path, "status", p.Status, "err", err)
		return
	}
	s.Log.Debug("request refused", "request_id", p.RequestID, "method", r.Method, "path", r.URL.Path, "status", p.Status, "err", err)
}

// nameBackups adds the scheduled backups on the same disk to a refusal for want of room. Few would think of them.
func (s *Shared) nameBackups(err error) error {
	refusal := RouteErrorOf(err)
	if refusal.Code != "disk_full" || s.features.BackupsOnDisk == nil {
		return err
	}
	count, bytes := s.features.BackupsOnDisk()
	if count == 0 {
		return err
	}
	refusal.Next = i18n.Format("scheduled backups (%d) take %s of that disk; ask the operator to move the older ones away, or to lower --backup-keep",
		count, words.Size(uint64(bytes)))
	return &refusal
}

// failJSON answers with err as problem+json.
func (s *Shared) failJSON(w http.ResponseWriter, r *http.Request, err error) {
	e := RouteErrorOf(err)
	if r.Method == http.MethodDelete || r.Method == http.MethodPost { // creating it would not help
		switch e.Code {
		case "no_page":
			e.Next = i18n.Phrase("check the name; /-/pages lists the pages, and /-/deleted those that can be restored")
		case "no_file":
			e.Next = i18n.Phrase("check the name; /-/files/ lists the files")
		}
	}
	p := newProblem(e, err)
	if lang, asked := i18n.Parse(r.Header.Get("Erwik-Language")); asked { // by a script, which shows the problem
		p.Detail, p.Next = lang.Translate(e.Detail), lang.Translate(e.Next)
	}
	p.Detail = s.NodeInfo.Copying().Explain(p.Code, p.Detail)
	s.LogProblem(r, p, err)
	var buffer bytes.Buffer
	encoder := json.NewEncoder(&buffer)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(p); err != nil {
		s.Log.Error("encode problem", "err", err)
	}
	SetProblemHeaders(w.Header(), p, err)
	if p.Status == http.StatusUnauthorized && route.IsDrive(r.URL.Path) {
		w.Header().Set("WWW-Authenticate", `Basic realm="erwik: your login, and a token as the password", charset="UTF-8"`)
	}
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
	if e, ok := errors.AsType[*api.Error](err); ok && e.Allow != "" {
		header.Set("Allow", e.Allow)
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
