// This file runs the rows of package route on a wiki's server, whose tokens, limiters, error
// responses and page layout then apply to them.

package server

import (
	"net/http"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/limit"
)

// RouteHost implements [route.Host].
type RouteHost struct {
	*Server
	// Layout is needed only by routes that respond with a page.
	Layout func(http.ResponseWriter, *http.Request, route.Page) error
}

func (h *RouteHost) Principal(r *http.Request) authz.Principal { return h.Guard.Identify(r) }

func (*RouteHost) Var(r *http.Request, name string) string { return mux.Vars(r)[name] }

func (*RouteHost) Client(r *http.Request) string { return limit.HostName(r.RemoteAddr) }

func (*RouteHost) Proxied(r *http.Request) bool { return limit.Proxied(r) }

func (*RouteHost) WriteJSON(w http.ResponseWriter, r *http.Request, status int, value any) error {
	return AnswerJSON(w, r, status, value)
}

func (h *RouteHost) WritePage(w http.ResponseWriter, r *http.Request, page route.Page) error {
	return h.Layout(w, r, page)
}

func (h *RouteHost) WriteError(w http.ResponseWriter, r *http.Request, err error) {
	h.ShowError(w, r, err)
}

func (h *RouteHost) Admit(w http.ResponseWriter, r *http.Request) (*http.Request, bool) {
	r, ok := h.Accept(w, r)
	if ok {
		SetSecurityHeaders(w.Header())
	}
	return r, ok
}

func (h *RouteHost) StripCredentials(r *http.Request) { h.Guard.Strip(r) }

// RouteFront implements [route.Front]. Its requests bypass the router, and so the router's limit on wrong tokens.
type RouteFront struct{ *RouteHost }

func (f RouteFront) Principal(r *http.Request) authz.Principal { return f.Guard.IdentifyCall(r) }

func (f RouteFront) WriteError(w http.ResponseWriter, r *http.Request, err error) {
	r.Header.Del("Authorization") // or the page would show whether a guess was right
	f.ShowError(w, r, err)
}
