package apps

import (
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// This file reads what a browser says about a request.

// opensPage reports whether a browser is opening an address, and so can follow a redirect to another site.
func opensPage(r *http.Request) bool {
	mode := r.Header.Get("Sec-Fetch-Mode")
	return r.Method == http.MethodGet && (mode == "navigate" || mode == "" && strings.Contains(r.Header.Get("Accept"), "text/html"))
}

// isOwnRequest reports whether a request may use the credentials that a browser adds by itself. SameSite does not see to
// that: the wiki and its apps are often sibling names, and so one site. Unlike [http.CrossOriginProtection], this
// also refuses to be read by a script, framed, or reached by a WebSocket.
func isOwnRequest(r *http.Request) bool {
	switch r.Header.Get("Sec-Fetch-Site") {
	case "same-origin", "none":
		return true
	case "": // without HTTPS, for a WebSocket, or from a program
		origin := r.Header.Get("Origin")
		_, host, _ := strings.Cut(origin, "://")
		return origin == "" || strings.EqualFold(host, r.Host)
	}
	return opensPage(r) && r.Header.Get("Sec-Fetch-Dest") == "document"
}

// originOf returns the scheme and host by which the client has reached the node.
func originOf(r *http.Request) *url.URL {
	if r.TLS != nil || r.URL.Scheme == "https" {
		return &url.URL{Scheme: "https", Host: r.Host}
	}
	return &url.URL{Scheme: "http", Host: r.Host}
}

// redirect sends a browser to an address that is only right for this request.
func redirect(w http.ResponseWriter, to string) {
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Location", to)
	w.WriteHeader(http.StatusSeeOther)
}

// refuse responds in plain text, since the wiki's pages do not work at the name of an app.
func refuse(w http.ResponseWriter, r *http.Request, err error) {
	refusal, isKnown := errors.AsType[*api.Error](err)
	if !isKnown {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	if refusal.Status == http.StatusUnauthorized {
		w.Header().Add("WWW-Authenticate", `Bearer realm="erwik"`)
		if !strings.HasPrefix(r.UserAgent(), "Mozilla/") { // git waits for this; a browser would ask for a password
			w.Header().Add("WWW-Authenticate", `Basic realm="erwik"`)
		}
	}
	w.Header().Set("Cache-Control", "no-store")
	lang := i18n.Of(r, "")
	http.Error(w, lang.Translate(refusal.Detail)+"\n"+lang.Translate(refusal.Next), refusal.Status)
}
