package rules_test

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/record"
)

// mixedWiki has the ordinary users ann, bob and ted, and the external users eve, fay and gus.
type mixedWiki struct {
	*Replica
	ids     map[string]string // of the users, by login
	entries []string          // all that a rule can name, except ted
}

func newMixedWiki(t *testing.T) mixedWiki {
	w := mixedWiki{Replica: NewReplica(t, "a"), ids: map[string]string{}, entries: []string{directory.Everyone, directory.Users}}
	for _, name := range []string{"ann", "bob", "ted"} {
		w.Add(name, api.RoleEditor)
	}
	for _, name := range []string{"eve", "fay", "gus"} {
		w.AddExternal(name)
	}
	w.Group("staff", "ann bob", "")
	w.Group("mixed", "bob eve", "")
	w.Group("outside", "eve fay", "")
	s := Got(w.Directory.Current())
	for _, name := range []string{"ann", "bob", "eve", "fay", "gus"} {
		w.ids[name] = Got(s.FindUser(name))
		w.entries = append(w.entries, w.ids[name])
	}
	for _, name := range []string{"staff", "mixed", "outside"} {
		w.entries = append(w.entries, Got(s.FindGroup(name)))
	}
	return w
}

// drawRule stores any rule that concurrent changes and moves can leave.
func (w mixedWiki) drawRule(t *rapid.T, folder string) directory.Rule {
	conditions := rapid.SliceOfN(rapid.SliceOfNDistinct(rapid.SampledFrom(w.entries), 0, 4, rapid.ID), 1, 3)
	r := directory.Rule{Read: conditions.Draw(t, "read"), Write: conditions.Draw(t, "write"), Own: true}
	w.Must(w.Directory.PutRule(w.T.Context(), folder, r, record.Note{}))
	return r
}

// who returns the sorted logins of the users with a right.
func (w mixedWiki) who(may func(authz.Principal, string) bool, page string) (logins []string) {
	for name, id := range w.ids {
		if may(w.PrincipalOf(id), page) {
			logins = append(logins, name)
		}
	}
	slices.Sort(logins)
	return logins
}

// among returns the logins in a list of people.
func (w mixedWiki) among(people []string) []string {
	return slices.DeleteFunc(slices.Clone(people), func(name string) bool { return w.ids[name] == "" })
}

func except(all, some []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(name string) bool { return slices.Contains(some, name) })
}

// TestSimplifyingKeepsExternalRights: for any rule, a dialog that adds one person changes nobody else's rights.
func TestSimplifyingKeepsExternalRights(t *testing.T) {
	w, operator := newMixedWiki(t), authz.Credentials{Operator: true}.Principal()
	rapid.Check(t, func(t *rapid.T) {
		w.drawRule(t, "A")
		readers, writers := w.who(authz.Principal.CanRead, "A"), w.who(authz.Principal.CanWrite, "A")
		shown := Got(w.Rules.SharingOf("A"))
		shown.Parties = append(shown.Parties, rules.Party{Name: "ted", Level: rules.LevelWrite})
		saved := Got(Got(w.Rules.PlanLevels(operator, "A", shown)).Save(t.Context()))
		nowRead, nowWrite := w.who(authz.Principal.CanRead, "A"), w.who(authz.Principal.CanWrite, "A")
		if !slices.Equal(nowRead, readers) || !slices.Equal(nowWrite, writers) {
			t.Fatalf("%q read and %q wrote, but %q and %q do under %+v", readers, writers, nowRead, nowWrite, saved)
		}
	})
}

// TestComparisonsNameExternalUsers compares what is said of any two rules with the rights that they give.
func TestComparisonsNameExternalUsers(t *testing.T) {
	w, operator := newMixedWiki(t), authz.Credentials{Operator: true}.Principal()
	rapid.Check(t, func(t *rapid.T) {
		earlier := w.drawRule(t, "A")
		w.drawRule(t, "B")
		book := Got(w.Rules.Rulebook(operator))
		inA, inB := w.who(authz.Principal.CanRead, "A"), w.who(authz.Principal.CanRead, "B")
		change := book.Compare("A", "B")
		if !slices.Equal(w.among(change.Gain), except(inB, inA)) || !slices.Equal(w.among(change.Lose), except(inA, inB)) {
			t.Fatalf("%q read A and %q read B, but the change is %+v", inA, inB, change)
		}
		gain := except(w.who(authz.Principal.CanWrite, "B"), w.who(authz.Principal.CanWrite, "A"))
		if got := book.CompareWriters("A", "B").Gain; !slices.Equal(w.among(got), gain) || len(gain) > 0 && !book.Writers().Widens("A", "B") {
			t.Fatalf("%q gain the right to write, but %q are named", gain, got)
		}
		named := book.Readers("A")
		if slices.Contains(named, "all users") {
			named = append([]string{"ann", "bob"}, named...)
		}
		if named != nil && !slices.Equal(w.among(named), inA) {
			t.Fatalf("%q read A, but %q are named", inA, named)
		}
		if len(except(inA, inB)) > 0 && !w.Rules.Narrowed(Got(w.Directory.Current()), earlier.Read, "B") {
			t.Fatalf("%q are shut out unnoticed", except(inA, inB))
		}

		forEve := Got(w.Rules.Rulebook(w.PrincipalOf(w.ids["eve"])))
		told := forEve.Compare("A", "B")
		if others := except(w.among(slices.Concat(told.Gain, told.Lose, forEve.Readers("A"))), []string{"eve"}); len(others) > 0 {
			t.Fatalf("eve learns of %q", others)
		}
		if (len(told.Gain) > 0) != (len(change.Gain) > 0) || (len(told.Lose) > 0) != (len(change.Lose) > 0) {
			t.Fatalf("eve is told %+v of the change %+v", told, change)
		}
	})
}

func TestAudienceLeavesOutWideLists(t *testing.T) {
	w := newMixedWiki(t)
	everyone, users := []string{directory.Everyone}, []string{directory.Users}
	for want, c := range map[string]directory.Condition{
		"everyone":      {everyone},
		"users":         {everyone, users},
		"ann":           {{w.ids["ann"]}, users},
		"eve and users": {{w.ids["eve"]}, users},
	} {
		w.Must(w.Directory.PutRule(t.Context(), "A", directory.Rule{Read: c, Write: c, Own: true}, record.Note{}))
		lists := strings.Split(Got(w.Rules.Describe())[1].Readers.String(), " and ")
		slices.Sort(lists)
		if got := strings.Join(lists, " and "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRemovalOfAnExternalUserUndoesNoNarrowing(t *testing.T) {
	w := newMixedWiki(t)
	w.Restrict("A", "users")
	for login, want := range map[string]bool{"ann": false, "eve": true} {
		w.Must(w.Accounts.RemoveUser(t.Context(), ByOperator, login))
		earlier := directory.Condition{{directory.Users, w.ids[login]}}
		if got := w.Rules.Narrowed(Got(w.Directory.Current()), earlier, "A"); got != want {
			t.Errorf("%s counts as shut out: %v, want %v", login, got, want)
		}
	}
}

func TestConcurrentVersionsKeepTheMark(t *testing.T) {
	a, b, c := ThreeReplicas(t)
	a.Restrict("/", "users")
	Heal(a, b, c)
	a.Set("ann", api.UserRequest{IsExternal: new(true), Confirm: true})
	b.Set("ann", api.UserRequest{Role: api.RoleAdmin})
	b.Set("ann", api.UserRequest{Email: new("ann@example.org")})
	Heal(a, b, c)
	for _, r := range []*Replica{a, b, c} {
		r.WantReaders("Home", "bob")
	}
	c.Set("ann", api.UserRequest{IsExternal: new(false)})
	Heal(a, b, c)
	a.WantReaders("Home", "ann bob")
}

// A node of the minimum release refuses a join of external users unless the other side says that it confines them.
func TestGreetingNamesAndConfinesExternalUsers(t *testing.T) {
	for r, want := range map[*Replica]string{newMixedWiki(t).Replica: `"external_users":true,"confines":true`, NewReplica(t, "b"): `"confines":true`} {
		if got := string(Got(r.Directory.Greeting())); !strings.Contains(got, want) {
			t.Errorf("got the greeting %s, want %s in it", got, want)
		}
	}
}
