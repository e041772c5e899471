package web

import (
	"net/url"
	"strings"
	"time"

	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

const (
	profilePath = "/-/profile"
	// briefToken is the longest validity of a token for which the profile asks no password.
	briefToken = 24 * time.Hour
)

// account is a user with all tokens.
type account struct {
	api.User
	logins.Credentials
	Tokens []api.Token
	// ChosenName is the display name, even while it is withheld.
	ChosenName string
	Openings   []rules.Opening // only of an external user
}

func (h *Handler) profileRoutes() []route.Route {
	profile := screen[account]{"profile", i18n.Mark("Your account"), func(c route.Call) (account, error) { return h.account(actor(c).User) }, h.changeProfile}
	return profile.routes(h, profilePath, authz.Account, "Shows the user's own account and tokens.")
}

func (h *Handler) account(id string) (a account, err error) {
	a.User, err = h.Accounts.UserByID(id)
	if err != nil {
		return a, err
	}
	a.Credentials, err = h.Logins.CredentialsOf(id)
	if err != nil {
		return a, err
	}
	a.ChosenName, err = h.Accounts.ChosenName(id)
	if err != nil {
		return a, err
	}
	a.Tokens, err = h.Accounts.Tokens(a.Name)
	if err != nil || !a.IsExternal {
		return a, err
	}
	a.Openings, err = h.Rules.OpeningsOf(id)
	return a, err
}

// confirmPassword guards what would outlast a login that somebody has found open.
func (h *Handler) confirmPassword(c route.Call, form url.Values) error {
	return h.Logins.ConfirmPassword(c.Context(), actor(c).User, clientOf(c), form.Get("old"))
}

// outlastsLogin reports whether a form of the profile sets an address, or makes a lasting token.
func outlastsLogin(form url.Values) bool {
	switch form.Get("action") {
	case "email":
		return strings.TrimSpace(form.Get("email")) != ""
	case "token":
		ttl, err := time.ParseDuration(form.Get("ttl"))
		return err != nil || ttl > briefToken
	}
	return false
}

func (h *Handler) changeProfile(c route.Call, form url.Values) (outcome, error) {
	ctx, me := c.Context(), actor(c)
	if me.Token != "" { // or a narrow token could make a wide one
		return outcome{}, c.Principal().Deny("change the account")
	}
	if outlastsLogin(form) {
		if err := h.confirmPassword(c, form); err != nil {
			return outcome{}, err
		}
	}
	switch form.Get("action") {
	case "enroll", "recovery", "unenroll":
		return h.changeFactor(c, form)
	case "profile":
		_, err := h.Accounts.SetUser(ctx, me, me.Name, api.UserRequest{DisplayName: optional(form, "display"), Language: optional(form, "language")})
		if err == nil {
			clearCookie(c, i18n.Cookie) // or it would outrank the browser
		}
		return outcome{redirect: profilePath + "?saved"}, err // for the new language
	case "email":
		_, err := h.Accounts.SetUser(ctx, me, me.Name, api.UserRequest{Email: new(strings.TrimSpace(form.Get("email")))})
		return outcome{Done: i18n.Mark("Your address is saved.")}, err
	case "password":
		if err := checkRepeated(form); err != nil {
			return outcome{}, err
		}
		session, err := h.Logins.ChangePassword(ctx, me, clientOf(c), form.Get("old"), form.Get("password"))
		if err != nil {
			return outcome{}, err
		}
		if form.Has("revoke_tokens") {
			if err := h.Accounts.RevokeTokens(ctx, me, me.User); err != nil {
				return outcome{}, err
			}
		}
		return h.proceed(c, session, profilePath+"?changed")
	case "token":
		token, err := h.Accounts.NewToken(ctx, me, me.Name, api.TokenRequest{Label: form.Get("label"), Scope: form.Get("scope"), TTL: form.Get("ttl")})
		return outcome{Done: i18n.Mark("Copy the token now. It is not shown again."), Secret: token.Secret}, err
	case "revoke":
		return outcome{Done: i18n.Mark("The token is revoked.")}, h.Accounts.RevokeToken(ctx, me, me.Name, form.Get("id"))
	}
	return outcome{}, errAction(form)
}
