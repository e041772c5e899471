package runtime

import (
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

// This file has what differs for an app: a service with a name of its own, which only the wiki's users may call.

// Users are the wiki's users and groups; rules.Service documents the methods.
type Users interface {
	ParseAllowed(names []string) (entries []string, err error)
	DescribeAllowed(entries []string) (names []string, err error)
}

func (s *spec) isApp() bool { return len(s.Hosts) > 0 && !s.External }

func (s *spec) app() api.App { return api.App{Service: s.Name, Hosts: s.Hosts, Allowed: s.Allowed} }

// Apps returns the services that are behind the wiki's login, by name. The caller must not change them.
func (r *Runtime) Apps() map[string]api.App { return *r.apps.Load() }

func appsOf(all map[string]deployment) map[string]api.App {
	apps := make(map[string]api.App)
	for name, d := range all {
		if s := &d.Current.Spec; s.isApp() {
			apps[name] = s.app()
		}
	}
	return apps
}

func (s *spec) checkAllow() error {
	if len(s.Allow) > 0 && !s.isApp() {
		return api.BadRequest("allow", "it needs --host without --external; --allow '' clears it")
	}
	return nil
}

// resolveAllow replaces whatever a request has put into Allowed.
func (r *Runtime) resolveAllow(s *spec) (err error) {
	s.Allowed = nil
	if !s.isApp() {
		return nil
	}
	if s.Allowed, err = r.cfg.Users.ParseAllowed(s.Allow); err != nil {
		return err
	}
	return r.renameAllow(s)
}

// renameAllow gives Allow the present names of those who were meant. A redeployment sends them back, and so admits
// nobody who has taken an old name.
func (r *Runtime) renameAllow(s *spec) (err error) {
	if len(s.Allow) > 0 {
		s.Allow, err = r.cfg.Users.DescribeAllowed(s.Allowed)
	}
	return err
}

// adviseOnLogin says who may use an app, and what keeps them from it.
func (r *Runtime) adviseOnLogin(old deployment, v *version, report progress) {
	s := &v.Spec
	if !s.isApp() {
		return
	}
	if len(s.Allow) == 0 && (old.Current == nil || !old.Current.Spec.isApp()) {
		report("note: it is behind the wiki's login, for all users but external ones; --allow narrows that")
	}
	for _, warning := range r.cfg.LoginWarnings() {
		report("warning: " + warning)
	}
}

// checkLoginKept refuses a version that drops the login of an app, or its list of users, unless that is confirmed. A
// forgotten flag of "run" would do that, and an app that trusts the headers of the login would then believe any caller.
func checkLoginKept(old deployment, v *version, isConfirmed bool) error {
	if old.Current == nil || !old.Current.Spec.isApp() || v.isWorker() || isConfirmed {
		return nil
	}
	switch was := &old.Current.Spec; {
	case !v.Spec.isApp():
		return api.Refuse(http.StatusConflict, "confirm", toGoAhead,
			"%s would no longer be behind the wiki's login, and callers could send it any user's name; to keep the login, give it --host %s without --external",
			was.Name, was.Hosts[0])
	case len(was.Allow) > 0 && len(v.Spec.Allow) == 0:
		return api.Refuse(http.StatusConflict, "confirm", toGoAhead,
			"%s would be open to all users; to keep it narrow, add --allow %s", was.Name, strings.Join(was.Allow, ","))
	}
	return nil
}

// checkPortClosed refuses an app whose trial has shown that callers can go round the login, unless that is confirmed, or
// was for the current version.
func checkPortClosed(old deployment, v *version, isConfirmed bool) error {
	wasAccepted := old.Current != nil && old.Current.Spec.isApp() && old.Current.OpenPort
	if !v.Spec.isApp() || !v.OpenPort || isConfirmed || wasAccepted {
		return nil
	}
	return api.Refuse(http.StatusConflict, "confirm", "if a firewall closes the other ports of all hosts: "+toGoAhead,
		"%s listens on all addresses, so whoever reaches its port needs no login, and can send it any user's name; let it listen on $HOST, which is 127.0.0.1",
		v.Spec.Name)
}

// checkWayBack refuses a rollback from an app to a version with an open port that nobody has accepted for an app.
func (d deployment) checkWayBack() error {
	wasAccepted := d.Current.OpenPort || d.Previous.Spec.isApp()
	if !d.Current.Spec.isApp() || !d.Previous.OpenPort || wasAccepted {
		return nil
	}
	return api.Refuse(http.StatusConflict, "open_port", "deploy its source with erwik run, and --yes if a firewall closes that port",
		"%s listens on all addresses, so callers could go round the login", d.Previous.ID)
}

// withLoginOf returns a version to go back to, with the login of the current one if its own would admit anybody else.
func (v *version) withLoginOf(current *version, report progress) *version {
	now := &current.Spec
	isNew := func(entry string) bool { return !slices.Contains(now.Allowed, entry) }
	if !now.isApp() || v.isWorker() || v.Spec.isApp() && !slices.ContainsFunc(v.Spec.Allowed, isNew) {
		return v
	}
	report.printf("note: a rollback admits nobody new, so %s keeps --host and --allow of %s", v.ID, current.ID)
	kept := *v
	kept.Spec.External, kept.Spec.Hosts, kept.Spec.Allow, kept.Spec.Allowed = false, now.Hosts, now.Allow, now.Allowed
	return &kept
}
