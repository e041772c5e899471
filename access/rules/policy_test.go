package rules_test

import (
	"slices"
	"testing"

	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/authz"
)

// TestCachedRightsFollowTheState: a slow request may still decide by the state with which it began.
func TestCachedRightsFollowTheState(t *testing.T) {
	a, _, _ := ThreeReplicas(t)
	ann := rules.Caller{User: Got(a.Accounts.FindUser("ann"))}
	a.Restrict("Pay", "ann")
	before := Got(a.Directory.Current())
	a.Restrict("Pay", "bob")
	after := Got(a.Directory.Current())
	for i, s := range []*directory.State{before, after, before, after} {
		reads := a.Rules.Principal(s, ann).CanRead("Pay")
		if reads != (s == before) {
			t.Errorf("step %d: ann reads: %v", i, reads)
		}
	}
}

func TestPlannedRulesStayInTheirRulebook(t *testing.T) {
	a, _, _ := ThreeReplicas(t)
	a.Restrict("Pay", "ann")
	a.Restrict("Crew", "ann,bob")
	operator := authz.Credentials{Operator: true}.Principal()
	planning, other := Got(a.Rules.Rulebook(operator)), Got(a.Rules.Rulebook(operator))
	Got(planning.Follow("Pay", "Crew/Pay", false))
	planned, present := planning.Compare("Pay/List", "Crew/Pay/List"), other.Compare("Pay/List", "Crew/Pay/List")
	if len(planned.Gain) != 0 || !slices.Equal(present.Gain, []string{"bob"}) {
		t.Errorf("with the plan %+v, and without %+v", planned, present)
	}
	a.WantReaders("Crew/Pay/List", "ann bob")
	a.Must(planning.Save(t.Context()))
	a.WantReaders("Crew/Pay/List", "ann")
}
