package authz

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// statusOf returns 0 for no error.
func statusOf(err error) int {
	if err == nil {
		return 0
	}
	if e, ok := errors.AsType[*api.Error](err); ok {
		return e.Status
	}
	return 500
}

func TestRightsWithoutAccounts(t *testing.T) {
	const reader = "public read-some read read-all discover"
	for _, c := range []struct {
		shown Credentials
		want  string
	}{
		{Credentials{}, reader},
		{Credentials{Bearer: "wrong"}, reader},
		{Credentials{Locality: Local}, reader + " monitor"},
		{Credentials{Unlocked: true}, reader + " edit-some edit"},
		{Credentials{EditToken: true}, reader + " edit-some edit"}, // by its cookie
		{Credentials{EditToken: true, Bearer: "token"}, reader + " edit-some edit monitor"},
		{Credentials{Operator: true}, reader + " edit-some edit monitor admin operate share"},
	} {
		var got []string
		for _, permission := range permissions {
			if c.shown.Principal().Can(permission) {
				got = append(got, string(permission))
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%+v: got %v, want %s", c.shown, got, c.want)
		}
	}
}

func TestGrants(t *testing.T) {
	p := Principal{Grants: Grants(0).If(true, permissions...).Without(Admin)}
	for permission, want := range map[Permission]bool{Admin: false, Operate: true, "": false, "root": false} {
		if p.Can(permission) != want {
			t.Errorf("%q: want %t", permission, want)
		}
	}
}

func TestDeny(t *testing.T) {
	ann := Identity{User: "u1", Name: "ann"}
	for _, c := range []struct {
		who    Principal
		status int
		detail string
	}{
		{Principal{}, 401, `you need an account with the right to write "A"`},
		{Principal{Identity: ann}, 403, `the user ann may not write "A"`},
		{Principal{Identity: Identity{"u1", "ann", "t1"}}, 403, `the user ann may not write "A" with this token`},
		{Principal{Identity: ann, Refusal: &api.Error{Status: 401, Detail: i18n.Phrase("revoked")}}, 401, "revoked"},
	} {
		err := c.who.CheckWrite("A")
		if statusOf(err) != c.status || err.Error() != c.detail {
			t.Errorf("got %d %v, want %d %s", statusOf(err), err, c.status, c.detail)
		}
	}
}

func TestLongestFolderDecides(t *testing.T) {
	scope := NewScope(map[string]bool{"HR": false, "HR/Jobs": true})
	p := Principal{Grants: Grants(0).If(true, ReadSome, EditSome), Reads: scope, Writes: scope}
	for name, want := range map[string]bool{
		"Home": true, "HR": false, "HR/Pay": false, "HRM": true, "hr": true, "HR/Jobs": true, "HR/Jobs/Cook": true,
		"HR/Jobs2": false, "-/files/HR/pay.pdf": false, "-/files/HR/Jobs/ad.pdf": true,
	} {
		if p.CanRead(name) != want || (p.CheckWrite(name) == nil) != want {
			t.Errorf("%s: want %t", name, want)
		}
	}
	if nobody := (Principal{}); nobody.CanRead("Home") || nobody.CanWrite("Home") {
		t.Error("a scope counts without the permission")
	}
}

func TestEqualScopesShareTheirKey(t *testing.T) {
	seen := map[string]bool{}
	for _, equal := range [][2]map[string]bool{
		{nil, {"": true, "A": true}},
		{{"A": false}, {"A": false, "A/B": false, "C": true}},
		{{"A": false, "A/B": true}, {"": true, "A": false, "A/B": true}},
		{{"": false}, {"": false, "A": false}},
		{{"": false, "A": true}, {"": false, "A": true, "A/B": true}},
	} {
		a, b := NewScope(equal[0]), NewScope(equal[1])
		if a.Key() != b.Key() || !maps.Equal(maps.Collect(a.Borders()), maps.Collect(b.Borders())) {
			t.Errorf("%v differ", equal)
		}
		if seen[a.Key()] {
			t.Errorf("%v has the key of another scope", equal[0])
		}
		seen[a.Key()] = true
		if want := fmt.Sprint(equal[0]) == "map[:false]"; a.Empty() != want {
			t.Errorf("%v: Empty is not %t", equal[0], want)
		}
	}
}

func TestFolders(t *testing.T) {
	got := slices.Collect(Folders("-/files/A/B/c.png"))
	if !slices.Equal(got, []string{"A/B/c.png", "A/B", "A", ""}) {
		t.Errorf("%q", got)
	}
}

func TestSubjectsAndBuckets(t *testing.T) {
	editor := Principal{Identity: Identity{User: "u1"}, Grants: Grants(0).If(true, Edit, ReadAll)}
	partial, limited := editor, editor
	partial.Grants = partial.Grants.Without(ReadAll)
	limited.Limits = &Limits{Subjects: []string{"orders.*"}, Buckets: []string{"cart"}}
	for what, c := range map[string]struct {
		err  error
		want int
	}{
		"an editor publishes":           {editor.CheckPublish("a.b"), 0},
		"a visitor publishes":           {Principal{}.CheckPublish("a.b"), 401},
		"publishing to a pattern":       {editor.CheckPublish("a.*"), 400},
		"publishing for the wiki":       {editor.CheckPublish("wiki.changed"), 403},
		"publishing for the server":     {editor.CheckPublish("$SYS.x"), 403},
		"publishing within a limit":     {limited.CheckPublish("orders.new"), 0},
		"publishing beyond a limit":     {limited.CheckPublish("orders.new.eu"), 403},
		"replying beyond a limit":       {limited.CheckPublish("_INBOX.x"), 0},
		"receiving changes":             {editor.CheckSubscribe("wiki.changed"), 0},
		"receiving hidden changes":      {partial.CheckSubscribe("wiki.changed"), 403},
		"receiving all but those":       {partial.CheckSubscribe(">"), 0},
		"receiving from the server":     {editor.CheckSubscribe("$SYS.>"), 403},
		"receiving a broken pattern":    {editor.CheckSubscribe("a..b"), 400},
		"receiving within a limit":      {limited.CheckSubscribe("orders.*"), 0},
		"receiving beyond a limit":      {limited.CheckSubscribe("orders.>"), 403},
		"receiving the replies of all":  {limited.CheckSubscribe("_INBOX.>"), 403},
		"using any bucket":              {editor.CheckBucket("any"), 0},
		"using a listed bucket":         {limited.CheckBucket("cart"), 0},
		"using another bucket":          {limited.CheckBucket("carts"), 403},
		"using a bucket without a name": {editor.CheckBucket(""), 400},
	} {
		if statusOf(c.err) != c.want {
			t.Errorf("%s: got %v, want status %d", what, c.err, c.want)
		}
	}
}

func TestGuestIsToldWhatToDeclare(t *testing.T) {
	guest := Principal{Grants: Grants(0).If(true, Edit), Limits: &Limits{Guest: "shop"}}
	e, _ := errors.AsType[*api.Error](guest.CheckBucket("cart"))
	if e == nil || e.Status != 403 || e.Next.String() != "declare it: erwik run --bucket 'cart'" {
		t.Errorf("%+v", e)
	}
}
