package page_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

func TestPagesWithSeveralNames(t *testing.T) {
	for script, want := range map[string]string{
		"1 mv A B; 2 mv A C; meet":           "[{A [B C] []}]",
		"1 mv A B; 2 mv A C; meet; 1 mv C D": "[{A [B D] []}]",
		"1 mv A B; 2 mv A C; meet; 1 rm C":   "[]",
		"1 mv A B; 2 mv A B; meet":           "[]",
		"1 mv A B; 2 rm A; meet":             "[]",
	} {
		sides := newSides(t, 2)
		play(t, sides, "1 put A; meet; "+script)
		splits, _, err := sides[0].pages.Splits("", 10)
		if got := fmt.Sprint(splits); got != want || err != nil {
			t.Errorf("%s: got %s, %v; want %s", script, got, err, want)
		}
	}
}

func TestHistoryLacksTheEditsOfAnotherName(t *testing.T) {
	for second, want := range map[page.Name][]bool{"C": {true, true, false}, "B": {true, true, true}} {
		sides := newSides(t, 2)
		edits := play(t, sides, "1 put A*; meet; 1 put A*; 1 mv A B; 2 put A*; 2 mv A "+string(second)+"; meet")
		history, err := sides[0].pages.Lineage("B", 0, 100)
		must(t, err)
		var got []bool
		for _, edit := range edits {
			got = append(got, slices.ContainsFunc(history, func(r storage.Revision) bool { return r.Hash == edit }))
		}
		if !slices.Equal(got, want) {
			t.Errorf("with a second rename to %s, the history of B has the edits %v, want %v", second, got, want)
		}
	}
}
