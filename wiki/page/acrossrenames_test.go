package page_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// agenda returns a text whose four paragraphs are far enough apart to merge.
func agenda(day, place, food, music string) string {
	return strings.Join([]string{day, "one", place, "two", food, "three", music}, "\n\n") + "\n"
}

// checkOneQuestion fails unless Resolve asks just about the day, and has these other words.
func checkOneQuestion(t *testing.T, s *page.Service, name page.Name, want string) {
	t.Helper()
	marked, err := s.Marked(t.Context(), read(t, s, name))
	must(t, err)
	_, rest, _ := strings.Cut(marked.Text[strings.LastIndex(marked.Text, ">>>>>>>")+1:], "\n")
	asksForDay := strings.Contains(marked.Text, "Friday") && strings.Contains(marked.Text, "Sunday")
	if got := strings.Join(strings.Fields(rest), " "); got != want || !asksForDay || strings.Count(marked.Text, "<<<<<<<") != 1 {
		t.Errorf("got\n%s\nwant one question about the day, and then %q", marked.Text, want)
	}
}

func TestResolveAsksOnlyAboutTheClash(t *testing.T) {
	for name, c := range map[string]struct {
		before, between, after string
		edited, last           page.Name
	}{
		"renamed and edited": {before: "1 mv A B", edited: "B", last: "B"},
		"edited and renamed": {between: "1 mv A B", edited: "A", last: "B"},
		"renamed twice":      {before: "1 mv A C", between: "1 mv C B", edited: "C", last: "B"},
		"renamed alike":      {between: "1 mv A B; 2 mv A B", edited: "A", last: "B"},
	} {
		t.Run(name, func(t *testing.T) {
			sides := newSides(t, 2)
			town, village := sides[0].pages, sides[1].pages
			saveAs(t, town, "ann", "A", agenda("Monday", "hall", "soup", "harp"))
			play(t, sides, strings.TrimSuffix("meet; "+c.before, "; "))
			saveAs(t, town, "ann", c.edited, agenda("Friday", "barn", "soup", "harp"))
			saveAs(t, village, "ben", "A", agenda("Sunday", "hall", "cake", "harp"))
			play(t, sides, strings.TrimPrefix(c.between+"; meet", "; "))
			settle(t, sides)
			for _, s := range sides {
				checkOneQuestion(t, s.pages, c.last, "one barn two cake three harp")
			}
		})
	}
}

// TestResolveAfterAnEarlierCarry: what the renamed page has taken in and then changed is no question.
func TestResolveAfterAnEarlierCarry(t *testing.T) {
	sides := newSides(t, 3)
	town, village, farm := sides[0].pages, sides[1].pages, sides[2].pages
	saveAs(t, town, "ann", "A", agenda("Monday", "hall", "soup", "harp"))
	play(t, sides, "meet; 1 mv A B")
	saveAs(t, village, "ben", "A", agenda("Monday", "hall", "soup", "drum"))
	give(t, sides[1], sides[2])
	settle(t, sides[:2])
	saveAs(t, town, "ann", "B", agenda("Friday", "hall", "soup", "harp"))
	saveAs(t, farm, "cleo", "A", agenda("Sunday", "hall", "cake", "drum"))
	settle(t, []*side{sides[0], sides[2]})
	checkOneQuestion(t, town, "B", "one hall two cake three harp")
}

func TestResolveAfterAConflictWasRenamed(t *testing.T) {
	sides := newSides(t, 2)
	s := sides[0].pages
	saveAs(t, s, "ann", "A", agenda("Monday", "hall", "soup", "harp"))
	play(t, sides, "meet")
	saveAs(t, s, "ann", "A", agenda("Friday", "barn", "soup", "harp"))
	saveAs(t, sides[1].pages, "ann", "A", agenda("Sunday", "hall", "cake", "harp"))
	play(t, sides, "meet")
	for names := range slices.Chunk([]page.Name{"A", "B", "B", "A", "A", "C"}, 2) {
		old := read(t, s, names[0])
		others, err := s.OtherVersions(old, old.TextCommit().Hash, names[1])
		must(t, err)
		moving := &page.Page{Name: old.Name, View: &page.View{Heads: old.Heads, Latest: old.TextCommit()}}
		step := append(page.MoveStep(moving, read(t, s, names[1]), old.Text), others...)
		_, err = s.Move(t.Context(), editkind.Move, "eli", "", []page.Step{step}, nil)
		must(t, err)
		checkOneQuestion(t, s, names[1], "one barn two cake three harp")
	}
}
