package access_test

import (
	"strings"
	"testing"
	"time"

	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

func TestRights(t *testing.T) {
	a, _, _ := ThreeReplicas(t)
	a.Add("root", api.RoleAdmin)
	a.Add("rita", api.RoleReader)
	a.Restrict("/", "users")
	a.Restrict("Pay", "ann")
	a.Restrict("Pay/Open", "everyone")
	scoped := func(name, scope string) authz.Principal {
		return a.Bearer(Got(a.Accounts.NewToken(t.Context(), ByOperator, name, api.TokenRequest{Scope: scope, TTL: "1h"})))
	}
	for i, c := range []struct {
		authz.Principal
		want string // for Payroll, Pay, a file in Pay, a page in Pay/Open; and administration
	}{
		{a.Visitor(), "---w-"}, {a.Identify(nil, authz.Credentials{}), "---r-"}, {a.Identify(nil, authz.Credentials{EditToken: true}), "w--w-"},
		{scoped("ann", ""), "wwww-"}, {scoped("ann", "read"), "rrrr-"}, {scoped("bob", ""), "w--w-"}, {scoped("rita", ""), "r--r-"},
		{scoped("root", ""), "wwwwa"}, {scoped("root", "write"), "wwww-"}, {scoped("root", "read"), "rrrr-"},
		{a.Bearer(api.Token{Secret: a.Token("root").Secret + "x"}), "-----"},
	} {
		have := []byte("-----")
		for at, name := range []string{"Payroll", "Pay", "-/files/Pay/a.pdf", "Pay/Open/Page"} {
			if c.CanWrite(name) {
				have[at] = 'w'
			} else if c.CanRead(name) {
				have[at] = 'r'
			}
		}
		if c.Can(authz.Admin) {
			have[4] = 'a'
		}
		if string(have) != c.want {
			t.Errorf("case %d (%s): %s, want %s", i, c.Name, have, c.want)
		}
	}
	brief := Got(a.Accounts.NewToken(t.Context(), ByOperator, "ann", api.TokenRequest{TTL: "1h"}))
	a.SetClockAhead(time.Hour)
	WantError(t, a.Bearer(brief).CheckWrite("Pay/Open"), "expired")
}

func TestBadInputChangesNothing(t *testing.T) {
	a, _, _ := ThreeReplicas(t)
	ctx, before := t.Context(), a.Store.LastArrival()
	add := func(name string, role api.Role, password string) error {
		return Failure(a.Accounts.AddUser(ctx, ByOperator, api.UserRequest{Name: name, Role: role, Password: password}))
	}
	rule := func(folder, who string) error {
		return Failure(a.SetRule(api.RuleRequest{Folder: folder, Read: []string{directory.Users}, Write: strings.Fields(who)}))
	}
	for text, err := range map[string]error{
		`"ANN" already`:      add("ANN", api.RoleReader, GoodPassword),
		"reserved":           add("Everyone", api.RoleReader, ""),
		"no valid name":      add("a,b", api.RoleReader, ""),
		"none of reader":     add("kim", "boss", ""),
		"too short":          add("kim", api.RoleReader, "short"),
		"easy to guess":      add("kim", api.RoleReader, "Password123!"),
		"line break":         add("kim", api.RoleReader, "first line\nsecond"),
		`no group "crew"`:    rule("Pay", "ann @crew"),
		`no user "kim"`:      rule("Pay", "kim"),
		"write: name 1":      rule("Pay", ""),
		"folder: it is":      rule("", "ann"),
		"no rule":            a.RemoveRule("Pay"),
		`no user "zed"`:      a.Accounts.ChangeGroup(ctx, ByOperator, "crew", api.GroupRequest{Add: []string{"ann", "zed"}}),
		"no address":         Failure(a.Accounts.SetUser(ctx, ByOperator, "ann", api.UserRequest{Role: api.RoleAdmin, Email: new("a@b\r\nBcc: c@d")})),
		"more than the role": Failure(a.Accounts.NewToken(ctx, ByOperator, "ann", api.TokenRequest{Scope: "admin"})),
		"no duration":        Failure(a.Accounts.NewToken(ctx, ByOperator, "ann", api.TokenRequest{TTL: "-1h"})),
	} {
		WantError(t, err, text)
	}
	if a.Store.LastArrival() != before {
		t.Error("something was written")
	}
}
