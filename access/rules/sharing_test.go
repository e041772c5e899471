package rules_test

import (
	"slices"
	"testing"

	. "github.com/erwik/erwik/access/accesstest"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// TestSharingGivesNoRight: a form that is saved as it is shown changes nobody's rights.
func TestSharingGivesNoRight(t *testing.T) {
	a, b, c := ThreeReplicas(t)
	for _, name := range []string{"kim", "lou", "max"} {
		a.Add(name, api.RoleEditor)
	}
	a.Group("deck", "kim", "")
	Got(a.SetRule(api.RuleRequest{Folder: "Mixed", Read: []string{"@deck", "lou"}, Write: []string{"kim", "max"}}))
	Heal(a, b, c)
	a.Restrict("Split", "kim,lou")
	b.Restrict("Split", "lou,max")
	Heal(a, b, c)
	operator := authz.Credentials{Operator: true}.Principal()
	for _, folder := range []string{"Mixed/Below", "Mixed", "Split", "Free"} {
		before, shown := Got(a.Rules.Rights(operator, folder, true)), Got(a.Rules.SharingOf(folder))
		Got(Got(a.Rules.PlanLevels(operator, folder, shown)).Save(t.Context()))
		after := Got(a.Rules.Rights(operator, folder, true))
		if !slices.Equal(before.Readers, after.Readers) || !slices.Equal(before.Writers, after.Writers) {
			t.Errorf("%s: %+v became %+v", folder, before, after)
		}
		a.Restrict(folder, "max")
		WantError(t, Failure(a.Rules.PlanLevels(operator, folder, shown)), "changed this rule meanwhile")
	}
}
