// Package mount runs the rows of package route on a wiki's server, whose tokens, limiters, error
// responses and page layout then apply to them.
package mount

import (
	"net/http"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/server"
)

// Host implements [route.Host].
type Host struct {
	*server.Server
	// Layout is needed only by routes that respond with a page.
	Layout func(http.ResponseWriter, *http.Request, route.Page) error
}

func (h *Host) Principal(r *http.Request) route.Principal { return h.Guard.Identify(r) }

func (*Host) Var(r *http.Request, name string) string { return mux.Vars(r)[name] }

func (*Host) Client(r *http.Request) string { return limit.HostName(r.RemoteAddr) }

func (*Host) Proxied(r *http.Request) bool { return limit.Proxied(r) }

func (*Host) WriteJSON(w http.ResponseWriter, r *http.Request, status int, value any) error {
	return server.AnswerJSON(w, r, status, value)
}

func (h *Host) WritePage(w http.ResponseWriter, r *http.Request, page route.Page) error {
	return h.Layout(w, r, page)
}

func (h *Host) WriteError(w http.ResponseWriter, r *http.Request, err error) { h.ShowError(w, r, err) }

func (h *Host) Admit(w http.ResponseWriter, r *http.Request) (*http.Request, bool) {
	r, ok := h.Accept(w, r)
	if ok {
		server.SetSecurityHeaders(w.Header())
	}
	return r, ok
}

func (h *Host) StripCredentials(r *http.Request) { h.Guard.Strip(r) }

// Front implements [route.Front]. Its requests bypass the router, and so the router's limit on wrong tokens.
type Front struct{ *Host }

func (f Front) Principal(r *http.Request) route.Principal { return f.Guard.IdentifyCall(r) }

func (f Front) WriteError(w http.ResponseWriter, r *http.Request, err error) {
	r.Header.Del("Authorization") // or the page would show whether a guess was right
	f.ShowError(w, r, err)
}
