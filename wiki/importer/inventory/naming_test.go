package inventory

import (
	"slices"
	"testing"
)

func TestChoose(t *testing.T) {
	table := NewNameTable()
	choices := []NameChoice{{Name: ""}, {Name: "Plan"}, {Name: "Plan"}, {Name: "a", Exclusive: true}}
	if got := table.Choose("a.html", choices); got != "Plan" {
		t.Errorf("a new file is named %q", got)
	}
	if got := table.Choices("a.html"); !slices.Equal(got, choices[2:]) {
		t.Errorf("the valid choices are %v", got)
	}
	table.Keep("a.html", "a")
	if got := table.Choose("a.html", choices); got != "a" {
		t.Errorf("a file of an earlier import is named %q", got)
	}
}
