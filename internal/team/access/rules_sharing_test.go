package access

import (
	"slices"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

// TestSharingGivesNoRight: a form that is saved as it is shown changes nobody's rights, or narrows them.
func TestSharingGivesNoRight(t *testing.T) {
	a, b, c := threeReplicas(t)
	for _, name := range []string{"kim", "lou", "max"} {
		a.add(name, api.RoleEditor)
	}
	a.group("deck", "kim", "")
	got(a.SetRule(t.Context(), byOperator, api.RuleRequest{Folder: "Mixed", Read: []string{"@deck", "lou"}, Write: []string{"kim", "max"}}))
	heal(a, b, c)
	a.restrict("Split", "kim,lou")
	b.restrict("Split", "lou,max")
	heal(a, b, c)
	operator := route.Credentials{Operator: true}.Principal()
	for _, folder := range []string{"Mixed", "Mixed/Below", "Split", "Free"} {
		before, shown := got(a.Rights(operator, folder, true)), got(a.SharingOf(folder))
		got(a.SetRule(t.Context(), byOperator, shown.Request(folder)))
		after := got(a.Rights(operator, folder, true))
		if !slices.Equal(before.Readers, after.Readers) || !slices.Equal(before.Writers, after.Writers) {
			t.Errorf("%s: %+v became %+v", folder, before, after)
		}
		if got(a.SharingOf(folder)).Version == shown.Version {
			t.Errorf("%s: the version has stayed", folder)
		}
	}
}
