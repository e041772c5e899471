// Package web serves the accounts of package access: the JSON API, the login by password and OpenID Connect,
// the profile, and the pages of admins. The pages are plain forms, and need no script.
package web

import (
	"context"
	"embed"
	"html/template"
	"net/url"
	"slices"
	"sync/atomic"

	"github.com/erwik/erwik/access/accounts"
	"github.com/erwik/erwik/access/age"
	"github.com/erwik/erwik/access/apps"
	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/guests"
	"github.com/erwik/erwik/access/invitations"
	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/access/personal"
	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// Config configures a [Handler].
type Config struct {
	Accounts    *accounts.Service
	Logins      *logins.Service
	Invitations *invitations.Service
	Rules       *rules.Service
	Guests      *guests.Service
	Personal    *personal.Service
	Apps        *apps.Gate
	Audit       *audit.Log
	Age         *age.Wiki

	OIDC OIDC
	// LogoutURL ends the session at the proxy or the provider. Empty: as the provider says.
	LogoutURL string
	// URL is the public address for links. Empty: the address of the request.
	URL string
	// Outside is offered beside a link to loopback.
	Outside route.Outside
	// Brand names the wiki in authenticator apps, and takes the name and the logo at the set-up.
	Brand Brand
	// EditToken is whether the node has a shared edit token.
	EditToken bool
	// Open is whether the node admits everybody where no rule says otherwise.
	Open bool
	// InFarm is whether a farm hosts the wiki, whose commands differ from those of a node.
	InFarm bool
	// Renewing names the programs that must register again and again, as far as they may do so without a user's token.
	Renewing func() []string
	// Warnings returns what an admin should know after restricting a folder.
	Warnings func(ctx context.Context, folder string) []string
	// Belongings returns the wiki as a principal may use it.
	Belongings func(by authz.Principal) authz.Belongings
	// Heading returns the title of the named page, or "" if that only repeats its name, or if by may not read the page.
	Heading func(by authz.Principal, name string) string
	// Contents counts what lies at and below a name, as far as it is wanted.
	Contents func(by authz.Principal, folder string, isWanted, isHidden func(name string) bool) (authz.Contents, error)
	// Webhooks returns those that also tell of closed pages.
	Webhooks func() ([]authz.Webhook, error)
	// Unconfirmed names the members that are not known to have all that this node has written. It waits a moment.
	Unconfirmed func(ctx context.Context) []string
}

// Brand is the name and the logo of the wiki.
type Brand interface {
	Name() string
	// FixedName returns the name that wins at this node whatever admins choose, or "".
	FixedName() string
	// ReadForm reads a form that may have a logo.
	ReadForm(route.Call) (url.Values, error)
	// Prepare checks the name and the logo in such a form, and returns the function that stores them.
	Prepare(url.Values) (save func(context.Context) error, err error)
}

// Handler has the routes about accounts. It starts no goroutine.
type Handler struct {
	Config
	forGuests guestHandler
	forOwners personalHandler
	templates func(i18n.Language) parsed
	provider  atomic.Pointer[provider] // nil until it was discovered
	health    providerHealth
	idTokens  idTokens
}

//go:embed templates
var templates embed.FS

// parsed is the templates in one language.
type parsed struct {
	*template.Template
	err error
}

// New returns a handler.
func New(cfg Config) *Handler {
	h := &Handler{Config: cfg, forGuests: guestHandler{&cfg}, forOwners: personalHandler{&cfg}, idTokens: newIDTokens()}
	h.templates = i18n.Each(func(lang i18n.Language) parsed {
		t, err := lang.ParseFS(template.New("").Funcs(wording{lang}.funcs()).Funcs(template.FuncMap{
			"settingsForm": settingsForm,
			"durations":    wording{lang}.durations,
			"fixedSite":    func() string { return cfg.Brand.FixedName() },
			"hasOIDC":      func() bool { return cfg.OIDC.Issuer != "" },
			"hasLogoutURL": func() bool { return cfg.LogoutURL != "" },
			"hasEditToken": func() bool { return cfg.EditToken },
			"passwordsOff": cfg.Logins.PasswordsOff,
			"roles":        func() []api.Role { return []api.Role{api.RoleReader, api.RoleEditor, api.RoleAdmin} },
		}), templates, "templates/*.html")
		return parsed{t, err}
	})
	return h
}

// Routes returns all routes but that of [Handler.LoginPage].
func (h *Handler) Routes() []route.Route {
	routes := slices.Concat(h.userRoutes(), h.ruleRoutes(), h.loginRoutes(), h.profileRoutes(), h.driveRoutes(), h.adminRoutes(),
		h.restrictionRoutes(), h.loginPages(), h.setupRoutes(), h.sharingRoutes(), h.appRoutes(),
		h.forGuests.routes(), h.forOwners.routes(h.challenge(authz.Account)))
	return h.NamingUnconfirmed(routes)
}
