package access

import (
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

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
