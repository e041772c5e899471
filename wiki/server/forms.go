// This file keeps a reload from sending a form again. If a form is answered with a page, the node keeps that page, and
// sends the browser to it by a redirect. [Answer] fills in a form that was refused.

package server

import (
	"bytes"
	"crypto/rand"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/internal/route"
)

const (
	resultParam    = "result" // has the ID of a result
	resultLifetime = 10 * time.Minute
	maxResultBytes = 4 << 20 // of all results together
)

// result is the page that says what a form has done.
type result struct {
	header  http.Header
	body    []byte
	expires time.Time
	isOnce  bool // it has a secret that is not shown again
	// reader is who has fetched it first. Only the sender of the form knows its ID until then, and may have been logged
	// in by that form.
	reader *resultReader
}

type resultReader struct {
	authz.Identity
	grants authz.Grants
	reads  string
}

// results is safe for concurrent use.
type results struct {
	clock func() time.Time
	mu    sync.Mutex // guards the results in byID
	byID  *lru.Cache[string, *result]
}

func newResults(clock func() time.Time) *results {
	return &results{clock: clock, byID: lru.New[string, *result](maxResultBytes, nil)}
}

// put returns the ID of a result, or "" if that is too large.
func (rs *results) put(header http.Header, body []byte) string {
	id := rand.Text()
	kept := &result{header: header.Clone(), body: body, expires: rs.clock().Add(resultLifetime), isOnce: header.Get(route.OnceHeader) != ""}
	kept.header.Del("Set-Cookie")
	kept.header.Set("Cache-Control", "no-store")
	rs.byID.Put(id, kept, len(body)+1<<10)
	if _, isKept := rs.byID.Get(id); !isKept {
		return ""
	}
	return id
}

// take returns nil unless a result is there for a caller.
func (rs *results) take(id string, by authz.Principal) *result {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	found, isKept := rs.byID.Get(id)
	if !isKept {
		return nil
	}
	isExpired := rs.clock().After(found.expires)
	if isExpired || found.isOnce {
		rs.byID.Delete(id)
	}
	reader := resultReader{by.Identity, by.Grants, by.Reads.Key()}
	if found.reader == nil {
		found.reader = &reader
	}
	if isExpired || *found.reader != reader {
		return nil
	}
	return found
}

// takesForms reports whether a route is the target of HTML forms.
func takesForms(row route.Route) bool {
	return row.Method == http.MethodPost && slices.ContainsFunc(row.Handler.Request, func(b route.Body) bool {
		return b.MediaType == "application/x-www-form-urlencoded" || b.MediaType == "multipart/form-data"
	})
}

// IsNavigation reports whether a browser will show the response as a page, and may thus send the request again.
func IsNavigation(r *http.Request) bool { return strings.Contains(r.Header.Get("Accept"), "text/html") }

// keepingResult returns an action that redirects a browser to the page with which run answers a form.
func (h *RouteHost) keepingResult(run Action) Action {
	return func(w http.ResponseWriter, r *http.Request) error {
		rec, isRecorded := w.(*recorder)
		if !isRecorded || !IsNavigation(r) {
			return run(w, r)
		}
		held := &resultWriter{ResponseWriter: rec.ResponseWriter, request: r}
		rec.ResponseWriter = held
		err := run(w, r)
		rec.ResponseWriter = held.ResponseWriter
		if held.isHolding {
			h.leadToResult(held.ResponseWriter, r, held.body.Bytes())
		}
		return err
	}
}

func (h *RouteHost) leadToResult(w http.ResponseWriter, r *http.Request, body []byte) {
	id := h.results.put(w.Header(), body)
	if id == "" {
		_, _ = w.Write(body) // a failed write means that the client has left
		return
	}
	query := r.URL.Query()
	query.Set(resultParam, id)
	w.Header().Del("Content-Encoding")
	w.Header().Del("Content-Length")
	w.Header().Set("Location", route.LocalPath(r.URL.EscapedPath())+"?"+query.Encode())
	w.WriteHeader(http.StatusSeeOther)
}

// orResult returns an action that sends the result which the address names. Once that is gone, run shows the screen
// without it.
func (h *RouteHost) orResult(run Action) Action {
	return func(w http.ResponseWriter, r *http.Request) error {
		if !strings.Contains(r.URL.RawQuery, resultParam+"=") {
			return run(w, r)
		}
		found := h.results.take(r.URL.Query().Get(resultParam), h.Principal(r))
		if found == nil {
			return run(w, r)
		}
		maps.Copy(w.Header(), found.header.Clone())
		_, _ = w.Write(found.body) // a failed write means that the client has left
		return nil
	}
}

// resultWriter holds back a page that answers a form with status 200, and passes all other responses on.
type resultWriter struct {
	http.ResponseWriter
	request   *http.Request
	isHolding bool
	body      bytes.Buffer
}

func (w *resultWriter) WriteHeader(status int) {
	w.isHolding = status == http.StatusOK && answersForm(w, w.request)
	if !w.isHolding {
		w.ResponseWriter.WriteHeader(status)
	}
}

func (w *resultWriter) Write(b []byte) (int, error) {
	if w.isHolding {
		return w.body.Write(b)
	}
	return w.ResponseWriter.Write(b)
}

// Unwrap lets http.ResponseController reach the connection.
func (w *resultWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// answersForm reports whether a response is a page, and its request a form; see [route.KeepForm].
func answersForm(w http.ResponseWriter, r *http.Request) bool {
	return r.PostForm != nil && strings.HasPrefix(w.Header().Get("Content-Type"), "text/html")
}
