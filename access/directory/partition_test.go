package directory_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/erwik/erwik/access"
	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage"
)

func TestNarrowerRightWins(t *testing.T) {
	a, b, c := ThreeReplicas(t)
	a.Add("cat", api.RoleEditor)
	a.Add("dan", api.RoleEditor)
	a.Group("crew", "ann", "")
	a.Restrict("Crew", "@crew")
	a.Restrict("Crew/Open", "everyone")
	a.Restrict("Pay", "ann,bob")
	Heal(a, b, c)

	a.Set("ann", api.UserRequest{Role: api.RoleReader})
	a.Must(a.Accounts.RemoveUser(t.Context(), ByOperator, "dan"))
	a.Group("crew", "bob", "ann")
	a.Restrict("Both", "ann,bob")
	a.Restrict("Pay", "bob")
	a.Must(a.RemoveRule("Crew/Open"))
	for _, role := range []api.Role{api.RoleAdmin, api.RoleEditor, api.RoleAdmin} { // b's clocks are higher
		b.Set("ann", api.UserRequest{Role: role})
		b.Set("dan", api.UserRequest{Role: role})
		b.Restrict("Both", "bob,cat")
		b.Restrict("Crew/Open", "users")
	}
	b.Group("crew", "cat", "")
	b.Must(b.RemoveRule("Pay"))
	late := b.Token("dan")
	Heal(a, b, c)

	for _, r := range []*Replica{a, b, c} {
		r.WantReaders("Crew/Page", "bob cat")
		r.WantReaders("Crew/Open/Page", "bob cat")
		r.WantReaders("Both", "bob")
		r.WantReaders("Pay/Page", "bob")
		if role := Got(r.Accounts.User("ann")).Role; role != api.RoleReader || r.Bearer(late).Can(authz.ReadSome) {
			t.Errorf("ann is %s, and the removed user has %+v", role, r.Bearer(late))
		}
	}
	if findings := c.Findings(); len(findings) != 4 {
		t.Errorf("want a finding for each of three rules, and one for the removed admin: %v", findings)
	}
	c.Restrict("Both", "ann")
	c.WantReaders("Both", "ann")
}

// TestRuleTravelsWithContent: c gets b's log, one commit at a time, and nothing of a, which set the rule.
func TestRuleTravelsWithContent(t *testing.T) {
	a, b, c := ThreeReplicas(t)
	a.Group("crew", "ann bob", "")
	a.Restrict("Crew/Plans", "everyone")
	Heal(a, b, c)
	a.Group("crew", "", "bob")
	a.Restrict("Crew", "@crew")
	a.Must(a.RemoveRule("Crew/Plans"))
	b.Pull(a, 1000)
	b.Save("Crew/Plans/One")
	for !c.Holds("Crew/Plans/One") {
		c.Pull(b, 1)
	}
	c.WantReaders("Crew/Plans/One", "ann")

	before := b.Store.LastArrival()
	if b.Save("Crew/Two"); b.Store.LastArrival() != before+1 {
		t.Error("the rule was copied into one log twice")
	}
	a.Restrict("Crew", "users")
	Heal(a, b, c)
	c.WantReaders("Crew/Two", "ann bob") // the copy has not become a newer version
}

// TestJoinWaitsForRules: the page is older than its rule, which is in another log.
func TestJoinWaitsForRules(t *testing.T) {
	a, b, c := ThreeReplicas(t)
	a.Restrict("/", "everyone")
	a.Save("Pay/List")
	a.Restrict("Other", "ann")
	b.Restrict("Pay", "ann")
	Heal(a, b, c)
	joiner, mate, next := NewReplica(t, "joiner"), NewReplica(t, "mate"), NewReplica(t, "next")
	a.Must(errors.Join(mate.Join(joiner), joiner.Join(a), next.Join(joiner)))
	for _, r := range []*Replica{joiner, mate, next} {
		r.Pull(joiner, 1000)
		r.Pull(a, 1000)
		if !r.Holds("Pay/List") || !r.Directory.Waiting() || r.Visitor().Can(authz.ReadSome) {
			t.Errorf("%s serves without the rule: %+v", r.Store.Name(), r.Visitor())
		}
		if !r.Identify(nil, authz.Credentials{Operator: true}).Can(authz.Admin) {
			t.Error("the operator is locked out")
		}
		r.Pull(b, 1000)
		if p := r.Visitor(); !p.CanRead("Home") || p.CanRead("Pay/List") {
			t.Errorf("%s with the rule: %+v", r.Store.Name(), p)
		}
	}
}

func TestWaitForALostNewcomerHasAnEnd(t *testing.T) {
	sponsor, newcomer := NewReplica(t, "sponsor"), NewReplica(t, "newcomer")
	newcomer.Add("ann", api.RoleAdmin)
	newcomer.Restrict("Pay", "ann")
	sponsor.Must(newcomer.Join(sponsor))
	s, err := sponsor.Directory.Current()
	sponsor.Must(err)
	if got := s.Findings(); len(got) != 1 || !strings.Contains(got[0].Do, "erwik network ban "+newcomer.Store.Node().String()) {
		t.Errorf("got %+v", got)
	}
	sponsor.Must(sponsor.Store.Ban(t.Context(), storage.BanTarget{Node: newcomer.Store.Node(), Name: "newcomer"}))
	if sponsor.Directory.Waiting() {
		t.Error("the ban has not ended the wait")
	}
}

func TestJoinOfTwoWikisWithAccounts(t *testing.T) {
	a, b := NewReplica(t, "a"), NewReplica(t, "b")
	a.Add("ann", api.RoleAdmin)
	a.Restrict("Pay", "ann")
	b.Add("bob", api.RoleAdmin)
	WantError(t, b.Join(a), "--merge-accounts")
	b.Restart(func(cfg *access.Config) { cfg.MergeAccounts = true })
	b.Must(b.Join(a))
	Heal(a, b)
	b.WantReaders("Pay", "ann bob")
}

// TestRandomOrders: no replica ever shows a page that was saved under a rule, and all agree in the end.
func TestRandomOrders(t *testing.T) {
	for seed := range testsize.Pick[uint64](t, 2, 20) {
		random := rand.New(rand.NewPCG(seed, 0))
		a, b, c := ThreeReplicas(t)
		all, secrets := []*Replica{a, b, c}, []string(nil)
		for step := range 100 {
			r, folder, name := all[random.IntN(3)], fmt.Sprint("F", random.IntN(6)), []string{"ann", "bob"}[random.IntN(2)]
			switch page := fmt.Sprint(folder, "/", step); random.IntN(8) {
			case 0:
				r.Restrict(folder, name)
			case 1:
				r.Set(name, api.UserRequest{Role: directory.Roles[random.IntN(3)]})
			case 2, 3:
				if r.Save(page); !r.Visitor().CanRead(page) {
					secrets = append(secrets, page)
				}
			default:
				r.Pull(all[random.IntN(3)], 1+random.IntN(6))
			}
			for _, page := range secrets {
				if r.Holds(page) && r.Visitor().CanRead(page) {
					t.Fatalf("seed %d, step %d: %s shows %s", seed, step, r.Store.Name(), page)
				}
			}
		}
		Heal(all...)
		for _, r := range all {
			if have, want := fmt.Sprint(Got(r.Accounts.Users()), Got(r.Rules.List())), fmt.Sprint(Got(a.Accounts.Users()), Got(a.Rules.List())); have != want {
				t.Fatalf("seed %d:\n%s\n%s", seed, have, want)
			}
		}
	}
}
