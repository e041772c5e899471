package services

import (
	"maps"
	"net/http"
	"net/url"
	"strings"
)

// Browsers send preflights without credentials, and follow redirects by themselves. Neither may cost anything, and
// neither may give away what the service sells.

func isPreflight(r *http.Request) bool {
	return r.Method == http.MethodOptions && r.ContentLength == 0 &&
		r.Header.Get("Origin") != "" && r.Header.Get("Access-Control-Request-Method") != ""
}

func withoutQuery(r *http.Request) *http.Request {
	bare := r.Clone(r.Context())
	bare.URL.RawQuery = ""
	return bare
}

// keepPreflight leaves of a response only what a browser reads of a preflight.
func keepPreflight(response *http.Response) {
	response.Body.Close()
	response.Body, response.ContentLength, response.Trailer = http.NoBody, 0, nil
	maps.DeleteFunc(response.Header, func(name string, _ []string) bool {
		return !strings.HasPrefix(name, "Access-Control-") && name != "Vary"
	})
}

// repeatsCall reports whether a response only sends the same request to another path of the service. After a POST,
// 302 and 303 mean that the work is done.
func repeatsCall(r *http.Request, response *http.Response) bool {
	location, err := url.Parse(response.Header.Get("Location"))
	if err != nil || location.String() == "" || location.Host != "" && location.Host != r.Host || location.Opaque != "" {
		return false
	}
	switch response.StatusCode {
	case http.StatusTemporaryRedirect, http.StatusPermanentRedirect:
		return true
	case http.StatusMovedPermanently, http.StatusFound, http.StatusSeeOther:
		return r.Method == http.MethodGet || r.Method == http.MethodHead
	}
	return false
}
