package registry

import (
	"context"
	"net/http"
	"net/url"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// This file carries the caller of a service from the node's door, where the credentials are removed, to the gateway.

// Identifier reads the credentials of a request, which the proxy never sees. An invalid token of erwik is an error.
type Identifier func(*http.Request, authz.Principal) (api.Caller, error)

// identified is the result of an [Identifier] in the context of a request, under the key identifiedKey.
type (
	identifiedKey struct{}
	identified    struct {
		caller api.Caller
		err    error
	}
)

// WithCaller returns r with the results of an [Identifier], for [CallerOf].
func WithCaller(r *http.Request, caller api.Caller, err error) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), identifiedKey{}, identified{caller, err}))
}

// CallerOf returns who has sent r. guest is the deployed service whose program has, or empty. With an error, and for the
// node's own calls, the caller is anonymous.
func CallerOf(r *http.Request, guest string) (api.Caller, error) {
	if guest != "" {
		return api.Caller{Party: api.ServiceParty.Of(guest)}, nil
	}
	who, isKnown := r.Context().Value(identifiedKey{}).(identified)
	if !isKnown || who.err != nil {
		return api.Caller{Party: api.Anonymous}, who.err
	}
	return who.caller, nil
}

// NameCaller makes the headers of a call name its caller, and nobody else.
func NameCaller(h http.Header, caller api.Caller) {
	for name := range h {
		if beginsLike(name, "erwik-caller") {
			delete(h, name)
		}
	}
	h[api.CallerHeader] = []string{caller.Party.URI()}
	if caller.Name != "" {
		h[api.CallerNameHeader] = []string{url.PathEscape(caller.Name)}
	}
}
