package access

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/route"
)

func TestNarrowerRightWins(t *testing.T) {
	a, b, c := threeReplicas(t)
	a.add("cat", api.RoleEditor)
	a.add("dan", api.RoleEditor)
	a.group("crew", "ann", "")
	a.restrict("Crew", "@crew")
	a.restrict("Crew/Open", "everyone")
	a.restrict("Pay", "ann,bob")
	heal(a, b, c)

	a.set("ann", api.UserRequest{Role: api.RoleReader})
	a.must(a.RemoveUser(t.Context(), byOperator, "dan"))
	a.group("crew", "bob", "ann")
	a.restrict("Both", "ann,bob")
	a.restrict("Pay", "bob")
	a.must(a.RemoveRule(t.Context(), byOperator, "Crew/Open"))
	for _, role := range []api.Role{api.RoleAdmin, api.RoleEditor, api.RoleAdmin} { // b's clocks are higher
		b.set("ann", api.UserRequest{Role: role})
		b.set("dan", api.UserRequest{Role: role})
		b.restrict("Both", "bob,cat")
		b.restrict("Crew/Open", "users")
	}
	b.group("crew", "cat", "")
	b.must(b.RemoveRule(t.Context(), byOperator, "Pay"))
	late := b.token("dan")
	heal(a, b, c)

	for _, r := range []*replica{a, b, c} {
		r.wantReaders("Crew/Page", "bob cat")
		r.wantReaders("Crew/Open/Page", "bob cat")
		r.wantReaders("Both", "bob")
		r.wantReaders("Pay/Page", "bob")
		if role := got(r.User("ann")).Role; role != api.RoleReader || r.bearer(late).Can(route.ReadSome) {
			t.Errorf("ann is %s, and the removed user has %+v", role, r.bearer(late))
		}
	}
	if findings := c.Findings(); len(findings) != 3 {
		t.Errorf("want a finding for each of three rules: %v", findings)
	}
	c.restrict("Both", "ann")
	c.wantReaders("Both", "ann")
}

// TestRuleTravelsWithContent: c gets b's log, one commit at a time, and nothing of a, which set the rule.
func TestRuleTravelsWithContent(t *testing.T) {
	a, b, c := threeReplicas(t)
	a.group("crew", "ann bob", "")
	a.restrict("Crew/Plans", "everyone")
	heal(a, b, c)
	a.group("crew", "", "bob")
	a.restrict("Crew", "@crew")
	a.must(a.RemoveRule(t.Context(), byOperator, "Crew/Plans"))
	b.pull(a, 1000)
	b.save("Crew/Plans/One")
	for !c.holds("Crew/Plans/One") {
		c.pull(b, 1)
	}
	c.wantReaders("Crew/Plans/One", "ann")

	before := b.store.LastArrival()
	if b.save("Crew/Two"); b.store.LastArrival() != before+1 {
		t.Error("the rule was copied into one log twice")
	}
	a.restrict("Crew", "users")
	heal(a, b, c)
	c.wantReaders("Crew/Two", "ann bob") // the copy has not become a newer version
}

// TestJoinWaitsForRules: the page is older than its rule, which is in another log.
func TestJoinWaitsForRules(t *testing.T) {
	a, b, c := threeReplicas(t)
	a.save("Pay/List")
	a.restrict("Other", "ann")
	b.restrict("Pay", "ann")
	heal(a, b, c)
	joiner, mate, next := newReplica(t, "joiner"), newReplica(t, "mate"), newReplica(t, "next")
	a.must(errors.Join(mate.join(joiner), joiner.join(a), next.join(joiner)))
	for _, r := range []*replica{joiner, mate, next} {
		r.pull(joiner, 1000)
		r.pull(a, 1000)
		if !r.holds("Pay/List") || !r.Waiting() || r.visitor().Can(route.ReadSome) {
			t.Errorf("%s serves without the rule: %+v", r.store.Name(), r.visitor())
		}
		if !r.Identify(nil, route.Credentials{Operator: true}).Can(route.Admin) {
			t.Error("the operator is locked out")
		}
		r.pull(b, 1000)
		if p := r.visitor(); !p.CanRead("Home") || p.CanRead("Pay/List") {
			t.Errorf("%s with the rule: %+v", r.store.Name(), p)
		}
	}
}

func TestJoinOfTwoWikisWithAccounts(t *testing.T) {
	a, b := newReplica(t, "a"), newReplica(t, "b")
	a.add("ann", api.RoleAdmin)
	a.restrict("Pay", "ann")
	b.lacking = []string{"old"}
	wantError(t, b.join(a), "upgrade those first")
	b.lacking = nil
	b.add("bob", api.RoleAdmin)
	wantError(t, b.join(a), "--merge-accounts")
	b.cfg.MergeAccounts = true
	b.must(b.join(a))
	heal(a, b)
	b.wantReaders("Pay", "ann bob")
}

// TestRandomOrders: no replica ever shows a page that was saved under a rule, and all agree in the end.
func TestRandomOrders(t *testing.T) {
	for seed := range testsize.Pick[uint64](t, 2, 20) {
		random := rand.New(rand.NewPCG(seed, 0))
		a, b, c := threeReplicas(t)
		all, secrets := []*replica{a, b, c}, []string(nil)
		for step := range 100 {
			r, folder, name := all[random.IntN(3)], fmt.Sprint("F", random.IntN(6)), []string{"ann", "bob"}[random.IntN(2)]
			switch page := fmt.Sprint(folder, "/", step); random.IntN(8) {
			case 0:
				r.restrict(folder, name)
			case 1:
				r.set(name, api.UserRequest{Role: roles[random.IntN(3)]})
			case 2, 3:
				if r.save(page); !r.visitor().CanRead(page) {
					secrets = append(secrets, page)
				}
			default:
				r.pull(all[random.IntN(3)], 1+random.IntN(6))
			}
			for _, page := range secrets {
				if r.holds(page) && r.visitor().CanRead(page) {
					t.Fatalf("seed %d, step %d: %s shows %s", seed, step, r.store.Name(), page)
				}
			}
		}
		heal(all...)
		for _, r := range all {
			if have, want := fmt.Sprint(got(r.Users()), got(r.Rules())), fmt.Sprint(got(a.Users()), got(a.Rules())); have != want {
				t.Fatalf("seed %d:\n%s\n%s", seed, have, want)
			}
		}
	}
}
