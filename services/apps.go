package services

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/registry"
)

// This file has the gateway's part in keeping apps behind the wiki's login. A [registry.Gate] decides who gets in.

var errNotAdmitted = &Refusal{Status: http.StatusServiceUnavailable, Text: "the service has just been put behind the wiki's login; try again"}

// prepareAppCall tells an app who calls. It refuses a call that has passed no gate, unless the node has made it.
func prepareAppCall(r *http.Request, to call) error {
	user := registry.AppUserOf(r)
	if user == nil && !to.byNode {
		return errNotAdmitted
	}
	registry.NameUser(r.Header, user)
	r.Header[admittedHeader] = []string{"1"}
	return nil
}

// checkAdmitted keeps an app from the calls of a node that does not know yet that it is one.
func (s *Services) checkAdmitted(r *http.Request, service string) error {
	isAdmitted := r.Header[admittedHeader] != nil
	delete(r.Header, admittedHeader)
	if reservation, _ := s.reservation(service); reservation.IsApp && !isAdmitted {
		return fmt.Errorf("%w: %s", errNoInstance, errNotAdmitted)
	}
	return nil
}

// protectAppResponse keeps a response from shared caches, and from the pages of other origins. Without HTTPS, their
// requests for a picture, a script or a frame look like the app's own.
func protectAppResponse(h http.Header) {
	h["Cross-Origin-Resource-Policy"] = []string{"same-origin"}
	if !slices.ContainsFunc(h["Cache-Control"], func(value string) bool { return strings.Contains(value, "private") }) {
		h["Cache-Control"] = append(h["Cache-Control"], "private")
	}
	if mediaType := h.Get("Content-Type"); strings.HasPrefix(mediaType, "text/plain") || strings.HasPrefix(mediaType, "application/json") {
		return // nothing in it can be clicked
	}
	h["Content-Security-Policy"] = append(h["Content-Security-Policy"], "frame-ancestors 'self'")
	if h.Get("Referrer-Policy") == "no-referrer" { // its forms would send "Origin: null", as those of other sites can
		h.Set("Referrer-Policy", "same-origin")
	}
}
