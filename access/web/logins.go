package web

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// restrictionRoutes returns the API by which admins see and restrict logins.
func (h *Handler) restrictionRoutes() []route.Route {
	return []route.Route{
		forAdmins("GET", "access/logins", "Shows how people may log in.",
			route.Returns(func(route.Call) (api.LoginSettings, error) { return h.Logins.Settings() })),
		forAdmins("PATCH", "access/logins", "Changes how people may log in.",
			route.JSON(func(c route.Call, r api.LoginSettingsRequest) (api.LoginSettings, error) {
				return h.Logins.SetSettings(c.Context(), actor(c), r)
			})),
		forAdmins("GET", "access/audit/logins", "Lists the latest logins and failed logins of all nodes.",
			route.Returns(h.loginAudit)),
		forAdmins("GET", "users/{user}/logins", "Lists the logins of a user, from all nodes that respond.",
			route.Returns(func(c route.Call) (api.Logins, error) { return h.Logins.List(c.R, c.Var("user")) })),
		forAdmins("DELETE", "users/{user}/logins", "Ends all logins, links and tokens of a user.",
			route.NoContent(func(c route.Call) error {
				return h.warnOfEndedTokens(c, func() error { return h.Logins.EndAllLogins(c.Context(), actor(c), c.Var("user")) })
			})),
		forAdmins("DELETE", "users/{user}/logins/{id}", "Ends one login of a user.",
			route.NoContent(func(c route.Call) error { return h.Logins.EndListedLogins(c.R, actor(c), c.Var("user"), c.Var("id")) })),
		forAdmins("PUT", "users/{user}/suspension", "Suspends a user.",
			route.NoContent(func(c route.Call) error {
				return h.Logins.Suspend(c.Context(), actor(c), c.Var("user"))
			})),
		forAdmins("DELETE", "users/{user}/suspension", "Ends the suspension of a user.",
			route.NoContent(func(c route.Call) error { return h.Logins.Resume(c.Context(), actor(c), c.Var("user")) })),
		forAdmins("DELETE", "users/{user}/second-factor", "Resets the second factor of a user.",
			route.NoContent(func(c route.Call) error {
				return h.warnOfEndedTokens(c, func() error { return h.Logins.ResetFactor(c.Context(), actor(c), c.Var("user")) })
			})),
		forAdmins("GET", "invitations", "Lists the links that still work.",
			listing(func(route.Call) ([]api.OpenInvitation, error) { return h.Invitations.List() })),
		forAdmins("DELETE", "users/{user}/invitation", "Revokes the link of a user.",
			route.NoContent(func(c route.Call) error {
				return h.Invitations.Revoke(c.Context(), actor(c), c.Var("user"))
			})),
	}
}

// loginPages returns the pages on which users and admins see logins, and admins set how people log in.
func (h *Handler) loginPages() []route.Route {
	own := screen[loginList]{"own logins", i18n.Mark("Your logins"), h.ownLogins, h.endOwnLogins}
	ofUser := screen[loginList]{"user logins", i18n.Mark("Users"), h.userLogins, h.endUserLogins}
	settings := screen[api.LoginSettings]{"login settings", i18n.Mark("Logins"), func(route.Call) (api.LoginSettings, error) {
		return h.Logins.Settings()
	}, h.changeLoginSettings}
	audit := screen[logins.Events]{name: "login audit", title: i18n.Mark("Audit log"), load: h.loginEvents}
	return slices.Concat(
		own.routes(h, "/-/profile/logins", authz.Account, "Shows the user's own logins."),
		ofUser.routes(h, "/-/admin/users/{id}/logins", authz.Admin, "Shows the logins of a user."),
		settings.routes(h, "/-/admin/logins", authz.Admin, "Shows how people may log in."),
		audit.routes(h, "/-/admin/audit/logins", authz.Admin, "Shows the latest logins and failed logins."),
	)
}

func (h *Handler) loginEvents(c route.Call) (logins.Events, error) {
	return h.Logins.LatestEvents(c.Context()), nil
}

func (h *Handler) loginAudit(c route.Call) (api.LoginAudit, error) {
	return h.Logins.LoginAudit(c.Context()), nil
}

// loginList is the logins of a user.
type loginList struct {
	api.Logins
	logins.Credentials
	Name   string
	Tokens []api.Token // which end with all logins
}

func (h *Handler) listLogins(c route.Call, user string) (list loginList, err error) {
	u, err := h.Accounts.UserByID(user)
	if err != nil {
		return list, err
	}
	list.Name = u.Name
	list.Credentials, err = h.Logins.CredentialsOf(user)
	if err != nil {
		return list, err
	}
	list.Tokens, err = h.Accounts.Tokens(u.Name)
	if err != nil {
		return list, err
	}
	list.Logins, err = h.Logins.List(c.R, u.Name)
	return list, err
}

func (h *Handler) ownLogins(c route.Call) (loginList, error) {
	if actor(c).Token != "" {
		return loginList{}, c.Principal().Deny("see the logins")
	}
	return h.listLogins(c, actor(c).User)
}

func (h *Handler) userLogins(c route.Call) (loginList, error) { return h.listLogins(c, c.Var("id")) }

func (h *Handler) endOwnLogins(c route.Call, form url.Values) (outcome, error) {
	me := actor(c)
	if me.Token != "" {
		return outcome{}, c.Principal().Deny("end logins")
	}
	if err := h.confirmPassword(c, form); err != nil {
		return outcome{}, err
	}
	return outcome{redirect: "/-/profile/logins"}, h.endLogins(c, me.Name, form)
}

func (h *Handler) endUserLogins(c route.Call, form url.Values) (outcome, error) {
	u, err := h.Accounts.UserByID(c.Var("id"))
	if err != nil {
		return outcome{}, err
	}
	notes, err := h.endingTokens(u.Name, func() error { return h.endLogins(c, u.Name, form) })
	return outcome{Done: i18n.Mark("The logins have ended."), Notes: notes}, err
}

func (h *Handler) endLogins(c route.Call, name string, form url.Values) error {
	switch form.Get("action") {
	case "chosen":
		return h.Logins.EndListedLogins(c.R, actor(c), name, form["id"]...)
	case "all":
		return h.Logins.EndAllLogins(c.Context(), actor(c), name)
	}
	return errAction(form)
}

func (h *Handler) changeLoginSettings(c route.Call, form url.Values) (outcome, error) {
	duration := func(field string) *string {
		text := cmp.Or(strings.TrimSpace(form.Get(field)), "0")
		return &text
	}
	lines := strings.FieldsFunc(form.Get("groups"), func(r rune) bool { return r == '\r' || r == '\n' })
	_, err := h.Logins.SetSettings(c.Context(), actor(c), api.LoginSettingsRequest{
		Lifetime:      duration("lifetime"),
		IdleTimeout:   duration("idle"),
		SecondFactor:  new(form.Get("factor")),
		Passwords:     new(form.Has("passwords")),
		SignUpDomains: new(listOf(form.Get("domains"))),
		SignUpGroups:  &lines,
		InvitedOnly:   new(form.Has("invited")),
		GroupLifetime: duration("claims"),
	})
	return outcome{Done: i18n.Mark("Saved.")}, err
}

// settingsForm returns the fields of the form, as they are set.
func settingsForm(s api.LoginSettings) url.Values {
	unlessOff := func(duration string) []string {
		if duration == "0s" {
			return nil
		}
		return []string{duration}
	}
	form := url.Values{
		"lifetime": {s.Lifetime}, "idle": unlessOff(s.IdleTimeout), "claims": unlessOff(s.GroupLifetime),
		"factor": {s.SecondFactor}, "domains": {strings.Join(s.SignUpDomains, ", ")},
		"groups": {strings.Join(s.SignUpGroups, "\n")},
	}
	if s.Passwords {
		form.Set("passwords", "on")
	}
	if s.InvitedOnly {
		form.Set("invited", "on")
	}
	return form
}
