package runtime

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/state/record"
)

// This file has what differs for an app: a service with a name of its own, which only the wiki's users may call.

// Users are the wiki's users and groups; rules.Service documents the methods.
type Users interface {
	ParseAllowed(names []string) (entries []string, err error)
	DescribeAllowed(entries []string) (names []string, err error)
}

// allUsers is the name in a list that stands for all but external users.
const allUsers = "users"

func (s *spec) isApp() bool { return len(s.Hosts) > 0 && !s.External }

func (s *spec) app() api.App { return api.App{Service: s.Name, Hosts: s.Hosts, Allowed: s.Allowed} }

// login is what a stopped app keeps of its settings, so that the next version does not open its data by oversight.
type login struct {
	Host  string   `json:"host"`
	Allow []string `json:"allow,omitempty"`
}

// login returns nil unless the service is an app, or was when it stopped.
func (d deployment) login() *login {
	if d.Current == nil {
		return d.Login
	}
	if s := &d.Current.Spec; s.isApp() {
		return &login{Host: s.Hosts[0], Allow: s.Allow}
	}
	return nil
}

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
	switch was := old.login(); {
	case was == nil, v.isWorker(), isConfirmed:
	case !v.Spec.isApp():
		return api.Refuse(http.StatusConflict, "confirm", toGoAhead,
			"%s would no longer be behind the wiki's login, and callers could send it any user's name; to keep the login, give it --host %s without --external",
			v.Spec.Name, was.Host)
	case len(was.Allow) > 0 && !slices.Contains(was.Allow, allUsers) && len(v.Spec.Allow) == 0:
		return api.Refuse(http.StatusConflict, "confirm", toGoAhead,
			"%s would be open to all users; to keep it narrow, add --allow %s", v.Spec.Name, strings.Join(was.Allow, ","))
	}
	return nil
}

// changesOnlyAllow reports whether new settings differ from those of an app in the list of its users, and in nothing else.
func (r *Runtime) changesOnlyAllow(current *version, next spec) (bool, error) {
	present := current.Spec
	if err := r.renameAllow(&present); err != nil || !present.isApp() || slices.Equal(present.Allow, next.Allow) {
		return false, err
	}
	next.Allow = present.Allow
	return len(changes(&present, &next)) == 0, nil
}

// setAllowed gives the current version another list of users. The gates read that, and the program does not, so it needs
// no host, and cannot fail at a start. A deployment that is under way with the earlier list is overtaken.
func (r *Runtime) setAllowed(old deployment, o order, report progress) (*version, error) {
	v := *old.Current
	v.Spec.Allow, v.Spec.Allowed = o.spec.Allow, o.spec.Allowed
	if err := checkLoginKept(old, &v, o.confirmed); err != nil {
		return nil, err
	}
	reportChanges(old.Current, &v, report)
	next := old
	next.Current = &v
	names := cmp.Or(strings.Join(v.Spec.Allow, ", "), allUsers)
	note := record.Note{Author: o.actor, Message: i18n.Format("set who may use the app %s: %s", v.Spec.Name, names)}
	return &v, r.replace(v.Spec.Name, old, next, note)
}

// warnOfKeptAllow is for a deployment that has failed after it has announced another list of users.
func (r *Runtime) warnOfKeptAllow(wanted *spec, report progress) {
	now, err := r.deployment(wanted.Name)
	if err == nil && wanted.isApp() && now.Current.Spec.isApp() && !slices.Equal(now.Current.Spec.Allowed, wanted.Allowed) {
		report.printf("warning: the earlier --allow still holds; to change it at once, give no other flag to: erwik redeploy %s --allow", wanted.Name)
	}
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
	kept.Spec.OpenPort = now.OpenPort
	return &kept
}
