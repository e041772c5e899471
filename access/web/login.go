package web

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/access/invitations"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

const invitationPath = "/-/invitation"

// loginChoices are the ways to log in.
type loginChoices struct{ Password, OIDC, EditToken bool }

func (h *Handler) loginRoutes() []route.Route {
	invitation := screen[invited]{"invitation", i18n.Mark("Choose your password"), h.invited, h.redeem}
	return slices.Concat(
		h.loginScreen().routes(h, "/-/login/password", authz.Public, "Asks for a name and a password."),
		invitation.routes(h, invitationPath, authz.Public, "Lets an invited person choose a password."),
		[]route.Route{
			{Method: "POST", Path: "/-/logout", Permission: authz.Public, Summary: "Ends a login on all nodes.", Handler: route.Handler{Serve: h.logout}},
		},
		h.singleSignOnRoutes(),
	)
}

// LoginPage serves /-/login, unless that asks for the edit token. It also answers whoever [authz.Principal.IsShutOut].
func (h *Handler) LoginPage(c route.Call) error {
	switch p := c.Principal(); {
	case p.IsShutOut:
		return h.explainSetup(c, http.StatusUnauthorized)
	case !p.Accounts:
		return h.explainSetup(c, http.StatusOK)
	}
	return h.loginScreen().serve(h, c)
}

func (h *Handler) loginScreen() screen[loginChoices] {
	return screen[loginChoices]{"login", i18n.Mark("Log in"), func(route.Call) (loginChoices, error) {
		off, err := h.Logins.PasswordsOff()
		return loginChoices{!off, h.OIDC.Issuer != "", h.EditToken}, err
	}, h.login}
}

func (h *Handler) login(c route.Call, form url.Values) (outcome, error) {
	next := cmp.Or(form.Get("next"), "/")
	if form.Has("step") {
		return h.finishLogin(c, form, next)
	}
	session, err := h.Logins.Login(c.Context(), clientOf(c), form.Get("name"), form.Get("password"))
	if err != nil {
		return outcome{}, err
	}
	return h.proceed(c, session, next)
}

// invited is whom a link is for. The first admin has no name yet.
type invited struct {
	Name, DisplayName string
	HasAddress        bool
	Closes            bool           // the first admin will be the first user, and close the wiki
	LockedOut         []i18n.Message // about the programs that then need a token
}

func (h *Handler) invited(c route.Call) (who invited, err error) {
	who.Name, err = h.Invitations.Invited(c.Query("code"))
	if err != nil {
		return who, err
	}
	if who.Name == "" {
		who.Closes, err = h.Rules.ClosesAtNextUser()
		who.LockedOut = h.programNotes()
		return who, err
	}
	u, err := h.Accounts.User(who.Name)
	if err != nil {
		return who, err
	}
	who.HasAddress = u.Email != ""
	who.DisplayName, err = h.Accounts.ChosenName(u.ID)
	return who, err
}

func (h *Handler) redeem(c route.Call, form url.Values) (outcome, error) {
	if err := checkRepeated(form); err != nil {
		return outcome{}, err
	}
	name, err := h.Invitations.Invited(c.Query("code"))
	if err != nil {
		return outcome{}, err
	}
	isFirst := name == ""
	saveBrand, err := h.brandAtSetup(form, isFirst)
	if err != nil {
		return outcome{}, err
	}
	isOpen := form.Get("close") == "false" // a hidden field behind the box, so that a form without either opens nothing
	session, err := h.Invitations.Redeem(c.Context(), c.Query("code"), invitations.SignUp{
		Name: strings.TrimSpace(form.Get("name")), DisplayName: optional(form, "display"), Password: form.Get("password"),
		Open: isOpen,
	})
	if err != nil {
		return outcome{}, err
	}
	if err := saveBrand(c.Context()); err != nil { // the link is used up, so the admin must get in
		return h.proceed(c, session, "/-/admin/brand")
	}
	if isFirst && !isOpen {
		return h.proceed(c, session, welcomePath)
	}
	return h.proceed(c, session, "/")
}

func checkRepeated(form url.Values) error {
	if form.Get("password") != form.Get("again") {
		return api.Refuse(http.StatusBadRequest, "bad_request", "type them again", "the two passwords differ")
	}
	return nil
}

func (h *Handler) logout(c route.Call) error {
	clearSession(c) // even if the disk is full
	if err := h.Logins.Logout(c.R); err != nil {
		return err
	}
	c.Redirect(h.afterLogout(c))
	return nil
}
