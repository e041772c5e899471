package route

import (
	"net/http"

	"github.com/erwik/erwik/internal/authz"
)

// Interceptor sees each request before routing, and reports whether it has responded.
// No permission, limiter or check applies unless it asks the [Front].
type Interceptor func(Front, http.ResponseWriter, *http.Request) bool

// Front holds the checks that the server applies before routing.
type Front interface {
	// FromClient returns r itself, or a copy with the client that a trusted proxy has named.
	FromClient(r *http.Request) *http.Request
	// Admit sets the security headers. If the host name is not the node's, it responds and returns false.
	Admit(w http.ResponseWriter, r *http.Request) (*http.Request, bool)
	// Principal returns the caller of a request that FromClient has returned.
	Principal(r *http.Request) authz.Principal
	// StripCredentials removes everything from a request by which erwik recognizes a caller.
	StripCredentials(r *http.Request)
	// CheckOrigin refuses cross-site requests with unsafe methods.
	CheckOrigin(r *http.Request) error
	// WriteError responds with an error page.
	WriteError(w http.ResponseWriter, r *http.Request, err error)
}
