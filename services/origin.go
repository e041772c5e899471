package services

import (
	"net/http"
	"strings"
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
		"Content-Security-Policy-Report-Only", "Strict-Transport-Security", "Alt-Svc", "NEL", "Report-To", "Reporting-Endpoints"} {
		h.Del(name)
	}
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
	return w.root + path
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
