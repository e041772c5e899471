package web

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

func (h *Handler) adminRoutes() []route.Route {
	d := h.Directory
	users := screen[[]api.User]{"users", "Users", func(route.Call) ([]api.User, error) { return d.Users() }, h.inviteUser}
	user := screen[account]{"user", "Users", func(c route.Call) (account, error) { return h.account(c.Var("id")) }, h.changeUser}
	groups := screen[[]api.Group]{"groups", "Groups", func(route.Call) ([]api.Group, error) { return d.Groups() }, h.changeGroups}
	rules := screen[[]api.Rule]{"rules", "Access rules", func(route.Call) ([]api.Rule, error) { return d.Rules() }, h.changeRules}
	audit := screen[api.List[api.AuditEntry]]{name: "audit", title: "Audit log", load: h.audit}
	return slices.Concat(
		users.routes(h, "/-/admin/users", route.Admin, "Shows all users."),
		user.routes(h, "/-/admin/users/{id}", route.Admin, "Shows a user."),
		groups.routes(h, "/-/admin/groups", route.Admin, "Shows all groups."),
		rules.routes(h, "/-/admin/rules", route.Admin, "Shows all access rules."),
		audit.routes(h, "/-/admin/audit", route.Admin, "Shows the changes of users, groups, tokens and rules."),
	)
}

func (h *Handler) inviteUser(c route.Call, form url.Values) (outcome, error) {
	return h.showLink(c, api.InvitationRequest{Name: strings.TrimSpace(form.Get("name")), Role: api.Role(form.Get("role"))})
}

func (h *Handler) showLink(c route.Call, request api.InvitationRequest) (outcome, error) {
	link, err := h.invite(c, request)
	done := fmt.Sprintf("Send this link to %s. It works once, until %s.", request.Name, link.Expires.Format("2 January, 15:04 UTC"))
	return outcome{Done: done, Secret: link.URL}, err
}

func (h *Handler) changeUser(c route.Call, form url.Values) (outcome, error) {
	d, ctx, me := h.Directory, c.Context(), actor(c)
	u, err := d.UserByID(c.Var("id"))
	if err != nil {
		return outcome{}, err
	}
	action, role := form.Get("action"), api.Role(form.Get("role"))
	if u.ID == me.User && (action == "remove" || action == "save" && role != api.RoleAdmin) {
		return outcome{}, &route.Error{Status: http.StatusConflict, Code: "self", Detail: "this would lock you out", Next: "ask another admin to do it"}
	}
	switch action {
	case "save":
		_, err := d.SetUser(ctx, me, u.Name, api.UserRequest{Name: form.Get("name"), Role: role, Email: new(form.Get("email"))})
		return outcome{Done: "Saved."}, err
	case "link":
		return h.showLink(c, api.InvitationRequest{Name: u.Name})
	case "revoke":
		return outcome{Done: "The token is revoked."}, d.RevokeToken(ctx, me, u.Name, form.Get("id"))
	case "remove":
		return outcome{redirect: "/-/admin/users"}, d.RemoveUser(ctx, me, u.Name)
	}
	return outcome{}, errAction(form)
}

func (h *Handler) changeGroups(c route.Call, form url.Values) (outcome, error) {
	group := strings.TrimSpace(form.Get("group"))
	if form.Has("delete") {
		return outcome{Done: "The group is removed."}, h.Directory.RemoveGroup(c.Context(), actor(c), group)
	}
	request := api.GroupRequest{Add: listOf(form.Get("add")), Remove: form["remove"]}
	return outcome{Done: "Saved."}, h.Directory.ChangeGroup(c.Context(), actor(c), group, request)
}

func (h *Handler) changeRules(c route.Call, form url.Values) (outcome, error) {
	folder := strings.TrimSpace(form.Get("folder"))
	if form.Has("delete") {
		return outcome{Done: "The rule is removed."}, h.Directory.RemoveRule(c.Context(), actor(c), folder)
	}
	rule, err := h.setRule(c, api.RuleRequest{
		Folder: folder, Read: listOf(form.Get("read")), Write: listOf(form.Get("write")), Confirm: form.Has("confirm"),
	})
	return outcome{Done: "The rule for " + rule.Folder + " is set.", Warnings: rule.Warnings}, err
}
