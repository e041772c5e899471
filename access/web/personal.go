package web

import (
	"net/url"
	"strings"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// personalHandler leads users to their folders, and lets admins switch those on.
type personalHandler struct{ *Config }

// routes takes what asks a browser to log in.
func (h personalHandler) routes(challenge route.Func) []route.Route {
	return []route.Route{
		forAdmins("GET", "access/personal", "Describes the personal folders.", route.Returns(func(route.Call) (api.Personal, error) {
			return h.Personal.Describe()
		})),
		forAdmins("PUT", "access/personal", "Switches personal folders on or off.", route.JSON(h.put)),
		{
			Method: "POST", Path: route.V1 + "access/personal/mine", Summary: "Returns the caller's personal folder, and makes it if need be.",
			Permission: authz.Account, Handler: route.Returns(h.ownFolder),
		}, {
			Method: "GET", Path: "/-/personal", Summary: "Leads to the caller's personal folder.",
			Permission: authz.Account, Challenge: challenge,
			Handler: route.Handler{Response: route.Media("text/html"), Serve: h.openOwnFolder},
		},
	}
}

func (h personalHandler) ownFolder(c route.Call) (api.PersonalFolder, error) {
	folder, err := h.Personal.Claim(c.Context(), c.Principal())
	return api.PersonalFolder{Folder: folder, Owner: actor(c).Name}, err
}

func (h personalHandler) openOwnFolder(c route.Call) error {
	folder, err := h.Personal.Claim(c.Context(), c.Principal())
	if err != nil {
		return err
	}
	c.NoStore()
	c.Redirect(route.PagePath(folder))
	return nil
}

func (h personalHandler) put(c route.Call, request api.PersonalRequest) (api.Personal, error) {
	settings, notes, err := h.set(c, request)
	if settings.Enabled {
		notes = append(notes, personalCosts()...)
	}
	settings.Warnings = append(settings.Warnings, api.Map(notes, i18n.Message.String)...)
	return settings, err
}

// personalCosts is what an admin must know at the switch.
func personalCosts() []i18n.Message {
	return []i18n.Message{
		i18n.Format("with personal folders, only admins can clone the wiki with git, because that needs the right to read everything"),
		i18n.Format("each folder in use takes a rule, and there are no new ones once the wiki has %d rules", directory.MaxRules-directory.ReservedRules),
	}
}

// set returns the new settings with warnings of copies, and notes about what stays open.
func (h personalHandler) set(c route.Call, request api.PersonalRequest) (settings api.Personal, notes []i18n.Message, err error) {
	if err := h.Personal.Set(c.Context(), actor(c), request); err != nil {
		return settings, nil, err
	}
	settings, err = h.Personal.Describe()
	if err != nil {
		return settings, nil, err
	}
	if settings.Enabled {
		settings.Warnings = h.Warnings(c.Context(), settings.Parent)
	}
	open, err := h.Personal.OpenToVisitors()
	if err != nil || settings.Enabled && settings.Outside {
		return settings, nil, err
	}
	if len(open) > 0 {
		notes = append(notes, i18n.Format("these rules in personal folders still admit visitors: %s", nameList(open)))
	}
	open, err = h.Rules.PersonalRulesForExternal()
	if len(open) > 0 {
		notes = append(notes, i18n.Format("these rules in personal folders still admit external users: %s", nameList(open)))
	}
	return settings, notes, err
}

// sharingSettings is the page on which admins allow personal folders and guest links.
type sharingSettings struct {
	Personal api.Personal
	Costs    []i18n.Message
	Guests   guestSection
}

func (h personalHandler) settings(c route.Call) (shown sharingSettings, err error) {
	shown.Costs = personalCosts()
	shown.Personal, err = h.Personal.Describe()
	if err != nil {
		return shown, err
	}
	settings, err := h.Guests.Settings()
	if err != nil {
		return shown, err
	}
	shown.Guests.Allowed, shown.Guests.MayRevoke = settings.Allowed, true
	shown.Guests.Links, err = h.Guests.List(c.Principal(), "")
	return shown, err
}

func (h personalHandler) changeSettings(c route.Call, form url.Values) (outcome, error) {
	if form.Has("revoke") {
		return guestHandler(h).takeRevocation(c, form)
	}
	switch form.Get("action") {
	case "guests":
		return outcome{Done: i18n.Mark("Saved.")}, h.Guests.SetSettings(c.Context(), actor(c), api.GuestSettings{Allowed: form.Has("allowed")})
	case "personal":
		settings, notes, err := h.set(c, api.PersonalRequest{
			Enabled: form.Has("enabled"), Parent: strings.TrimSpace(form.Get("parent")), Outside: new(form.Has("outside")),
		})
		return outcome{Done: i18n.Mark("Saved."), Notes: notes, Warnings: settings.Warnings}, err
	}
	return outcome{}, errAction(form)
}
