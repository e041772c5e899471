package registry

import (
	"cmp"
	"fmt"
	"mime"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/grpcwire"
	"github.com/erwik/erwik/internal/route"
)

const callPath = "/-/call/"

// Proxy forwards requests to the instances of services.
type Proxy interface {
	// Named returns the service that a host name means.
	Named(host string) (service string, ok bool)
	// Call forwards a request. path is the part below /-/call/{service}, or empty for a service's own host name.
	// A caller that is not inside reaches only external services.
	Call(w http.ResponseWriter, r *http.Request, service, path string, isInside bool)
	// CallLater serves a request with [api.ReplyToHeader], by making the call after it has responded.
	CallLater(w http.ResponseWriter, r *http.Request, caller authz.Principal, call http.HandlerFunc) error
}

// Gateway intercepts requests below /-/call/, and all for hosts below .service.erwik.
func Gateway(proxy Proxy, identify Identifier, gate Gate) route.Interceptor {
	return gateway{proxy, identify, gate}.intercept
}

type gateway struct {
	Proxy
	identify Identifier
	gate     Gate
}

// admit forwards a call, unless the gate of an app keeps it back. Of other services, only a caller that is at least
// [authz.Inside], and may discover services, reaches those that are not external.
func (g gateway) admit(front route.Front, w http.ResponseWriter, r *http.Request, to Target, isOtherSite bool) {
	isApp := g.gate.Guard(front, w, r, to, func(w http.ResponseWriter, r *http.Request, user *AppUser) {
		g.forward(front, w, r, user.Principal, to, true)
	})
	if isApp {
		return
	}
	caller := front.Principal(r)
	isInside := !isOtherSite && caller.Locality >= authz.Inside && caller.Can(authz.Discover)
	g.forward(front, w, r, caller, to, isInside)
}

// forward calls a service without erwik's credentials.
func (g gateway) forward(front route.Front, w http.ResponseWriter, r *http.Request, caller authz.Principal, to Target, isInside bool) {
	who, badToken := g.identify(r, caller)
	front.StripCredentials(r)
	call := func(w http.ResponseWriter, r *http.Request) {
		g.Call(w, WithCaller(r, who, badToken), to.Service, to.Path, isInside)
	}
	if r.Header[api.ReplyToHeader] == nil {
		call(w, r)
		return
	}
	err := front.CheckOrigin(r)
	if err == nil {
		user := AppUserOf(r)
		err = g.CallLater(w, r, caller, func(w http.ResponseWriter, later *http.Request) {
			call(w, later.WithContext(WithAppUser(later.Context(), user)))
		})
	}
	route.WriteProblem(w, err)
}

// intercept takes all gRPC calls outside the node's own routes, because their clients could not read a page of the wiki.
func (g gateway) intercept(front route.Front, w http.ResponseWriter, r *http.Request) bool {
	isOwnRoute := strings.HasPrefix(r.URL.Path, "/-/") && !strings.HasPrefix(r.URL.Path, callPath)
	if r.Method != http.MethodPost || isOwnRoute || !grpcwire.IsCall(r) {
		return g.serve(front, w, r)
	}
	grpcwire.Refusals(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !g.serve(front, w, r) {
			http.Error(w, fmt.Sprintf("%.100q names no service; set the call's authority to NAME.service.erwik", r.Host), http.StatusNotFound)
		}
	})).ServeHTTP(w, r)
	return true
}

// serve responds to a request for a service, and reports false for any other.
func (g gateway) serve(front route.Front, w http.ResponseWriter, r *http.Request) bool {
	r = front.FromClient(r)
	if service, ok := g.Named(r.Host); ok {
		g.admit(front, w, r, Target{Service: service}, false)
		return true
	}
	rest, ok := strings.CutPrefix(r.URL.EscapedPath(), callPath)
	if !ok {
		return false
	}
	if r, ok = front.Admit(w, r); !ok {
		return true
	}
	service, path, below := strings.Cut(rest, "/")
	err := front.CheckOrigin(r)
	isOtherSite := err != nil
	if isOtherSite && !preflighted(r) {
		if r.Header.Get("Origin") == "null" { // a page of the service
			_, port, _ := net.SplitHostPort(r.Host)
			http.Error(w, fmt.Sprintf("The forms of this service work only at http://%s.service.erwik:%s/", service, cmp.Or(port, "80")), http.StatusForbidden)
			return true
		}
		front.WriteError(w, r, err)
		return true
	}
	if !below { // links of the page would lead elsewhere
		http.Redirect(w, r, (&url.URL{Path: callPath + service + "/", RawQuery: r.URL.RawQuery}).String(), http.StatusPermanentRedirect)
		return true
	}
	if isOtherSite { // it is an anonymous outside caller
		front.StripCredentials(r)
	}
	g.admit(front, w, r, Target{Service: service, Path: "/" + path}, isOtherSite)
	return true
}

// preflighted reports whether a browser sends a cross-site request only after the service has allowed it by CORS.
func preflighted(r *http.Request) bool {
	mediaType, _, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	return err == nil && mediaType == "application/json" && r.Header.Get("Origin") != "null"
}

// Guest is the transport to an instance that a node runs itself. It must bound the wait for a response.
type Guest interface {
	http.RoundTripper
	// IsFull reports whether the instance has no room for a further call. Far instances then take it.
	IsFull() bool
}
