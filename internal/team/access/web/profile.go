package web

import (
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

// account is a user with all tokens.
type account struct {
	api.User
	Tokens []api.Token
}

func (h *Handler) profileRoutes() []route.Route {
	profile := screen[account]{"profile", "Your account", func(c route.Call) (account, error) { return h.account(actor(c).User) }, h.changeProfile}
	rights := screen[api.Rights]{name: "rights", title: "Who can see this page", load: h.rights}
	return slices.Concat(
		profile.routes(h, "/-/profile", route.Account, "Shows the user's own account and tokens."),
		rights.routes(h, "/-/access", route.Account, "Shows who may read and write a page."),
	)
}

func (h *Handler) account(id string) (a account, err error) {
	if a.User, err = h.Directory.UserByID(id); err == nil {
		a.Tokens, err = h.Directory.Tokens(a.Name)
	}
	return a, err
}

func (h *Handler) changeProfile(c route.Call, form url.Values) (outcome, error) {
	d, ctx, me := h.Directory, c.Context(), actor(c)
	if me.Token != "" { // or a narrow token could make a wide one
		return outcome{}, c.Principal().Deny("change the account")
	}
	switch form.Get("action") {
	case "email":
		_, err := d.SetUser(ctx, me, me.Name, api.UserRequest{Email: new(strings.TrimSpace(form.Get("email")))})
		return outcome{Done: "Your address is saved."}, err
	case "password":
		if err := checkRepeated(form); err != nil {
			return outcome{}, err
		}
		session, err := d.ChangePassword(ctx, me, c.Client(), form.Get("old"), form.Get("password"))
		if err == nil {
			setSession(c, session)
		}
		return outcome{redirect: "/-/profile?changed"}, err
	case "token":
		token, err := d.NewToken(ctx, me, me.Name, api.TokenRequest{Label: form.Get("label"), Scope: form.Get("scope"), TTL: form.Get("ttl")})
		return outcome{Done: "Copy the token now. It is not shown again.", Secret: token.Secret}, err
	case "revoke":
		return outcome{Done: "The token is revoked."}, d.RevokeToken(ctx, me, me.Name, form.Get("id"))
	}
	return outcome{}, errAction(form)
}
