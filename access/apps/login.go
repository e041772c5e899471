package apps

import (
	"cmp"
	"net/http"
	"net/url"

	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

// This file leads a browser from an app to the wiki's login, and back.

// LoginPath is the wiki's address for [Gate.HandOver].
const LoginPath = "/-/apps/login"

// returnPath is the only address at an app's name that the node serves itself.
const returnPath = "/.erwik/login"

// hashLength is that of the hash which names a browser.
const hashLength = 43

var errNoURL = api.Refuse(http.StatusServiceUnavailable, "no_url", "start the node with --url, such as --url https://wiki.example",
	"this app is behind the wiki's login, but the node does not know the wiki's address")

// sendToOwnName redirects a browser from another door, at which it can have no session.
func (c *call) sendToOwnName(w http.ResponseWriter, app api.App) error {
	page := c.r.URL.RequestURI()
	wiki := c.cfg.URL
	if c.to.Path != "" {
		page, wiki = c.to.Path, cmp.Or(wiki, originOf(c.r))
		if c.r.URL.RawQuery != "" {
			page += "?" + c.r.URL.RawQuery
		}
	}
	if wiki == nil {
		return errNoURL
	}
	if service, _ := c.cfg.Deployments.ServiceAt(app.Hosts[0]); service != app.Service {
		return errNoApp(app.Hosts[0])
	}
	redirect(w, AddressOf(app, wiki).String()+route.LocalPath(page))
	return nil
}

func errNoApp(host string) error {
	return api.Refuse(http.StatusNotFound, "no_app", "open an app from the list at /-/apps, or try again later", "no app has the name %.100q at this node", host)
}

// sendToLogin begins a handover, after which the browser opens a page of the app.
func (c *call) sendToLogin(w http.ResponseWriter, page string) error {
	wiki, origin := c.cfg.URL, originOf(c.r)
	page = route.LocalPath(page)
	switch needsHTTPS := wiki != nil && wiki.Scheme == "https" && origin.Scheme != "https"; {
	case wiki == nil:
		return errNoURL
	case needsHTTPS && c.r.URL.Path == returnPath: // the following redirect has not helped
		return api.Refuse(http.StatusForbidden, "needs_https", "a proxy in front must send X-Forwarded-Proto, and be named by --proxy",
			"the wiki has HTTPS, so its apps need it too")
	case needsHTTPS:
		redirect(w, atHost(wiki, c.host).String()+returnPath+"?"+url.Values{"next": {page}}.Encode())
		return nil
	}
	query := url.Values{"app": {origin.String()}, "next": {page}, "browser": {logins.BeginHandover(w, c.r)}}
	redirect(w, wiki.Scheme+"://"+wiki.Host+LoginPath+"?"+query.Encode())
	return nil
}

// HandOver serves the wiki's part of a handover to p, who has logged in. It returns where the browser must go.
func (g *Gate) HandOver(r *http.Request, p authz.Principal) (address string, err error) {
	query := r.URL.Query()
	origin, err := url.Parse(query.Get("app"))
	isWebAddress := err == nil && (origin.Scheme == "https" || origin.Scheme == "http")
	if !isWebAddress || len(query.Get("browser")) != hashLength {
		return "", api.Refuse(http.StatusBadRequest, "bad_request", "open an app from the list at /-/apps, or try again later", "this link of a login is incomplete")
	}
	service, _ := g.cfg.Deployments.ServiceAt(origin.Host)
	app, isApp := g.cfg.Deployments.Apps()[service]
	s, err := g.cfg.Directory.Current()
	switch {
	case err != nil:
		return "", err
	case !isApp:
		return "", errNoApp(origin.Hostname())
	case !rules.Allows(s, p, app.Allowed):
		return "", errNotAllowed(p, app)
	case originOf(r).Scheme == "https" && origin.Scheme != "https": // any program at another port of that name would get the code
		return "", api.Refuse(http.StatusForbidden, "needs_https", "open the app by https://", "the wiki has HTTPS, so its apps need it too")
	}
	code := g.cfg.Logins.HandOver(s, r, hostName(origin.Host), query.Get("browser"))
	if code == "" {
		return "", api.Refuse(http.StatusForbidden, "no_session", "an admin must put that proxy in front of the app's name, too",
			"a proxy or a token has logged you in, and such a login cannot be handed over to an app")
	}
	back := url.Values{"code": {code}, "next": {query.Get("next")}}
	to := url.URL{Scheme: origin.Scheme, Host: origin.Host, Path: returnPath, RawQuery: back.Encode()}
	if fragment := query.Get("fragment"); fragment != "" { // the login's script has added it, and the last redirect keeps it
		return to.String() + "#" + fragment, nil
	}
	return to.String(), nil
}

// serveReturn finishes a handover, or begins one if the request has no code. A failure ends there: a redirect to the wiki
// could go round for ever.
func (c *call) serveReturn(w http.ResponseWriter, app api.App) error {
	query := c.r.URL.Query()
	page := route.LocalPath(query.Get("next"))
	if !query.Has("code") {
		return c.sendToLogin(w, page)
	}
	s, err := c.cfg.Directory.Current()
	if err != nil {
		return err
	}
	user, err := c.cfg.Logins.FinishHandover(c.r.Context(), s, w, c.r, c.host, query.Get("code"))
	if err != nil {
		user = c.cfg.Logins.AppUserOf(s, c.r, c.host) // the browser may have repeated the request
	}
	if user == "" {
		return err
	}
	switch p := c.cfg.Users.PrincipalOf(user); {
	case p.Refusal != nil:
		return p.Refusal
	case !rules.Allows(s, p, app.Allowed):
		return errNotAllowed(p, app)
	}
	redirect(w, page)
	return nil
}
