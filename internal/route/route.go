// Package route describes the HTTP routes of a feature as rows of a table. The server that mounts a row
// enforces its permission before the handler runs, and publishes its types in the OpenAPI document.
package route

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/authz"
)

// V1 begins the paths of the JSON API. Errors below it are problem+json; elsewhere they are pages.
const V1 = "/-/api/v1/"

// Route is one method of a path.
type Route struct {
	Method     string // GET also serves HEAD
	Path       string // with variables as {name} or {name:regexp}
	Summary    string // one sentence; without it, OpenAPI omits the route
	Permission authz.Permission
	Limit      Limit
	Query      []Param
	Handler    Handler
	// Challenge, if not nil, serves a principal without the permission in place of status 401.
	// It asks for credentials, or verifies those in a form.
	Challenge Func
	// OnRefusal, if not nil, learns why a principal without the permission is refused. It must not respond.
	OnRefusal func(Call, error)
}

// Limit selects the concurrency limiter of a GET route.
type Limit int

// The limiters.
const (
	View      Limit = iota // single items
	Costly                 // lists and comparisons
	Status                 // the state of the node, which must stay readable under load
	Unlimited              // streams and long polls
)

// Param is an optional query parameter.
type Param struct {
	Name, Description string
	Type              string // of JSON Schema
}

// String declares a query parameter.
func String(name, description string) Param { return Param{name, description, "string"} }

// Int declares a query parameter that is an integer.
func Int(name, description string) Param { return Param{name, description, "integer"} }

// String returns the method and path, which identify the route.
func (r Route) String() string { return r.Method + " " + r.Path }

// Check returns an error for the first route that is incomplete or declared twice.
func Check(routes []Route) error {
	methods := []string{
		http.MethodGet, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete,
		http.MethodOptions, MethodPropfind, "PROPPATCH", "MKCOL", "COPY", "MOVE", "LOCK", "UNLOCK",
	}
	seen := make(map[string]bool)
	for _, r := range routes {
		switch {
		case !r.Permission.IsValid():
			return fmt.Errorf("route %s: no valid permission is declared", r)
		case !slices.Contains(methods, r.Method) || !strings.HasPrefix(r.Path, "/"):
			return fmt.Errorf("route %s: want one of %v, and an absolute path", r, methods)
		case r.Handler.Serve == nil:
			return fmt.Errorf("route %s: no handler", r)
		case seen[r.String()]:
			return fmt.Errorf("route %s: declared twice", r)
		}
		seen[r.String()] = true
	}
	return nil
}
