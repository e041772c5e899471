package access

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
)

func TestLoginEndsEverywhere(t *testing.T) {
	for name, end := range map[string]func(a, b *replica, s Session){
		"logout": func(a, _ *replica, s Session) { a.must(a.Logout(requestWith(s))) },
		"password": func(a, _ *replica, s Session) {
			got(a.ChangePassword(t.Context(), a.browser(s).Identity, Client{}, goodPassword, "other words here"))
		},
		"removal": func(a, _ *replica, _ Session) { a.must(a.RemoveUser(t.Context(), byOperator, "ann")) },
		"expiry":  func(_, b *replica, _ Session) { b.setClockAhead(passwordSession) },
	} {
		a, b, c := threeReplicas(t)
		a.set("ann", api.UserRequest{Password: goodPassword})
		heal(a, b, c)
		session := got(c.login("ann", goodPassword))
		before := b.browser(session).Name
		end(a, b, session)
		if heal(a, b); before != "ann" || b.browser(session).User != "" {
			t.Errorf("%s: logged in as %q before, and %q after", name, before, b.browser(session).Name)
		}
	}
}

func TestLinks(t *testing.T) {
	a, b, _ := threeReplicas(t)
	invite := func(by route.Identity, name string) string {
		code, _, err := a.Invite(t.Context(), by, api.InvitationRequest{Name: name})
		a.must(err)
		return code
	}
	first, second := invite(byOperator, ""), invite(byOperator, "")
	wantError(t, failure(b.Redeem(t.Context(), first, SignUp{Name: "ann", Password: goodPassword})), "already")
	admin := b.browser(got(b.Redeem(t.Context(), first, SignUp{Name: "root", Password: goodPassword})))
	heal(a, b)
	reset, orphaned, late := invite(admin.Identity, "ann"), invite(admin.Identity, "bob"), invite(byOperator, "bob")
	if !admin.Can(route.Admin) || a.browser(Session{Value: reset}).User != "" {
		t.Errorf("the first admin is %+v, or a link is a login", admin)
	}
	session := got(a.Redeem(t.Context(), reset, SignUp{Password: goodPassword}))
	for _, code := range []string{first, second, reset, session.Value, late[:len(late)-4]} {
		wantError(t, failure(a.Invited(code)), "used up")
	}
	a.must(a.RemoveUser(t.Context(), byOperator, "root"))
	wantError(t, failure(a.Invited(orphaned)), "used up")
	got(a.Invited(late))
	a.setClockAhead(linkTTL)
	wantError(t, failure(a.Invited(late)), "expired")
}

func TestGuessesAreLimited(t *testing.T) {
	limiter, now := newAttempts(), time.Now()
	for range 10 * freeAttempts {
		got(limiter.begin(now, "192.0.2.1", "ann"))() // successful logins are free
	}
	for i := range freeAttempts {
		got(limiter.begin(now, fmt.Sprint("2001:db8::", i), fmt.Sprint("user", i)))
	}
	wantError(t, failure(limiter.begin(now, "2001:db8::ffff", "bob")), "too many")
	for i := range 5 * freeAttempts {
		got(limiter.begin(now, fmt.Sprint("192.0.2.", i), "ann"))
	}
	wantError(t, failure(limiter.begin(now, "198.51.100.1", "ANN~")), "too many")
	got(limiter.begin(now.Add(attemptEvery), "198.51.100.1", "ann"))

	full := newHasher()
	for range cap(full.admitted) {
		full.admitted <- struct{}{}
	}
	wantError(t, failure(full.verify(t.Context(), goodPassword, password{})), "at once")
}

func TestRights(t *testing.T) {
	a, _, _ := threeReplicas(t)
	a.add("root", api.RoleAdmin)
	a.add("rita", api.RoleReader)
	a.restrict("/", "users")
	a.restrict("Pay", "ann")
	a.restrict("Pay/Open", "everyone")
	scoped := func(name, scope string) route.Principal {
		return a.bearer(got(a.NewToken(t.Context(), byOperator, name, api.TokenRequest{Scope: scope, TTL: "1h"})))
	}
	for i, c := range []struct {
		route.Principal
		want string // for Payroll, Pay, a file in Pay, a page in Pay/Open; and administration
	}{
		{a.visitor(), "---w-"}, {a.Identify(nil, route.Credentials{}), "---r-"}, {a.Identify(nil, route.Credentials{EditToken: true}), "w--w-"},
		{scoped("ann", ""), "wwww-"}, {scoped("ann", "read"), "rrrr-"}, {scoped("bob", ""), "w--w-"}, {scoped("rita", ""), "r--r-"},
		{scoped("root", ""), "wwwwa"}, {scoped("root", "write"), "wwww-"}, {scoped("root", "read"), "rrrr-"},
		{a.bearer(api.Token{Secret: a.token("root").Secret + "x"}), "-----"},
	} {
		have := []byte("-----")
		for at, name := range []string{"Payroll", "Pay", "-/files/Pay/a.pdf", "Pay/Open/Page"} {
			if c.CanWrite(name) {
				have[at] = 'w'
			} else if c.CanRead(name) {
				have[at] = 'r'
			}
		}
		if c.Can(route.Admin) {
			have[4] = 'a'
		}
		if string(have) != c.want {
			t.Errorf("case %d (%s): %s, want %s", i, c.Name, have, c.want)
		}
	}
	brief := got(a.NewToken(t.Context(), byOperator, "ann", api.TokenRequest{TTL: "1h"}))
	a.setClockAhead(time.Hour)
	wantError(t, a.bearer(brief).CheckWrite("Pay/Open"), "expired")
}

func TestExternalIdentities(t *testing.T) {
	a, b, _ := threeReplicas(t)
	a.group("crew", "", "")
	a.restrict("Crew", "@crew,ann")
	claims := Claims{Issuer: "https://id.example", Subject: "7", Name: "ann", Groups: []string{"/Crew"}}
	session := got(a.LoginExternal(t.Context(), claims))
	got(b.LoginExternal(t.Context(), claims))
	heal(a, b)
	b.wantReaders("Crew", "ann ann-2")
	claims.Groups, claims.Name = nil, "renamed"
	got(a.LoginExternal(t.Context(), claims))
	if p := a.browser(session); p.Name != "ann-2" || p.CanRead("Crew") {
		t.Errorf("after leaving the group: %+v", p)
	}
	a.must(a.RemoveUser(t.Context(), byOperator, "ann-2"))
	wantError(t, failure(a.LoginExternal(t.Context(), claims)), "was removed")
}

func TestBadInputChangesNothing(t *testing.T) {
	a, _, _ := threeReplicas(t)
	ctx, before := t.Context(), a.store.LastArrival()
	add := func(name string, role api.Role, password string) error {
		return failure(a.AddUser(ctx, byOperator, api.UserRequest{Name: name, Role: role, Password: password}))
	}
	rule := func(folder, who string, confirm bool) error {
		return failure(a.SetRule(ctx, byOperator, api.RuleRequest{Folder: folder, Read: []string{users}, Write: strings.Fields(who), Confirm: confirm}))
	}
	for text, err := range map[string]error{
		`"ANN" already`:      add("ANN", api.RoleReader, goodPassword),
		"reserved":           add("Everyone", api.RoleReader, ""),
		"no valid name":      add("a,b", api.RoleReader, ""),
		"none of reader":     add("kim", "boss", ""),
		"too short":          add("kim", api.RoleReader, "short"),
		"easy to guess":      add("kim", api.RoleReader, "Password123!"),
		"line break":         add("kim", api.RoleReader, "first line\nsecond"),
		`no group "crew"`:    rule("Pay", "ann @crew", true),
		`no user "kim"`:      rule("Pay", "kim", true),
		"write: name 1":      rule("Pay", "", true),
		"folder: it is":      rule("", "ann", true),
		"no rule":            a.RemoveRule(ctx, byOperator, "Pay"),
		`no user "zed"`:      a.ChangeGroup(ctx, byOperator, "crew", api.GroupRequest{Add: []string{"ann", "zed"}}),
		"no address":         failure(a.SetUser(ctx, byOperator, "ann", api.UserRequest{Role: api.RoleAdmin, Email: new("a@b\r\nBcc: c@d")})),
		"more than the role": failure(a.NewToken(ctx, byOperator, "ann", api.TokenRequest{Scope: "admin"})),
		"no duration":        failure(a.NewToken(ctx, byOperator, "ann", api.TokenRequest{TTL: "-1h"})),
	} {
		wantError(t, err, text)
	}
	a.lacking = []string{"laptop"}
	wantError(t, rule("Pay", "ann", true), "access rules: laptop")
	if a.store.LastArrival() != before {
		t.Error("something was written")
	}
}

func TestOnlyAdminsSetEasyPasswords(t *testing.T) {
	a, _, _ := threeReplicas(t)
	kim, err := a.AddUser(t.Context(), byOperator, api.UserRequest{Name: "kim", Role: api.RoleReader, Password: "Summer2026!"})
	if err != nil || kim.Warning == "" {
		t.Fatalf("%+v, %v", kim, err)
	}
	a.must(failure(a.login("kim", "Summer2026!")))
	self := route.Identity{User: kim.ID, Name: kim.Name}
	wantError(t, failure(a.ChangePassword(t.Context(), self, Client{}, "Summer2026!", "Winter2026!")), "too easy")
}

func FuzzTicket(f *testing.F) {
	f.Add(base64.RawURLEncoding.EncodeToString(append(bytes.Repeat([]byte{7}, 64), `{"u":"a","e":9999999999}`...)))
	member := storage.NodeID(ed25519.NewKeyFromSeed(make([]byte, 32)).Public().(ed25519.PublicKey))
	f.Fuzz(func(t *testing.T, text string) {
		if parsed, signed := parseTicket(forSession, text); signed && parsed.Node == member {
			t.Errorf("a forged ticket: %+v", parsed)
		}
	})
}
