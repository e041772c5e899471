package page_test

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/page"
)

// TestBlameCreditsNoBystander: Ann and Ben fill their cells of one row at once, and Dev does something else.
func TestBlameCreditsNoBystander(t *testing.T) {
	const rota = "| Day | Ann | Cleo | Ben |\n| --- | --- | --- | --- |\n| Monday |  | noon |  |\n| Friday |  |  |  |\n\nWe open at nine.\n"
	edit := func(t *testing.T, s *side, author string, name page.Name, old, new string) {
		saveAs(t, s.pages, author, name, strings.Replace(text(t, s.pages, name), old, new, 1))
	}
	for name, c := range map[string]struct {
		then func(*testing.T, []*side) page.Name
		want string
	}{
		"edits the merge": {want: "ann", then: func(t *testing.T, sides []*side) page.Name {
			play(t, sides, "meet")
			edit(t, sides[0], "dev", "A", "nine", "ten")
			return "A"
		}},
		"edits one side": {want: "ann", then: func(t *testing.T, sides []*side) page.Name {
			edit(t, sides[0], "dev", "A", "nine", "ten")
			play(t, sides, "meet")
			return "A"
		}},
		"renames the merge": {want: "ann", then: func(t *testing.T, sides []*side) page.Name {
			play(t, sides, "meet; 1 mv A B")
			return "B"
		}},
		"edits the side that is carried": {want: "ann", then: func(t *testing.T, sides []*side) page.Name {
			edit(t, sides[1], "dev", "A", "nine", "ten")
			play(t, sides, "1 mv A B")
			settle(t, sides)
			return "B"
		}},
		"edits that row after all": {want: "dev", then: func(t *testing.T, sides []*side) page.Name {
			play(t, sides, "meet")
			edit(t, sides[0], "dev", "A", "noon", "night")
			return "A"
		}},
	} {
		t.Run(name, func(t *testing.T) {
			sides := newSides(t, 2)
			saveAs(t, sides[0].pages, "setup", "A", rota)
			play(t, sides, "meet")
			edit(t, sides[0], "ann", "A", "|  | noon", "| very early | noon")
			edit(t, sides[1], "ben", "A", "noon |  |", "noon | late |")
			lines, _, err := sides[0].pages.Blame(t.Context(), c.then(t, sides), 2, 1)
			must(t, err)
			if row := lines[0]; row.By.Author.Name != c.want || !strings.Contains(row.Text, "early") || !strings.Contains(row.Text, "late") {
				t.Errorf("%s wrote %q, want %s and both cells", row.By.Author.Name, row.Text, c.want)
			}
		})
	}
}
