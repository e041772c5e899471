package web

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/invitations"
	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

func (h *Handler) adminRoutes() []route.Route {
	users := screen[people]{"users", i18n.Mark("Users"), h.people, h.inviteUser}
	user := screen[account]{"user", i18n.Mark("Users"), func(c route.Call) (account, error) { return h.account(c.Var("id")) }, h.changeUser}
	groups := screen[groupList]{"groups", i18n.Mark("Groups"), h.groupList, h.changeGroups}
	folders := screen[[]rules.Description]{"rules", i18n.Mark("Access rules"), h.describeRules, h.changeRules}
	settings := screen[sharingSettings]{"sharing settings", i18n.Mark("Sharing"), h.forOwners.settings, h.forOwners.changeSettings}
	changes := screen[api.List[audit.Entry]]{name: "audit", title: i18n.Mark("Audit log"), load: h.auditEntries}
	return slices.Concat(
		users.routes(h, "/-/admin/users", authz.Admin, "Shows all users."),
		user.routes(h, "/-/admin/users/{id}", authz.Admin, "Shows a user."),
		groups.routes(h, "/-/admin/groups", authz.Admin, "Shows all groups."),
		folders.routes(h, "/-/admin/rules", authz.Admin, "Shows all access rules."),
		settings.routes(h, "/-/admin/sharing", authz.Admin, "Shows the personal folders and the guest links."),
		changes.routes(h, "/-/admin/audit", authz.Admin, "Shows the changes of users, groups, tokens and rules."),
	)
}

// people are the users, and the links that still work.
type people struct {
	Users       []api.User
	Invitations []api.OpenInvitation
	Openings    map[string][]rules.Opening // of the external users, by ID
}

func (h *Handler) people(route.Call) (p people, err error) {
	p.Users, err = h.Accounts.Users()
	if err != nil {
		return p, err
	}
	p.Openings = map[string][]rules.Opening{}
	for _, u := range p.Users {
		if !u.IsExternal {
			continue
		}
		p.Openings[u.ID], err = h.Rules.OpeningsOf(u.ID)
		if err != nil {
			return p, err
		}
	}
	p.Invitations, err = h.Invitations.List()
	return p, err
}

func (h *Handler) inviteUser(c route.Call, form url.Values) (outcome, error) {
	if form.Has("revoke") {
		err := h.Invitations.Revoke(c.Context(), actor(c), form.Get("revoke"))
		return outcome{Done: i18n.Mark("The link is revoked.")}, err
	}
	if form.Has("people") {
		terms := invitations.Terms{Role: api.Role(form.Get("role")), IsExternal: form.Has("external")}
		return h.inviteAll(c, form.Get("people"), terms)
	}
	return h.showLink(c, api.InvitationRequest{
		Name: strings.TrimSpace(form.Get("name")), DisplayName: form.Get("display"), Role: api.Role(form.Get("role")),
	})
}

func (h *Handler) changeUser(c route.Call, form url.Values) (outcome, error) {
	ctx, me := c.Context(), actor(c)
	u, err := h.Accounts.UserByID(c.Var("id"))
	if err != nil {
		return outcome{}, err
	}
	action, role := form.Get("action"), api.Role(form.Get("role"))
	if u.ID == me.User && (action == "remove" || action == "suspend" || action == "save" && role != api.RoleAdmin) {
		return outcome{}, api.Refuse(http.StatusConflict, "self", "ask another admin to do it", "this would lock you out")
	}
	switch action {
	case "save":
		if u.ID == me.User && form.Get("email") != u.Email {
			return outcome{}, api.BadRequest("email", "change your own address under Your account, which asks for your password")
		}
		request := api.UserRequest{
			Name: form.Get("name"), DisplayName: optional(form, "display"), Role: role, Email: new(form.Get("email")),
		}
		if isExternal := form.Has("external"); isExternal != form.Has("was_external") { // so an old form keeps a newer mark
			request.IsExternal = &isExternal
		}
		_, notes, err := h.setUser(c, u.Name, request)
		return outcome{Done: i18n.Mark("Saved."), Notes: notes}, err
	case "link":
		return h.showLink(c, api.InvitationRequest{Name: u.Name})
	case "revoke":
		return outcome{Done: i18n.Mark("The token is revoked.")}, h.Accounts.RevokeToken(ctx, me, u.Name, form.Get("id"))
	case "suspend":
		return outcome{Done: i18n.Mark("%s is suspended."), about: []any{u.Name}}, h.Logins.Suspend(ctx, me, u.Name)
	case "resume":
		return outcome{Done: i18n.Mark("%s can log in again."), about: []any{u.Name}}, h.Logins.Resume(ctx, me, u.Name)
	case "factor":
		notes, err := h.endingTokens(u.Name, func() error { return h.Logins.ResetFactor(ctx, me, u.Name) })
		return outcome{Done: i18n.Mark("The second factor is reset."), Notes: notes}, err
	case "remove":
		return outcome{redirect: "/-/admin/users"}, h.Accounts.RemoveUser(ctx, me, u.Name)
	}
	return outcome{}, errAction(form)
}

// groupList is the groups, and the users who can be put into them.
type groupList struct {
	Groups []api.Group
	Users  []api.User // by login, whatever the capitals
}

// IsExternal reports whether the user with a login is external.
func (l groupList) IsExternal(login string) bool {
	at, found := slices.BinarySearchFunc(l.Users, strings.ToLower(login), func(u api.User, login string) int {
		return strings.Compare(strings.ToLower(u.Name), login)
	})
	return found && l.Users[at].IsExternal
}

func (h *Handler) groupList(route.Call) (groupList, error) {
	all, err := h.roster()
	return groupList{all.groups, all.users}, err
}

// offerGroupName refuses the name of a new group if only a similar one is valid, and puts that into form.
func (h *Handler) offerGroupName(form url.Values, name string) error {
	name = strings.TrimPrefix(name, "@")
	all, err := h.roster()
	similar := directory.NameLike(name, "-")
	if err != nil || all.isGroup(name) || similar == name || similar == "" {
		return err
	}
	form.Set("group", similar)
	return &api.Error{
		Status: http.StatusBadRequest, Code: "offer",
		Detail: i18n.Phrase("the name of a group is one word"), Next: i18n.Format("add it as “%s”, or choose another name", similar),
	}
}

func (h *Handler) changeGroups(c route.Call, form url.Values) (outcome, error) {
	group := strings.TrimSpace(form.Get("group"))
	if form.Has("delete") {
		return outcome{Done: i18n.Mark("The group is removed.")}, h.Accounts.RemoveGroup(c.Context(), actor(c), group)
	}
	if err := h.offerGroupName(form, group); err != nil {
		return outcome{}, err
	}
	known, err := h.roster()
	if err != nil {
		return outcome{}, err
	}
	added, guesses := known.loginsIn(form.Get("add"))
	if len(guesses) > 0 {
		if q := ask(form, guesses, survey{}); q != nil {
			return outcome{Question: q}, nil
		}
	}
	request := api.GroupRequest{Add: added, Remove: form["remove"], RemoveOutside: form["remove_outside"]}
	outside := strings.TrimSpace(form.Get("outside"))
	if outside != "" {
		request.AddOutside = []string{outside}
	}
	notes, err := h.changeMembers(c, group, request)
	return outcome{Done: i18n.Mark("Saved."), Notes: notes}, err
}

func (h *Handler) describeRules(route.Call) ([]rules.Description, error) { return h.Rules.Describe() }

func (h *Handler) changeRules(c route.Call, form url.Values) (outcome, error) {
	folder := strings.TrimSpace(form.Get("folder"))
	if form.Has("delete") {
		return h.takeRemoval(c, form, folder)
	}
	request := api.RuleRequest{Folder: folder, Read: listOf(form.Get("read")), Write: listOf(form.Get("write"))}
	change, err := h.Rules.PlanRule(c.Principal(), request)
	if err != nil {
		return outcome{}, err
	}
	return h.takeChange(c, form, change, nil)
}
