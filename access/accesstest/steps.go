package accesstest

import (
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/erwik/erwik/access/logins"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
)

// Add adds a user without a password.
func (r *Replica) Add(name string, role api.Role) {
	Got(r.Accounts.AddUser(r.T.Context(), ByOperator, api.UserRequest{Name: name, Role: role}))
}

// AddExternal adds an external editor without a password.
func (r *Replica) AddExternal(name string) {
	Got(r.Accounts.AddUser(r.T.Context(), ByOperator, api.UserRequest{Name: name, Role: api.RoleEditor, IsExternal: new(true), Confirm: true}))
}

// Set changes a user.
func (r *Replica) Set(name string, request api.UserRequest) {
	Got(r.Accounts.SetUser(r.T.Context(), ByOperator, name, request))
}

// Restrict lets only a list with commas read and write a folder.
func (r *Replica) Restrict(folder, who string) {
	list := strings.Split(who, ",")
	Got(r.SetRule(api.RuleRequest{Folder: folder, Read: list, Write: list, Confirm: true}))
}

// Group adds and removes members, whose names spaces separate.
func (r *Replica) Group(name, add, remove string) {
	r.T.Helper()
	r.Must(r.Accounts.ChangeGroup(r.T.Context(), ByOperator, name, api.GroupRequest{Add: strings.Fields(add), Remove: strings.Fields(remove)}))
}

// Token creates a token with the role of its user.
func (r *Replica) Token(name string) api.Token {
	return Got(r.Accounts.NewToken(r.T.Context(), ByOperator, name, api.TokenRequest{}))
}

// Save saves a page.
func (r *Replica) Save(page string) {
	Got(r.Store.Save(r.T.Context(), storage.Draft{Kind: storage.KindPage, Path: page + ".md", Content: []byte("x"), Author: storage.Ident{Name: "x"}}))
}

// Ban bans another replica.
func (r *Replica) Ban(other *Replica) {
	r.Must(r.Store.Ban(r.T.Context(), storage.BanTarget{Node: other.Store.Node(), Name: other.Store.Name()}))
}

// Holds reports whether a page has arrived.
func (r *Replica) Holds(page string) bool { return len(Got(r.Store.Heads(page+".md"))) > 0 }

// Bearer returns the principal of a token.
func (r *Replica) Bearer(token api.Token) authz.Principal {
	return r.Identify(nil, authz.Credentials{Bearer: token.Secret, Unlocked: true})
}

// Visitor returns the principal of somebody without credentials, on a node without an edit token.
func (r *Replica) Visitor() authz.Principal { return r.Bearer(api.Token{}) }

// RequestWith returns a request with the cookie of a login.
func RequestWith(s logins.Session) *http.Request {
	request := httptest.NewRequest("GET", "/", nil)
	request.AddCookie(&http.Cookie{Name: logins.Cookie, Value: s.Value})
	return request
}

// Browser returns the principal of a login.
func (r *Replica) Browser(s logins.Session) authz.Principal {
	return r.Identify(RequestWith(s), authz.Credentials{})
}

// Login logs in by password, always from the same address.
func (r *Replica) Login(name, password string) (logins.Session, error) {
	return r.Logins.Login(r.T.Context(), logins.Client{Address: "192.0.2.1"}, name, password)
}

// Configure changes the settings of logins, and confirms that.
func (r *Replica) Configure(request api.LoginSettingsRequest) {
	request.Confirm = true
	Got(r.Logins.SetSettings(r.T.Context(), ByOperator, request))
}

// ViaProxy returns the principal of somebody whom a trusted proxy names.
func (r *Replica) ViaProxy(name, groups string) authz.Principal {
	options := r.cfg.SSO
	options.UserHeader, options.GroupsHeader = "User", "Groups"
	r.SetSSO(options)
	request := httptest.NewRequest("GET", "/", nil)
	request.Header.Set("User", name)
	request.Header.Set("Groups", groups)
	return r.Identify(request, authz.Credentials{ViaProxy: true})
}

// LinkFor returns the code of a link. With a role, it creates the user.
func (r *Replica) LinkFor(name string, role api.Role) string {
	r.T.Helper()
	code, _, err := r.Invitations.Invite(r.T.Context(), ByOperator, api.InvitationRequest{Name: name, Role: role})
	r.Must(err)
	return code
}

// SetRule sets a rule as the operator.
func (r *Replica) SetRule(request api.RuleRequest) (api.Rule, error) {
	change, err := r.Rules.PlanRule(authz.Credentials{Operator: true}.Principal(), request)
	if err != nil {
		return api.Rule{}, err
	}
	return change.Save(r.T.Context())
}

// RemoveRule removes a rule as the operator.
func (r *Replica) RemoveRule(folder string) error {
	change, err := r.Rules.PlanRemoval(authz.Credentials{Operator: true}.Principal(), folder)
	if err != nil {
		return err
	}
	return Failure(change.Save(r.T.Context()))
}
