package web

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

func forAdmins(method, path, summary string, handler route.Handler, query ...route.Param) route.Route {
	return route.Route{
		Method: method, Path: route.V1 + path, Summary: summary, Permission: authz.Admin, Limit: route.Costly, Handler: handler, Query: query,
	}
}

// forSharers is [forAdmins] for a route that the owners of personal folders may use, too.
func forSharers(method, path, summary string, handler route.Handler, query ...route.Param) route.Route {
	r := forAdmins(method, path, summary, handler, query...)
	r.Permission = authz.Share
	return r
}

// listing responds with a whole list; the limits of package access keep it short.
func listing[T any](read func(route.Call) ([]T, error)) route.Handler {
	return route.Returns(func(c route.Call) (api.List[T], error) {
		items, err := read(c)
		return api.ListOf(items, ""), err
	})
}

func (h *Handler) userRoutes() []route.Route {
	return []route.Route{
		forAdmins("GET", "users", "Lists all users.", listing(func(route.Call) ([]api.User, error) { return h.Accounts.Users() })),
		forAdmins("POST", "users", "Adds a user.", route.JSON(h.postUser)),
		forAdmins("GET", "users/{user}", "Describes a user.", route.Returns(func(c route.Call) (api.User, error) {
			return h.Accounts.User(c.Var("user"))
		})),
		forAdmins("PATCH", "users/{user}", "Changes a user.", route.JSON(func(c route.Call, r api.UserRequest) (api.User, error) {
			user, notes, err := h.setUser(c, c.Var("user"), r)
			c.Warn(api.Map(notes, i18n.Message.String)...)
			return user, err
		})),
		forAdmins("DELETE", "users/{user}", "Removes a user, with all logins and tokens.", route.NoContent(func(c route.Call) error {
			return h.Accounts.RemoveUser(c.Context(), actor(c), c.Var("user"))
		})),
		forAdmins("GET", "users/{user}/tokens", "Lists the tokens of a user.", listing(func(c route.Call) ([]api.Token, error) {
			return h.Accounts.Tokens(c.Var("user"))
		})),
		forAdmins("POST", "users/{user}/tokens", "Creates a token.", route.JSON(func(c route.Call, r api.TokenRequest) (api.Token, error) {
			return h.Accounts.NewToken(c.Context(), actor(c), c.Var("user"), r)
		})),
		forAdmins("DELETE", "users/{user}/tokens/{id}", "Revokes a token.", route.NoContent(func(c route.Call) error {
			return h.Accounts.RevokeToken(c.Context(), actor(c), c.Var("user"), c.Var("id"))
		})),
		forAdmins("POST", "invitations", "Creates a link with which a person chooses a password.", route.JSON(h.invite)),
		forAdmins("GET", "groups", "Lists all groups.", listing(func(route.Call) ([]api.Group, error) { return h.Accounts.Groups() })),
		forAdmins("PATCH", "groups/{group}", "Adds and removes members of a group.", route.NoContent(h.changeGroup).Accepts(route.Of[api.GroupRequest]())),
		forAdmins("DELETE", "groups/{group}", "Removes a group.", route.NoContent(func(c route.Call) error {
			return h.Accounts.RemoveGroup(c.Context(), actor(c), c.Var("group"))
		})),
	}
}

func (h *Handler) ruleRoutes() []route.Route {
	return []route.Route{
		forAdmins("GET", "access/rules", "Lists all access rules.", listing(func(route.Call) ([]api.Rule, error) { return h.Rules.List() })),
		forSharers("PUT", "access/rules", "Sets who may read and write a folder.", route.JSON(h.setRule)),
		forSharers("DELETE", "access/rules", "Lets a folder follow its parent again.", route.NoContent(h.removeRule),
			route.String("folder", "The folder; / is the whole wiki.")),
		forAdmins("GET", "access/check", "Explains who may read and write a page.", route.Returns(h.rights),
			route.String("page", "A page or folder.")),
		forAdmins("GET", "access/audit", "Lists the changes of users, groups, tokens and rules.", route.Returns(h.audit),
			route.String("cursor", "The field next of the previous response.")),
	}
}

func (h *Handler) postUser(c route.Call, request api.UserRequest) (api.User, error) {
	defer h.noteClosing(c)()
	return h.Accounts.AddUser(c.Context(), actor(c), request)
}

func (h *Handler) invite(c route.Call, request api.InvitationRequest) (api.Invitation, error) {
	defer h.noteClosing(c)()
	code, expires, err := h.Invitations.Invite(c.Context(), actor(c), request)
	if err != nil {
		return api.Invitation{}, err
	}
	link := h.linkTo(c.Origin(), code)
	ending, err := h.resetNotes(request)
	c.Warn(api.Map(append(h.Outside.Notes(link), ending...), i18n.Message.String)...)
	return api.Invitation{URL: link, Expires: expires}, err
}

// linkTo returns the link with a code, at the public address if there is one.
func (h *Handler) linkTo(origin, code string) string {
	return InvitationLink(cmp.Or(h.URL, origin), code)
}

// InvitationLink returns the link with the code of an invitation, for the wiki at origin.
func InvitationLink(origin, code string) string {
	return strings.TrimSuffix(origin, "/") + invitationPath + "?code=" + code
}

func (h *Handler) changeGroup(c route.Call) error {
	var request api.GroupRequest
	if err := c.Host.ReadJSON(c.W, c.R, &request); err != nil {
		return err
	}
	notes, err := h.changeMembers(c, c.Var("group"), request)
	c.Warn(api.Map(notes, i18n.Message.String)...)
	return err
}

func (h *Handler) rights(c route.Call) (api.Rights, error) {
	rights, err := h.rightsOfPage(c)
	if err != nil {
		return api.Rights{}, err
	}
	rights.GuestLinks, err = h.Guests.Active(c.Principal(), strings.Trim(rights.Path, "/"))
	return rights.Rights, err
}

func (h *Handler) rightsOfPage(c route.Call) (rules.Rights, error) {
	return h.Rules.Rights(c.Principal(), c.Query("page"), !h.EditToken)
}

const auditLength = 200

func (h *Handler) audit(c route.Call) (api.List[api.AuditEntry], error) {
	list, err := h.auditEntries(c)
	items := api.Map(list.Items, func(e audit.Entry) api.AuditEntry { return e.AuditEntry })
	return api.List[api.AuditEntry]{Items: items, Next: list.Next}, err
}

func (h *Handler) auditEntries(c route.Call) (list api.List[audit.Entry], err error) {
	skip, err := strconv.ParseUint(cmp.Or(c.Query("cursor"), "0"), 10, 30)
	if err != nil {
		return list, api.BadRequest("cursor", "%.40q is none that this list has given", c.Query("cursor"))
	}
	entries, more, err := h.Audit.List(int(skip), auditLength)
	if more {
		return api.ListOf(entries, fmt.Sprint(skip+auditLength)), err
	}
	return api.ListOf(entries, ""), err
}
