// Package apps keeps deployed services behind the wiki's login.
//
// A browser has a session at the app's own host name, which the wiki hands over (see logins.BeginHandover). A program sends a
// user's token. The node at which a call enters decides alone, by its own records, so that works during a partition.
//
// # Guarantees
//
//  1. An app gets neither the wiki's cookie, nor a token, nor its own session. A session is worth nothing at another name.
//  2. A browser's credentials count only for the app's own pages, and for opening a page by GET.
//  3. A call ends within [recheckEvery] after this node has learned that its user has lost access.
package apps

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// Deployments knows the apps. Its results must not be changed.
type Deployments interface {
	// Apps returns all, by name.
	Apps() map[string]api.App
	// ServiceAt returns the service to which the Host of a request leads.
	ServiceAt(host string) (service string, ok bool)
}

// Users identifies callers.
type Users interface {
	// Identify returns the holder of a token, if r is nil.
	Identify(r *http.Request, credentials authz.Credentials) authz.Principal
	// PrincipalOf returns the present rights of a user, by ID.
	PrincipalOf(user string) authz.Principal
	// NamesUser reports whether a request has the header by which a proxy names a user.
	NamesUser(r *http.Request) bool
}

// Config configures a [Gate].
type Config struct {
	Directory   *directory.Directory
	Logins      *logins.Service
	Users       Users
	Deployments Deployments
	// URL is where browsers reach the wiki at this node. It is nil without --url.
	URL *url.URL
}

// Gate implements registry.Gate. It starts no goroutine, and is safe for concurrent use.
type Gate struct{ cfg Config }

// New returns a gate.
func New(cfg Config) *Gate { return &Gate{cfg} }

// OpenTo returns the apps that p may use, by name.
func (g *Gate) OpenTo(p authz.Principal) (open []api.App) {
	all := g.cfg.Deployments.Apps()
	if len(all) == 0 {
		return nil
	}
	s, err := g.cfg.Directory.Current()
	if err != nil {
		return nil // as for each call
	}
	for _, app := range all {
		if rules.Allows(s, p, app.Allowed) {
			open = append(open, app)
		}
	}
	slices.SortFunc(open, func(a, b api.App) int { return strings.Compare(a.Service, b.Service) })
	return open
}

// Address returns where browsers open an app, or "" if the node has no --url.
func (g *Gate) Address(app api.App) string {
	if g.cfg.URL == nil {
		return ""
	}
	return AddressOf(app, g.cfg.URL).String() + "/"
}

// AddressOf returns the root of an app for a browser that reaches the wiki at an address: its first host name, with the
// wiki's scheme and port.
func AddressOf(app api.App, wiki *url.URL) *url.URL { return atHost(wiki, app.Hosts[0]) }

func atHost(wiki *url.URL, host string) *url.URL {
	if port := wiki.Port(); port != "" {
		host += ":" + port
	}
	return &url.URL{Scheme: wiki.Scheme, Host: host}
}

// hostName returns the name in the Host of a request, as a deployment has it.
func hostName(host string) string {
	name := (&url.URL{Host: host}).Hostname()
	return strings.ToLower(strings.TrimSuffix(name, "."))
}

func errNotAllowed(p authz.Principal, app api.App) error {
	return api.Refuse(http.StatusForbidden, "forbidden", "ask an admin", "the user %s may not use the app %s", p.Name, app.Service)
}
