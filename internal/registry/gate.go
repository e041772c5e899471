package registry

import (
	"context"
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

// Gate stands before the apps: the deployed services that are behind the wiki's login.
type Gate interface {
	// Guard serves a call of an app, either by a response of its own or by pass. It reports false, and does nothing, for
	// any other service.
	Guard(front route.Front, w http.ResponseWriter, r *http.Request, to Target, pass Pass) (isApp bool)
}

// Target is what a request calls.
type Target struct {
	Service string
	// Path is the part below /-/call/{service}, or empty for a service's own host name.
	Path string
}

// Pass sends a request on to an app. It may change the request, whose context ends when user loses access.
type Pass func(w http.ResponseWriter, r *http.Request, user *AppUser)

// AppUser is somebody whom a [Gate] has admitted to an app.
type AppUser struct {
	authz.Principal
	Email  string   // empty unless an admin or single sign-on vouches for it
	Groups []string // sorted names
}

type appUserKey struct{}

// WithAppUser returns a context that admits the user's request to an app.
func WithAppUser(ctx context.Context, user *AppUser) context.Context {
	return context.WithValue(ctx, appUserKey{}, user)
}

// AppUserOf returns the user who was admitted with r, or nil.
func AppUserOf(r *http.Request) *AppUser {
	user, _ := r.Context().Value(appUserKey{}).(*AppUser)
	return user
}

// NameUser gives a call to an app the headers that Authelia and oauth2-proxy set, after it has removed all by which a
// caller could pass for a user. user is nil for the node's own calls.
func NameUser(h http.Header, user *AppUser) {
	for name := range h {
		if namesUser(name) {
			delete(h, name)
		}
	}
	if user == nil {
		return
	}
	login := []string{user.Name}
	h["Remote-User"], h["X-Forwarded-User"], h["X-Forwarded-Preferred-Username"] = login, login, login
	h["Remote-Name"] = login
	if user.DisplayName != "" {
		h["Remote-Name"] = []string{user.DisplayName}
	}
	if user.Email != "" {
		email := []string{user.Email}
		h["Remote-Email"], h["X-Forwarded-Email"] = email, email
	}
	if len(user.Groups) > 0 {
		groups := []string{strings.Join(user.Groups, ",")}
		h["Remote-Groups"], h["X-Forwarded-Groups"] = groups, groups
	}
}

// userHeaders begin the names of the headers that apps read behind the usual authenticating proxies. They include those
// that the gateway never sets, so that an app which expects another proxy admits nobody instead of anybody.
var userHeaders = []string{
	"remote-", "x-remote-", "x-auth-request-", "x-auth-user", "x-auth-email", "x-authenticated-", "x-authentik-", "x-webauth-",
	"x-forwarded-user", "x-forwarded-preferred-username", "x-forwarded-email", "x-forwarded-groups", "x-forwarded-access-token",
	"cf-access-", "tailscale-user-",
}

func namesUser(header string) bool {
	for _, prefix := range userHeaders {
		if beginsLike(header, prefix) {
			return true
		}
	}
	return false
}

// beginsLike reports whether the name of a header begins with prefix, which is in lower case. It allows any character in
// place of a dash: CGI and its heirs give several of them one name.
func beginsLike(header, prefix string) bool {
	if len(header) < len(prefix) {
		return false
	}
	for i := range len(prefix) {
		const lowerCase = 'a' - 'A'
		if prefix[i] != '-' && header[i]|lowerCase != prefix[i] {
			return false
		}
	}
	return true
}
