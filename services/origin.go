package services

import (
	"cmp"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/authz"
)

// guardedWriter keeps an answer from acting for the wiki, whose origin it shares.
type guardedWriter struct {
	http.ResponseWriter
	root string // the address of the service, without the host
	host string
	done bool
}

// WriteHeader implements http.ResponseWriter.
func (w *guardedWriter) WriteHeader(code int) {
	if !w.done {
		w.done = code >= 200
		h := w.Header()
		dropOriginHeaders(h)
		if to := h.Get("Location"); to != "" {
			h.Set("Location", w.below(to))
		}
		h.Set("Content-Security-Policy", "sandbox allow-scripts allow-forms allow-downloads allow-modals allow-popups")
		h.Set("X-Content-Type-Options", "nosniff")
	}
	w.ResponseWriter.WriteHeader(code)
}

// dropOriginHeaders removes the headers that change how a browser treats the whole origin.
func dropOriginHeaders(h http.Header) {
	for _, name := range []string{"Set-Cookie", "Clear-Site-Data", "Service-Worker-Allowed", "Access-Control-Allow-Credentials",
		"Content-Security-Policy-Report-Only", "Strict-Transport-Security", "Alt-Svc", "Nel", "Report-To", "Reporting-Endpoints"} {
		delete(h, name) // net/http has made the keys canonical
	}
}

// dropWikiCookies keeps a service under a sibling name of the wiki from logging its visitors in or out there.
func dropWikiCookies(h http.Header) {
	if cookies := h["Set-Cookie"]; cookies != nil {
		h["Set-Cookie"] = slices.DeleteFunc(cookies, func(c string) bool { return authz.IsOwnCookie(strings.TrimLeft(c, " \t=")) })
	}
	if asked := h["Clear-Site-Data"]; asked != nil {
		h["Clear-Site-Data"] = ownSiteData(strings.Join(asked, ","))
	}
}

// ownSiteData returns the directives of a Clear-Site-Data header that concern only the sender's origin. Browsers
// clear cookies for all its sibling names, too.
func ownSiteData(asked string) []string {
	own := []string{`"cache"`, `"storage"`, `"executionContexts"`, `"clientHints"`, `"prefetchCache"`, `"prerenderCache"`}
	if strings.Contains(asked, `"*"`) {
		return own
	}
	return slices.DeleteFunc(own, func(directive string) bool { return !strings.Contains(asked, directive) })
}

// below moves an address of the service below its root.
func (w *guardedWriter) below(location string) string {
	path := location
	for _, scheme := range []string{"http://", "https://"} {
		path = strings.TrimPrefix(path, scheme+w.host)
	}
	if !strings.HasPrefix(path, "/") || strings.HasPrefix(path, "//") {
		return location
	}
	if rest, ok := strings.CutPrefix(path, w.root); ok && (rest == "" || strings.ContainsAny(rest[:1], "/?#")) {
		return path // the service obeys X-Forwarded-Prefix
	}
	return w.root + path
}

// hideInstance turns a redirect to the instance's own address, which the caller may be unable to reach, into a path.
func hideInstance(h http.Header, st *Status) {
	if len(h["Location"]) == 0 {
		return
	}
	to, err := url.Parse(h.Get("Location"))
	if err != nil || to.Host == "" || to.Scheme != "http" && to.Scheme != "" {
		return
	}
	_, port, _ := net.SplitHostPort(st.Address)
	address := net.JoinHostPort(to.Hostname(), port)
	ip, _ := netip.ParseAddr(to.Hostname())
	local := ip.IsLoopback() || ip.IsUnspecified() || strings.EqualFold(to.Hostname(), "localhost")
	if cmp.Or(to.Port(), "80") != port || !local && address != st.Address && address != st.outside {
		return
	}
	to.Scheme, to.Host, to.User, to.Path = "", "", nil, cmp.Or(to.Path, "/")
	path := to.String()
	if strings.HasPrefix(path, "//") { // it would name a host
		path = "/." + path
	}
	h.Set("Location", path)
}

// Write implements http.ResponseWriter.
func (w *guardedWriter) Write(b []byte) (int, error) {
	if !w.done {
		w.WriteHeader(http.StatusOK)
	}
	return w.ResponseWriter.Write(b)
}

// Unwrap lets http.ResponseController reach the connection.
func (w *guardedWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
