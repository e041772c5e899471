package route

import (
	"context"
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// Host is the server on which routes are mounted. Bodies that it reads count towards its memory limits.
type Host interface {
	Principal(r *http.Request) authz.Principal
	Var(r *http.Request, name string) string
	// Client returns the IP address of the client.
	Client(r *http.Request) string
	// Proxied reports whether the request has the headers of a proxy.
	Proxied(r *http.Request) bool
	ReadBody(w http.ResponseWriter, r *http.Request, maxBytes int64) ([]byte, error)
	ReadJSON(w http.ResponseWriter, r *http.Request, into any) error
	WriteJSON(w http.ResponseWriter, r *http.Request, status int, value any) error
	WritePage(w http.ResponseWriter, r *http.Request, page Page) error
}

// Call is a request that is being served.
type Call struct {
	W    http.ResponseWriter
	R    *http.Request
	Host Host

	principal  authz.Principal
	identified bool
	onSuccess  func(Call) // see [Handler.OnSuccess]
}

// As returns the call with a principal that is known already.
func (c Call) As(p authz.Principal) Call {
	c.principal, c.identified = p, true
	return c
}

// Context ends when the client leaves.
func (c Call) Context() context.Context { return c.R.Context() }

// Principal returns the caller.
func (c Call) Principal() authz.Principal {
	if c.identified {
		return c.principal
	}
	return c.Host.Principal(c.R)
}

// Language returns the language of pages for the caller.
func (c Call) Language() i18n.Language { return i18n.Of(c.R, c.Principal().Language) }

// Client returns the IP address of the caller.
func (c Call) Client() string { return c.Host.Client(c.R) }

// Var returns a variable of the path.
func (c Call) Var(name string) string { return c.Host.Var(c.R, name) }

// Query returns a query parameter, or "".
func (c Call) Query(name string) string { return c.R.URL.Query().Get(name) }

// IsSet reports whether the value of a query parameter switches it on.
func IsSet(value string) bool {
	return value != "" && value != "0" && !strings.EqualFold(value, "false")
}

// Body reads the request body, and refuses a longer one with status 413.
func (c Call) Body(maxBytes int64) ([]byte, error) { return c.Host.ReadBody(c.W, c.R, maxBytes) }

// BodyOr is Body with an error of the caller's choice for a longer one.
func (c Call) BodyOr(maxBytes int64, tooLarge error) ([]byte, error) {
	if c.R.ContentLength > maxBytes {
		return nil, tooLarge
	}
	body, err := c.Body(maxBytes + 1) // with its own refusal, a host returns what it has read
	if int64(len(body)) > maxBytes {
		return nil, tooLarge
	}
	return body, err
}

// Secure reports whether the client uses HTTPS, to the node or to a trusted proxy.
func (c Call) Secure() bool { return c.R.TLS != nil || c.R.URL.Scheme == "https" }

// Origin returns the scheme and host by which the client has reached the node.
func (c Call) Origin() string {
	if c.Secure() {
		return "https://" + c.R.Host
	}
	return "http://" + c.R.Host
}

// Redirect responds by sending a browser to a path of this wiki. Any other address becomes the start page.
func (c Call) Redirect(path string) { http.Redirect(c.W, c.R, LocalPath(path), http.StatusSeeOther) }

// LocalPath returns a path of this wiki as it is, and the start page for any other address.
func LocalPath(path string) string {
	if !strings.HasPrefix(path, "/") || strings.HasPrefix(path, "//") || strings.ContainsAny(path, "\\\r\n\t") {
		return "/"
	}
	return path
}

// NoStore keeps the response out of caches.
func (c Call) NoStore() { c.W.Header().Set("Cache-Control", "no-store") }

// Warn adds warnings to a response that has no field for them; see [api.WarningHeader].
func (c Call) Warn(warnings ...string) {
	for _, warning := range warnings {
		api.AddWarning(c.W.Header(), warning)
	}
}

func (c Call) succeed() {
	if c.onSuccess != nil {
		c.onSuccess(c)
	}
}
