package page_test

import (
	"slices"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// saveApart saves a second version of the page that had the name A at a base, as a synced folder does with an outdated buffer.
func saveApart(t *testing.T, s *page.Service, base *storage.Commit, text string) page.Saved {
	t.Helper()
	saved, err := s.Save(t.Context(), page.Edit{Name: "A", Text: []byte(text), Base: []storage.Hash{base.Hash}, Mode: page.Beside, Apart: true})
	must(t, err)
	return saved
}

// checkOnePage fails unless all nodes have these words at B, to which A leads.
func checkOnePage(t *testing.T, sides []*side, want string) {
	t.Helper()
	for i, s := range sides {
		if got := wordsAt(t, s.pages, "B"); got != want || s.pages.RenamedTo("A") != "B" {
			t.Errorf("at node %d, B has %q, and A leads to %q; want %q and B", i+1, got, s.pages.RenamedTo("A"), want)
		}
	}
}

func TestSecondVersionFollowsTheRename(t *testing.T) {
	for name, c := range map[string]struct{ before, resolved, want string }{
		"carried":                  {before: "1 mv A B", want: "nine millet | ten"},
		"saved after the rename":   {before: "1 mv A B; meet", want: "nine millet | ten"},
		"renamed twice":            {before: "1 mv A C; 1 mv C B", want: "nine millet | ten"},
		"resolved at the old name": {before: "1 mv A B", resolved: "ten millet\n", want: "ten | ten millet"},
	} {
		t.Run(name, func(t *testing.T) {
			sides := newSides(t, 2)
			office, laptop := sides[0].pages, sides[1].pages
			base := save(t, office, "A", "ten\n")
			play(t, sides, "meet; "+c.before)
			stale := saveApart(t, laptop, base, "nine millet\n").Commit
			if c.resolved != "" {
				give(t, sides[1], sides[0])
				saveAs(t, office, "ann", "A", c.resolved)
			}
			settle(t, sides)
			checkOnePage(t, sides, c.want)
			if got := placeOf(t, office, stale.Hash); got != "B" {
				t.Errorf("the second version belongs to %q, want B", got)
			}
			history, err := office.Lineage("B", 0, 100)
			must(t, err)
			if !slices.ContainsFunc(history, func(r storage.Revision) bool { return r.Hash == stale.Hash }) {
				t.Errorf("the history of B lacks the second version %s", stale.Hash)
			}
		})
	}
}

// TestSecondVersionIsCarriedTwice: its own node carries it, while another one resolves it.
func TestSecondVersionIsCarriedTwice(t *testing.T) {
	sides := newSides(t, 2)
	office, laptop := sides[0].pages, sides[1].pages
	base := save(t, office, "A", "ten\n")
	play(t, sides, "meet; 1 mv A B")
	saveApart(t, laptop, base, "nine millet\n")
	play(t, sides, "meet")
	must(t, laptop.CarryEdits(t.Context(), "A", sides[1].store.Node()))
	saveAs(t, office, "ann", "A", "ten millet\n")
	settle(t, sides)
	checkOnePage(t, sides, "nine millet | ten | ten millet")
}

func TestSecondVersionJoinsNoOtherPage(t *testing.T) {
	for name, script := range map[string]string{
		"that has taken the name": "1 mv A B; 1 put A",
		"that has left it, too":   "1 mv A B; 1 put A; 1 mv A C",
	} {
		t.Run(name, func(t *testing.T) {
			sides := newSides(t, 2)
			base := save(t, sides[0].pages, "A", "ten\n")
			play(t, sides, "meet; "+script)
			saveApart(t, sides[1].pages, base, "nine millet\n")
			settle(t, sides)
			if old, other := read(t, sides[0].pages, "A"), read(t, sides[0].pages, "C"); !old.Conflict || other.Conflict {
				t.Errorf("in conflict: A %v, C %v; want only A", old.Conflict, other.Conflict)
			}
		})
	}
}
