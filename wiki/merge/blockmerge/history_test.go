package blockmerge_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/proposal"
)

// read returns the page of some heads, and its text or proposal.
func (s *store) read(t *testing.T, heads ...storage.Hash) (*page.Page, string) {
	t.Helper()
	s.heads = sorted(heads...)
	p, err := page.NewService(page.Config{Store: s}).Page(t.Context(), "P")
	check(t, err)
	if !p.Conflict {
		return p, string(p.Text)
	}
	text, err := proposal.For(t.Context(), s, p)
	check(t, err)
	return p, text
}

func sorted(hashes ...storage.Hash) []storage.Hash {
	return slices.SortedFunc(slices.Values(hashes), storage.Hash.Compare)
}

// countingStore counts the texts that are read.
type countingStore struct {
	*store
	reads int
}

func (s *countingStore) Content(h storage.Hash) ([]byte, error) {
	s.reads++
	return s.store.Content(h)
}

// TestSitesEditTheirOwnLines: each merge has two bases, which have two themselves, and so on.
func TestSitesEditTheirOwnLines(t *testing.T) {
	const format = "## Town\n\nTown has %d sacks\n\n## Village\n\nVillage has %d sacks\n"
	s := &countingStore{store: newStore()}
	heads := []storage.Hash{s.add(fmt.Sprintf(format, 0, 0))}
	var reads []int
	for trip := 1; trip <= 100; trip++ {
		heads = sorted(s.add(fmt.Sprintf(format, trip, trip-1), heads...), s.add(fmt.Sprintf(format, trip-1, trip), heads...))
		p, text := s.read(t, heads...)
		if text != fmt.Sprintf(format, trip, trip) || len(p.Warnings) > 0 {
			t.Fatalf("trip %d: %q, with the warnings %q", trip, text, p.Warnings)
		}
		s.reads = 0
		_, err := proposal.For(t.Context(), s, p)
		check(t, err)
		reads = append(reads, s.reads)
	}
	if early, late := slices.Max(reads[:20]), slices.Max(reads); early == 0 || late > early {
		t.Errorf("a proposal reads up to %d texts in a short history, and %d in a long one", early, late)
	}
}

func TestBasesWithoutText(t *testing.T) {
	for name, lose := range map[string]func(*storage.Commit){
		"erased":  func(c *storage.Commit) { c.Erased = true },
		"deleted": func(c *storage.Commit) { c.Kind = storage.KindDelete },
	} {
		t.Run(name, func(t *testing.T) {
			s := newStore()
			root := s.add(lines("- first/"))
			bases := sorted(s.add(lines("- first/- milk/"), root), s.add(lines("- first/- eggs/"), root))
			a, b := s.add(lines("- first/- eggs/- tea/"), bases...), s.add(lines("- first/- milk/"), bases...)
			lose(s.commits[root])
			if _, text := s.read(t, a, b); text != lines("- first/- tea/") {
				t.Errorf("without the base of the bases: %q", text)
			}
			lose(s.commits[bases[0]])
			if _, text := s.read(t, a, b); text != "" {
				t.Errorf("without a base: %q", text)
			}
		})
	}
}

// TestOneSiteCorrectsAMerge: the other goes on from the wrong text. Neither may win in silence.
func TestOneSiteCorrectsAMerge(t *testing.T) {
	s := newStore()
	root := s.add(lines("- Zoe/- Ann/- Bob//End/"))
	bases := sorted(s.add(lines("- Ann/- Bob//End/"), root), s.add(lines("- Ann/- Bob/- Zoe//End/"), root))
	p, wrong := s.read(t, bases...)
	if !strings.Contains(wrong, "Zoe") || len(p.Warnings) != 1 {
		t.Fatalf("the rules give %q, with the warnings %q", wrong, p.Warnings)
	}
	corrected := s.add(lines("- Ann/- Bob//End/"), bases...)
	if p, text := s.read(t, corrected, s.add(wrong+"more\n", bases...)); strings.Contains(text, "Zoe") || len(p.Warnings) != 1 {
		t.Errorf("one has corrected it: %q, with the warnings %q", text, p.Warnings)
	}
	if p, text := s.read(t, corrected, s.add(lines("- Ann/- Bob//End/more/"), bases...)); strings.Contains(text, "Zoe") || len(p.Warnings) > 0 {
		t.Errorf("both have corrected it: %q, with the warnings %q", text, p.Warnings)
	}
}

func TestHeadsWhoseLineChangesItsParagraph(t *testing.T) {
	s := newStore()
	root := s.add(lines("Ann/fee open//Bob/fee open/"))
	p, text := s.read(t, s.add(lines("Bob/fee open//Ann/fee open/"), root), s.add(lines("Ann/fee paid//Bob/fee open/"), root))
	if !strings.Contains(text, lines("Bob/fee paid/")) || len(p.Warnings) != 1 {
		t.Errorf("the rules give %q, with the warnings %q", text, p.Warnings)
	}
}

func TestHeadsWhoseCodeChangesItsPurpose(t *testing.T) {
	const test, prod = "On test//```/run --dry/```//", "On prod//```/run --dry/```//"
	s := newStore()
	root := s.add(lines(test + prod))
	p, text := s.read(t, s.add(lines(prod+test), root), s.add(lines(strings.Replace(test, "dry", "force", 1)+prod), root))
	if !strings.Contains(text, lines("On prod//```/run --force/")) || len(p.Warnings) != 1 {
		t.Errorf("the rules give %q, with the warnings %q", text, p.Warnings)
	}
}
