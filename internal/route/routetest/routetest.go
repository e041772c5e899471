// Package routetest serves the routes of a feature in process, for its tests. Like the wiki's server, it enforces
// the permission of each row. It has no limiters, no login and no page layout, and all errors are problem+json.
package routetest

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

// Operator returns a caller with the operator key.
func Operator() authz.Principal { return authz.Credentials{Operator: true}.Principal() }

// Editor returns a user who may read and write all pages.
func Editor(name string) authz.Principal {
	p := authz.Credentials{EditToken: true}.Principal()
	p.Identity = authz.Identity{User: name, Name: name}
	return p
}

// Visitor returns a caller who may only read.
func Visitor() authz.Principal { return authz.Credentials{}.Principal() }

// Server is an [http.Handler] whose requests all come from one caller. It is safe for concurrent use.
type Server struct {
	http.Handler
	caller atomic.Pointer[authz.Principal]
}

// New mounts routes. It fails the test if one is incomplete.
func New(t testing.TB, routes []route.Route, caller authz.Principal) *Server {
	t.Helper()
	if err := route.Check(routes); err != nil {
		t.Fatal(err)
	}
	router := mux.NewRouter()
	s := &Server{Handler: router}
	s.SetCaller(caller)
	for _, row := range routes {
		router.Methods(row.Method).Path(row.Path).HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			route.WriteProblem(w, asProblem(s.serve(row, w, r)))
		})
	}
	return s
}

// SetCaller changes the caller, also of open requests.
func (s *Server) SetCaller(caller authz.Principal) { s.caller.Store(&caller) }

func (s *Server) serve(row route.Route, w http.ResponseWriter, r *http.Request) error {
	call := route.Call{W: w, R: r, Host: host{s}}
	if caller := call.Principal(); !caller.Can(row.Permission) {
		return caller.Deny("call %s", row.String())
	}
	return row.Handler.Serve(call)
}

// problem is an error that knows its response.
type problem interface {
	error
	Problem() (status int, code, next string)
}

func asProblem(err error) error {
	p, ok := errors.AsType[problem](err)
	if !ok {
		return err
	}
	status, code, next := p.Problem()
	return api.Refuse(status, code, next, "%v", err)
}

// Response is a complete response.
type Response struct {
	Status int
	Code   string // of an error
	Header http.Header
	Body   string
}

// Do makes a request. A target that does not begin with a slash lies below [route.V1].
func (s *Server) Do(method, target, body string) Response {
	if !strings.HasPrefix(target, "/") {
		target = route.V1 + target
	}
	return s.Send(httptest.NewRequest(method, target, strings.NewReader(body)))
}

// Send makes a request that needs more than [Server.Do] offers.
func (s *Server) Send(r *http.Request) Response {
	w := httptest.NewRecorder()
	s.ServeHTTP(w, r)
	response := Response{Status: w.Code, Header: w.Header(), Body: w.Body.String()}
	var failure struct{ Code string }
	if w.Code >= http.StatusBadRequest && json.Unmarshal(w.Body.Bytes(), &failure) == nil {
		response.Code = failure.Code
	}
	return response
}

// Want ends the test unless the response has a status and, if it is an error, a code.
func (r Response) Want(t testing.TB, status int, code string) {
	t.Helper()
	if r.Status != status || r.Code != code {
		t.Fatalf("got %d %.300s, want %d %s", r.Status, r.Body, status, code)
	}
}

// Decode returns the body of a response, and ends the test unless that has status 200.
func Decode[T any](t testing.TB, r Response) (value T) {
	t.Helper()
	r.Want(t, http.StatusOK, "")
	if err := json.Unmarshal([]byte(r.Body), &value); err != nil {
		t.Fatalf("%v in %.300s", err, r.Body)
	}
	return value
}

// maxJSON bounds the body of a JSON request, in bytes.
const maxJSON = 8 << 20

// host implements [route.Host].
type host struct{ server *Server }

func (h host) Principal(*http.Request) authz.Principal { return *h.server.caller.Load() }
func (host) Var(r *http.Request, name string) string   { return mux.Vars(r)[name] }
func (host) Proxied(*http.Request) bool                { return false }

func (host) Client(r *http.Request) string {
	address, _, _ := net.SplitHostPort(r.RemoteAddr)
	return address
}

func (host) ReadBody(_ http.ResponseWriter, r *http.Request, maxBytes int64) ([]byte, error) {
	body, err := io.ReadAll(io.LimitReader(r.Body, maxBytes+1))
	if int64(len(body)) > maxBytes {
		return body[:maxBytes], api.Refuse(http.StatusRequestEntityTooLarge, "too_large", "send less", "too large")
	}
	return body, err
}

func (h host) ReadJSON(w http.ResponseWriter, r *http.Request, into any) error {
	body, err := h.ReadBody(w, r, maxJSON)
	if err != nil {
		return err
	}
	in := json.NewDecoder(bytes.NewReader(body))
	in.DisallowUnknownFields()
	if err := in.Decode(into); err != nil {
		return api.BadRequest("body", "%v", err)
	}
	return nil
}

func (host) WriteJSON(w http.ResponseWriter, _ *http.Request, status int, value any) error {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	return json.NewEncoder(w).Encode(value)
}

func (host) WritePage(w http.ResponseWriter, _ *http.Request, page route.Page) error {
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	if page.Status != 0 {
		w.WriteHeader(page.Status)
	}
	_, err := io.WriteString(w, string(page.Body))
	return err
}
