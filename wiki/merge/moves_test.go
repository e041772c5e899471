package merge_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/wiki/merge"
)

func TestConflictCoversMovedLines(t *testing.T) {
	const table = "%s\n\n| host | port |\n|---|---|\n%s\nSee also\n\n%s\n"
	base := fmt.Sprintf(table, "Top", "| web | 80 |\n| db | 5432 |\n| app | 8080 |\n", "End")
	sorted := fmt.Sprintf(table, "TOP", "| app | 8080 |\n| db | 5432 |\n| web | 80 |\n", "End")
	edited := fmt.Sprintf(table, "Top", "| web | 443 |\n| db | 5432 |\n| app | 8080 |\n", "END")
	r, err := merge.Three(t.Context(), base, edited, sorted)
	want := "TOP\n\n| host | port |\n|---|---|\n<<< yours\n| web | 443 |\n| db | 5432 |\n| app | 8080 |\n\n" +
		"===\n| app | 8080 |\n| db | 5432 |\n| web | 80 |\n\n>>> theirs\nSee also\n\nEND\n"
	if got := r.Widened(edited, sorted).WithMarkers("yours", "theirs", 3); err != nil || got != want {
		t.Errorf("got %v:\n%s", err, got)
	}
}

// TestEveryChoiceKeepsEachRow: one side reorders rows and the other edits some. However the conflicts
// are resolved, each row is there once.
func TestEveryChoiceKeepsEachRow(t *testing.T) {
	conflicts := 0
	seeds := testsize.Pick(t, 300, 3000)
	for seed := range uint64(seeds) {
		random := rand.New(rand.NewPCG(seed, 0))
		var base []string
		for i := range 3 + random.IntN(12) {
			base = append(base, fmt.Sprintf("row%d. value%d\n", i, i))
		}
		moved, edited := slices.Clone(base), slices.Clone(base)
		for range 1 + random.IntN(3) {
			from, changed := random.IntN(len(base)), random.IntN(len(base))
			row := moved[from]
			moved = slices.Insert(slices.Delete(moved, from, from+1), random.IntN(len(base)), row)
			edited[changed] = fmt.Sprintf("row%d. new\n", changed)
		}
		a, b := strings.Join(moved, ""), strings.Join(edited, "")
		r, err := merge.Three(t.Context(), strings.Join(base, ""), a, b)
		if err != nil {
			t.Fatal(err)
		}
		if r.Clean() {
			continue
		}
		conflicts++
		resolved := ""
		for _, s := range r.Widened(a, b).Sections {
			resolved += s.Text + []string{s.A, s.B}[random.IntN(2)]
		}
		for i := range base {
			if n := strings.Count(resolved, fmt.Sprintf("row%d.", i)); n != 1 {
				t.Fatalf("seed %d: row %d is there %d times in\n%s\nof\n%s\nand\n%s", seed, i, n, resolved, a, b)
			}
		}
	}
	if conflicts < seeds/6 {
		t.Errorf("only %d merges had a conflict", conflicts)
	}
}
