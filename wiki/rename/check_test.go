package rename

import (
	"context"
	"errors"
	"maps"
	"slices"
	"testing"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/scoped"
)

// rules closes some folders to visitors. It has only the methods that a check calls.
type rules struct {
	authz.Rules
	closed map[string]bool
}

type rulebook struct {
	authz.Rulebook
	closed map[string]bool
}

func (r rules) Rulebook(authz.Principal) (authz.Rulebook, error) {
	return rulebook{closed: maps.Clone(r.closed)}, nil
}

func (rulebook) HasRules() bool { return true }

func (rulebook) Save(context.Context) error { return errors.New("a check writes nothing") }

func (b rulebook) ruleOf(name string) string {
	for folder := range authz.Folders(name) {
		if b.closed[folder] {
			return folder
		}
	}
	return "/"
}

func (b rulebook) Compare(from, to string) authz.ReaderChange {
	change := authz.ReaderChange{From: b.ruleOf(from), To: b.ruleOf(to)}
	switch {
	case change.From != "/" && change.To == "/":
		change.Gain = []string{"visitors"}
	case change.From == "/" && change.To != "/":
		change.Lose = []string{"visitors"}
	}
	return change
}

func (b rulebook) CompareWriters(_, _ string) authz.ReaderChange { return authz.ReaderChange{} }

func (b rulebook) Folders() []string { return slices.Sorted(maps.Keys(b.closed)) }

func (b rulebook) IsVacated(string) bool { return false }

func (b rulebook) NewReaders(string) []string { return nil }

func (b rulebook) Follow(from, to string, _ bool) (planned bool, err error) {
	b.closed[to] = b.closed[from]
	return true, nil
}

// emptyPlaces is a wiki in which no new name has ever been used.
type emptyPlaces struct{}

func (emptyPlaces) IsOccupied(string) (bool, error) { return false, nil }

func (emptyPlaces) EverHeld(string) (bool, error) { return false, nil }

// planFor returns the readers of a wiki in which HR is closed.
func planFor(t *testing.T, by authz.Principal) *scoped.Plan {
	plan, err := scoped.NewReaders(rules{closed: map[string]bool{"HR": true}}, emptyPlaces{}).For(by).Plan()
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

func TestCheck(t *testing.T) {
	opens, closes := Pair{"HR/Pay", "Staff/Pay"}, Pair{"Pay", "HR/Pay"}
	vacated := func(is bool) func(string) (bool, error) {
		return func(folder string) (bool, error) { return is && folder == "HR", nil }
	}
	for name, c := range map[string]struct {
		change  Change
		refused bool
		copies  []string
	}{
		"asked, within a rule":         {Change{Pairs: []Pair{{"HR/A", "HR/B"}}, Asked: &Pair{"HR/A", "HR/B"}}, false, nil},
		"asked, to wider readers":      {Change{Pairs: []Pair{opens}, Asked: &opens}, true, nil},
		"asked, to narrower readers":   {Change{Pairs: []Pair{closes}, Asked: &closes}, true, nil},
		"asked, a whole folder":        {Change{Pairs: []Pair{opens}, Asked: &Pair{"HR", "Staff"}, IsFolder: true}, false, []string{"Staff"}},
		"detected, to wider readers":   {Change{Pairs: []Pair{opens}}, true, nil},
		"detected, to narrower ones":   {Change{Pairs: []Pair{closes}}, false, nil},
		"detected, a whole folder":     {Change{Pairs: []Pair{opens}, IsVacated: vacated(true)}, false, []string{"Staff"}},
		"detected, a page with a rule": {Change{Pairs: []Pair{{"HR", "Staff"}}}, false, []string{"Staff"}},
		"detected, a part of a folder": {Change{Pairs: []Pair{opens}, IsVacated: vacated(false)}, true, nil},
	} {
		plan := planFor(t, authz.Principal{})
		_, err := Check(plan, c.change)
		if errors.Is(err, scoped.ErrChange) != c.refused || err != nil && !c.refused {
			t.Errorf("%s: %v", name, err)
		}
		if !slices.Equal(plan.Copies(), c.copies) {
			t.Errorf("%s: rules follow to %v, want %v", name, plan.Copies(), c.copies)
		}
	}
}

func TestAskerMustWriteBothNames(t *testing.T) {
	writes := authz.NewScope(map[string]bool{"Locked": false})
	editor := authz.Principal{Accounts: true, Writes: writes, Grants: authz.Grants(0).If(true, authz.ReadSome, authz.EditSome)}
	for pair, allowed := range map[Pair]bool{{"A", "B"}: true, {"Locked/A", "A"}: false, {"A", "Locked/A"}: false} {
		_, err := Check(planFor(t, editor), Change{Pairs: []Pair{pair}, Asked: &pair})
		if (err == nil) != allowed {
			t.Errorf("%v: %v", pair, err)
		}
	}
}

func TestRenamedFolders(t *testing.T) {
	for pair, want := range map[Pair][]Pair{
		{"A/B/C", "X/B/C"}:                     {{"A", "X"}, {"A/B", "X/B"}},
		{"-/files/A/a.png", "-/files/X/a.png"}: {{"A", "X"}},
		{"A/B", "X/C"}:                         nil,
		{"A/B", "B"}:                           nil,
	} {
		if got := RenamedFolders(pair); !slices.Equal(got, want) {
			t.Errorf("%v is explained by %v, want %v", pair, got, want)
		}
	}
}
