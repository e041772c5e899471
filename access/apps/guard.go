package apps

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/registry"
	"github.com/erwik/erwik/internal/route"
)

// This file decides about each call of an app.

// recheckEvery is how often an open call, such as a WebSocket, is decided again.
const recheckEvery = time.Second

// call is a request for an app. Its header keeps the credentials for as long as the call is open.
type call struct {
	*Gate
	front route.Front
	r     *http.Request
	to    registry.Target
	token string // of a user, or empty
	host  string // the app's name at which the request has arrived, or empty at any other door
}

// Guard implements [registry.Gate].
func (g *Gate) Guard(front route.Front, w http.ResponseWriter, r *http.Request, to registry.Target, pass registry.Pass) bool {
	app, isApp := g.cfg.Deployments.Apps()[to.Service]
	if !isApp {
		return false
	}
	c := &call{Gate: g, front: front, r: r, to: to, token: tokenOf(r)}
	if host := hostName(r.Host); to.Path == "" && slices.Contains(app.Hosts, host) {
		c.host = host
	}
	if err := c.serve(w, app, pass); err != nil {
		refuse(w, r, err)
	}
	return true
}

func (c *call) serve(w http.ResponseWriter, app api.App, pass registry.Pass) error {
	if c.host != "" && c.r.URL.Path == returnPath {
		return c.serveReturn(w, app)
	}
	isVisit := c.token == "" && opensPage(c.r)
	if isVisit && c.host == "" {
		return c.sendToOwnName(w, app)
	}
	user, err := c.decide(app)
	if _, lacksLogin := errors.AsType[loginError](err); lacksLogin && isVisit {
		return c.sendToLogin(w, c.r.URL.RequestURI())
	}
	if err != nil {
		return err
	}
	if c.host != "" && (isVisit || !route.Reads(c.r.Method)) { // no other request shows that somebody is there
		c.cfg.Logins.TouchApp(w, c.r, c.host)
	}
	ctx, stop := c.watch()
	defer stop()
	admitted := c.r.WithContext(registry.WithAppUser(ctx, user))
	admitted.Header = maps.Clone(c.r.Header)
	pass(w, admitted, user)
	return nil
}

// loginError is a refusal at which a browser is sent to the wiki, to log in or to be told why that does not help.
type loginError struct{ error }

func (e loginError) Unwrap() error { return e.error }

// decide returns the user of the call, if the app is open to them at this moment.
func (c *call) decide(app api.App) (*registry.AppUser, error) {
	s, err := c.cfg.Directory.Current()
	if err != nil {
		return nil, err
	}
	p := c.identify(s)
	switch {
	case p.Refusal != nil:
		return nil, p.Refusal
	case p.User == "":
		return nil, loginError{api.Refuse(http.StatusUnauthorized, authz.CodeLogin,
			"log in by opening the app in another tab, or send a user's token as Authorization: Bearer", "%s is behind the wiki's login", app.Service)}
	case !rules.Allows(s, p, app.Allowed):
		return nil, loginError{errNotAllowed(p, app)}
	case !isOwnRequest(c.r) && !c.hasBearer():
		return nil, api.Refuse(http.StatusForbidden, "cross_origin", "use the app's own pages, or send a user's token",
			"a page of another site cannot use your login at %s", app.Service)
	case onlyReads(s, p) && (!route.Reads(c.r.Method) || c.r.Header["Upgrade"] != nil):
		return nil, p.Deny("change anything in an app")
	}
	return describe(s, p), nil
}

// identify returns the caller. The wiki's own cookie counts only at the wiki's address: at any other, somebody else has
// put it there, or the browser sends it to all ports of a machine.
func (c *call) identify(s *directory.State) authz.Principal {
	switch {
	case c.token != "":
		return c.cfg.Users.Identify(nil, authz.Credentials{Bearer: c.token})
	case c.to.Path != "":
		return c.front.Principal(c.r)
	case c.cfg.Users.NamesUser(c.r):
		if p := c.front.Principal(withoutCookies(c.r)); p.User != "" || p.Refusal != nil {
			return p
		}
	}
	if c.host == "" {
		return authz.Principal{}
	}
	if user := c.cfg.Logins.AppUserOf(s, c.r, c.host); user != "" {
		return c.cfg.Users.PrincipalOf(user)
	}
	return authz.Principal{}
}

func withoutCookies(r *http.Request) *http.Request {
	bare := r.Clone(r.Context())
	bare.Header.Del("Cookie")
	return bare
}

// tokenOf returns a user's token in r, which git and other programs send as a password. The app's own tokens do not count.
func tokenOf(r *http.Request) string {
	_, token, isBasic := r.BasicAuth()
	if scheme, rest, _ := strings.Cut(r.Header.Get("Authorization"), " "); !isBasic && strings.EqualFold(scheme, "Bearer") {
		token = strings.TrimSpace(rest)
	}
	if !strings.HasPrefix(token, authz.TokenPrefix) {
		return ""
	}
	return token
}

// hasBearer reports whether the call has a token in the one way in which no browser repeats it by itself.
func (c *call) hasBearer() bool {
	_, _, isBasic := c.r.BasicAuth()
	return c.token != "" && !isBasic
}

// onlyReads reports whether p has shown a token for reading, although its user could have made a wider one.
func onlyReads(s *directory.State, p authz.Principal) bool {
	return p.Token != "" && s.Token(p.Token).Role == api.RoleReader && s.User(p.User).Role != api.RoleReader
}

// describe returns what an app is told about p. Without a token, p keeps no right in the wiki, or the app's scripts could
// use it, as by having the gateway publish a response.
func describe(s *directory.State, p authz.Principal) *registry.AppUser {
	user := &registry.AppUser{Principal: p, Email: s.User(p.User).ConfirmedEmail()}
	if p.Token == "" {
		user.Grants = 0
	}
	for entry := range strings.FieldsSeq(p.Entries) {
		if s.HasGroup(entry) {
			user.Groups = append(user.Groups, s.GroupName(entry))
		}
	}
	slices.Sort(user.Groups)
	return user
}

// watch returns a context that ends with a refusal once the call would no longer be admitted. Most calls are over
// before the first look, so a timer starts the goroutine for that. stop ends it, and waits.
func (c *call) watch() (ctx context.Context, stop func()) {
	ctx, end := context.WithCancelCause(c.r.Context())
	var watching sync.WaitGroup
	watching.Add(1)
	timer := time.AfterFunc(recheckEvery, func() {
		defer watching.Done()
		err := c.recheck()
		for err == nil && task.Sleep(ctx, recheckEvery) {
			err = c.recheck()
		}
		end(err)
	})
	return ctx, func() {
		end(nil)
		if !timer.Stop() {
			watching.Wait()
		}
	}
}

func (c *call) recheck() error {
	app, isApp := c.cfg.Deployments.Apps()[c.to.Service]
	if !isApp { // it was stopped or opened, and its calls may finish, as long as their user has a login
		app = api.App{Service: c.to.Service, Allowed: []string{directory.Everyone}}
	}
	_, err := c.decide(app)
	return err
}
