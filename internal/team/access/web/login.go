package web

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/team/access"
)

const invitationPath = "/-/invitation"

// loginChoices are the ways to log in besides a password.
type loginChoices struct{ OIDC, EditToken bool }

func (h *Handler) loginRoutes() []route.Route {
	invitation := screen[string]{"invitation", "Choose your password", func(c route.Call) (string, error) {
		return h.Directory.Invited(c.Query("code"))
	}, h.redeem}
	return slices.Concat(
		h.loginScreen().routes(h, "/-/login/password", route.Public, "Asks for a name and a password."),
		invitation.routes(h, invitationPath, route.Public, "Lets an invited person choose a password."),
		[]route.Route{
			{Method: "POST", Path: "/-/logout", Permission: route.Public, Summary: "Ends a login on all nodes.", Handler: route.Handler{Serve: h.logout}},
			{Method: "GET", Path: oidcPath, Permission: route.Public, Limit: route.Costly, Summary: "Redirects to the OpenID provider.",
				Handler: route.Handler{Serve: h.beginOIDC}},
			{Method: "GET", Path: callbackPath, Permission: route.Public, Limit: route.Costly, Summary: "Takes the response of the OpenID provider.",
				Handler: route.Handler{Serve: h.finishOIDC}},
		},
	)
}

// LoginPage serves /-/login in a wiki with accounts.
func (h *Handler) LoginPage(c route.Call) error { return h.loginScreen().serve(h, c) }

func (h *Handler) loginScreen() screen[loginChoices] {
	return screen[loginChoices]{"login", "Log in", func(route.Call) (loginChoices, error) {
		return loginChoices{h.OIDC.Issuer != "", h.EditToken}, nil
	}, h.login}
}

func (h *Handler) login(c route.Call, form url.Values) (outcome, error) {
	session, err := h.Directory.Login(c.Context(), c.Client(), form.Get("name"), form.Get("password"))
	if err != nil {
		return outcome{}, err
	}
	setSession(c, session)
	return outcome{redirect: cmp.Or(form.Get("next"), "/")}, nil
}

func (h *Handler) redeem(c route.Call, form url.Values) (outcome, error) {
	if err := checkRepeated(form); err != nil {
		return outcome{}, err
	}
	session, err := h.Directory.Redeem(c.Context(), c.Query("code"), strings.TrimSpace(form.Get("name")), form.Get("password"))
	if err != nil {
		return outcome{}, err
	}
	setSession(c, session)
	return outcome{redirect: "/"}, nil
}

func checkRepeated(form url.Values) error {
	if form.Get("password") != form.Get("again") {
		return &route.Error{Status: http.StatusBadRequest, Code: "bad_request", Detail: "the two passwords differ", Next: "type them again"}
	}
	return nil
}

func (h *Handler) logout(c route.Call) error {
	setCookie(c, access.Cookie, "", "/", -time.Second) // even if the disk is full
	if err := h.Directory.Logout(c.R); err != nil {
		return err
	}
	c.Redirect("/")
	return nil
}

func setSession(c route.Call, s access.Session) {
	setCookie(c, access.Cookie, s.Value, "/", time.Until(s.Expires))
}

func setCookie(c route.Call, name, value, path string, ttl time.Duration) {
	http.SetCookie(c.W, &http.Cookie{
		Name: name, Value: value, Path: path, MaxAge: int(ttl.Seconds()), HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: c.Secure(),
	})
}
