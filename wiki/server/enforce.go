package server

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/limit"
)

// enforce returns the action of a row, which runs its handler only for principals with its permission.
func (h *RouteHost) enforce(row route.Route) Action {
	tagged := row.Method == http.MethodGet && !strings.HasPrefix(row.Path, "/-/static/") && !strings.HasPrefix(row.Path, FilesPath+"{") // not in shared caches
	serve := func(w http.ResponseWriter, r *http.Request, p authz.Principal) error {
		call := route.Call{W: w, R: r, Host: h}.As(p)
		if p.Accounts && row.Permission != authz.Public {
			w.Header()["Vary"] = []string{"Cookie, Authorization"}
		}
		if tagged {
			w.Header()["Erwik-Reader"] = h.readerTag(p)
		}
		switch expected := r.Header["Erwik-Expect-User"]; {
		case expected != nil && expected[0] != p.User: // an edit that was made offline
			return p.Deny("save the edit of another user")
		case row.Permission == authz.ReadSome && withholds(p, r):
			return p.Refusal
		case p.Can(row.Permission) && row.Limit == route.Unlimited && row.Permission != authz.Public:
			return h.serveStream(row, call)
		case p.Can(row.Permission):
			return row.Handler.Serve(call)
		case row.Challenge != nil:
			return row.Challenge(call)
		case p.IsShutOut && h.features.LoginPage != nil && WantsPage(r):
			return h.features.LoginPage(call) // it explains the ways in
		}
		refusal := RefusePermission(p, row.Permission)
		if row.OnRefusal != nil {
			row.OnRefusal(call, refusal)
		}
		return refusal
	}
	if route.Reads(row.Method) && row.Permission == authz.ReadSome && row.Limit != route.Unlimited {
		return h.repeatIfRightsChange(serve)
	}
	return func(w http.ResponseWriter, r *http.Request) error { return serve(w, r, h.Principal(r)) }
}

// WantsPage reports whether a browser is opening an address.
func WantsPage(r *http.Request) bool {
	return r.Method == http.MethodGet && strings.Contains(r.Header.Get("Accept"), "text/html") && !IsForPrograms(r.URL.Path)
}

// withholds reports whether a caller that has only a visitor's rights for now would get a wrong answer:
// that a closed page is missing, or a list without such pages.
func withholds(p authz.Principal, r *http.Request) bool {
	if p.Refusal == nil || !p.Can(authz.ReadSome) || p.Can(authz.ReadAll) {
		return false
	}
	vars := mux.Vars(r)
	name, isPage := vars["page"]
	switch {
	case !isPage:
		name = vars["path"]
	case name == "":
		name = "Home"
	}
	bare := strings.TrimSuffix(strings.TrimSuffix(name, ".md"), ".json")
	return name == "" || !p.CanRead(name) || !p.CanRead(bare)
}

// RefusePermission returns the error for a principal that lacks a permission.
func RefusePermission(p authz.Principal, lacks authz.Permission) error {
	if lacks == authz.Share { // without a personal folder, it takes an admin
		lacks = authz.Admin
	}
	switch {
	case lacks == authz.Operate, lacks == authz.Admin && !p.Accounts:
		return ErrNotOperator
	case lacks == authz.Account:
		return p.Deny("use this")
	case (lacks == authz.Read || lacks == authz.Discover) && p.IsExternal:
		return p.Deny("see the nodes and services")
	case !p.Accounts && p.Refusal == nil:
		return ErrNoToken
	}
	action := map[authz.Permission]string{
		authz.ReadSome: "read this wiki", authz.Read: "read this wiki", authz.Discover: "read this wiki", authz.ReadAll: "read all pages",
		authz.EditSome: "edit pages", authz.Edit: "use buckets, messages or the registry, which are for editors who may read /",
		authz.Monitor: "monitor this node", authz.Admin: "administer this wiki",
	}[lacks]
	return p.Deny("%s", i18n.Phrase(action))
}

// expiryCheck is how often a stream checks whether its login or token has expired.
const expiryCheck = 10 * time.Second

// serveStream ends the context of a long request when its caller loses the login or the permission.
func (h *RouteHost) serveStream(row route.Route, call route.Call) error {
	ctx, cancel := context.WithCancel(call.Context())
	var watching sync.WaitGroup
	defer watching.Wait()
	defer cancel()
	r, user := call.R, call.Principal().User
	watching.Go(func() {
		defer cancel()
		for tick := time.Tick(expiryCheck); ctx.Err() == nil; {
			changed := h.RightsChanged()
			if p := h.Principal(r); p.User != user || !p.Can(row.Permission) {
				return
			}
			select {
			case <-changed:
			case <-tick:
			case <-ctx.Done():
			}
		}
	})
	call.R = r.Clone(ctx)
	return row.Handler.Serve(call)
}

// repeatIfRightsChange discards a response during whose making the reader's scope has changed, and makes it
// again. Otherwise a page that arrives together with its rule could be shown under the old rules.
func (h *RouteHost) repeatIfRightsChange(serve func(http.ResponseWriter, *http.Request, authz.Principal) error) Action {
	return func(w http.ResponseWriter, r *http.Request) error {
		for range maxRepeats {
			changed, p := h.RightsChanged(), h.Principal(r)
			guarded := &guardedWriter{ResponseWriter: w, host: h, request: r, scope: p.Reads, changed: changed}
			if err := serve(guarded, r, p); !guarded.discards() {
				return err
			}
			clear(w.Header())
			SetSecurityHeaders(w.Header())
		}
		return limit.ErrBusy
	}
}

const maxRepeats = 5

var errDiscarded = errors.New("rights have changed")

// guardedWriter passes a response on unless the reader's scope has changed before it begins.
type guardedWriter struct {
	http.ResponseWriter
	host      *RouteHost
	request   *http.Request
	scope     *authz.Scope
	changed   <-chan struct{} // nil once the response has begun
	discarded bool
}

func (w *guardedWriter) discards() bool {
	select {
	case <-w.changed:
		w.discarded = w.host.Principal(w.request).Reads.Key() != w.scope.Key()
	default:
	}
	w.changed = nil
	return w.discarded
}

func (w *guardedWriter) WriteHeader(status int) {
	if !w.discards() {
		w.ResponseWriter.WriteHeader(status)
	}
}

func (w *guardedWriter) Write(b []byte) (int, error) {
	if w.discards() {
		return 0, errDiscarded
	}
	return w.ResponseWriter.Write(b)
}

// ReadFrom lets the kernel copy files to the connection.
func (w *guardedWriter) ReadFrom(from io.Reader) (int64, error) {
	if w.discards() {
		return 0, errDiscarded
	}
	return io.Copy(w.ResponseWriter, from)
}

func (w *guardedWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// readerTag also changes with each erasure, so that browsers drop their offline copies.
func (h *RouteHost) readerTag(p authz.Principal) []string {
	tag := h.Guard.ReaderTag(p)
	if erasures := h.Pages.Erasures().Now(); !erasures.IsEmpty() {
		return []string{tag[0] + erasures.Tag}
	}
	return tag
}
