package node

import (
	"cmp"
	"net/url"

	"github.com/erwik/erwik/access/apps"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// newGate returns the gate before the apps. The runtime opens later, but before the first request.
func (n *Node) newGate() (*apps.Gate, error) {
	cfg := apps.Config{Directory: n.access.Directory, Logins: n.access.Logins, Users: n.access, Deployments: deployedApps{n}}
	var err error
	if public := cmp.Or(n.cfg.URLs...); public != "" {
		cfg.URL, err = url.Parse(public)
	}
	return apps.New(cfg), err
}

// deployedApps implements [apps.Deployments].
type deployedApps struct{ node *Node }

func (d deployedApps) Apps() map[string]api.App { return d.node.runtime.Apps() }

func (d deployedApps) ServiceAt(host string) (string, bool) { return d.node.runtime.ServiceAt(host) }

// hasApps reports whether p may open some app. A farm serves none.
func (n *Node) hasApps(p authz.Principal) bool { return !n.cfg.hosted() && len(n.gate.OpenTo(p)) > 0 }

// loginWarnings says what keeps browsers from logging in to an app at this node.
func (n *Node) loginWarnings() (warnings []string) {
	if len(n.cfg.URLs) == 0 {
		warnings = append(warnings, n.cfg.Name+" has no --url, so it cannot send browsers to the login; start each node that the app's name points to with the wiki's address")
	}
	if s, err := n.access.Directory.Current(); err == nil && !s.HasAccounts {
		warnings = append(warnings, "the wiki has no accounts yet, so nobody can log in; --external opens a service to everybody")
	}
	return warnings
}
