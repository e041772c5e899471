package access

import (
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
)

func (r *replica) add(name string, role api.Role) {
	got(r.AddUser(r.t.Context(), byOperator, api.UserRequest{Name: name, Role: role}))
}

func (r *replica) set(name string, request api.UserRequest) {
	got(r.SetUser(r.t.Context(), byOperator, name, request))
}

func (r *replica) restrict(folder, who string) {
	list := strings.Split(who, ",")
	got(r.SetRule(r.t.Context(), byOperator, api.RuleRequest{Folder: folder, Read: list, Write: list, Confirm: true}))
}

func (r *replica) group(name, add, remove string) {
	r.t.Helper()
	r.must(r.ChangeGroup(r.t.Context(), byOperator, name, api.GroupRequest{Add: strings.Fields(add), Remove: strings.Fields(remove)}))
}

func (r *replica) token(name string) api.Token {
	return got(r.NewToken(r.t.Context(), byOperator, name, api.TokenRequest{}))
}

func (r *replica) save(page string) {
	got(r.store.Save(r.t.Context(), storage.Draft{Kind: storage.KindPage, Path: page + ".md", Content: []byte("x"), Author: storage.Ident{Name: "x"}}))
}

func (r *replica) ban(other *replica) {
	r.must(r.store.Ban(r.t.Context(), other.store.Node(), other.store.Name()))
}

func (r *replica) holds(page string) bool { return len(got(r.store.Heads(page+".md"))) > 0 }

func (r *replica) bearer(token api.Token) route.Principal {
	return r.Identify(nil, route.Credentials{Bearer: token.Secret, Unlocked: true})
}

func (r *replica) visitor() route.Principal { return r.bearer(api.Token{}) }

func requestWith(s Session) *http.Request {
	request := httptest.NewRequest("GET", "/", nil)
	request.AddCookie(&http.Cookie{Name: Cookie, Value: s.Value})
	return request
}

func (r *replica) browser(s Session) route.Principal {
	return r.Identify(requestWith(s), route.Credentials{})
}

func (r *replica) login(name, password string) (Session, error) {
	return r.Login(r.t.Context(), Client{Address: "192.0.2.1"}, name, password)
}

func (r *replica) configure(request api.LoginSettingsRequest) {
	request.Confirm = true
	got(r.SetLoginSettings(r.t.Context(), byOperator, request))
}

func (r *replica) viaProxy(name, groups string) route.Principal {
	r.folding.Lock() // which the only other reader of these holds
	r.cfg.SSO.UserHeader, r.cfg.SSO.GroupsHeader = "User", "Groups"
	r.folding.Unlock()
	request := httptest.NewRequest("GET", "/", nil)
	request.Header.Set("User", name)
	request.Header.Set("Groups", groups)
	return r.Identify(request, route.Credentials{ViaProxy: true})
}

func (r *replica) linkFor(name string, role api.Role) string {
	r.t.Helper()
	code, _, err := r.Invite(r.t.Context(), byOperator, api.InvitationRequest{Name: name, Role: role})
	r.must(err)
	return code
}
