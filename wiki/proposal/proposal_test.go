package proposal

import (
	"errors"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// force returns the proposal for two heads, also if they would merge.
func (s *site) force(heads ...storage.Hash) string {
	view := &page.View{Heads: heads, Conflict: true, Distinct: len(heads)}
	for _, head := range heads {
		c, err := s.store.Commit(head)
		check(s.t, err)
		text, _ := s.store.Content(head) // an erased one has none
		view.Latest = c
		view.Versions = append(view.Versions, page.Version{Commit: c, Heads: []storage.Hash{head}, Text: text})
	}
	text, err := For(s.t.Context(), s.store, &page.Page{View: view})
	check(s.t, err)
	return text
}

func TestProposals(t *testing.T) {
	s := newSite(t, "elm")
	lines := strings.NewReplacer("/", "\n").Replace
	for name, c := range map[page.Name]struct{ base, a, b, want string }{
		"order":               {"- s/", "- s/- x/- y/", "- s/- y/- x/- z/", "- s/- x/- y/- z/"},
		"no final newline":    {"- s", "- s/- x", "- s/- y", "- s/- x/- y"},
		"paragraphs":          {"s/", "s//x/", "s//y/", "s//x//y/"},
		"first paragraphs":    {"s/", "x//s/", "y//s/", "x//y//s/"},
		"fences":              {"s/", "s//```/x/x/```/", "s//```/y/```/", "s//```/x/x/```//```/y/```/"},
		"two sections":        {"# A/# B/", "# A/- x/# B/", "# A/# B/- x/", "# A/- x/# B/- x/"},
		"new section":         {"- s/", "- s//# A/- x/", "- s/- y/", "- s/- y//# A/- x/"},
		"nested":              {"- s/", "- s/- x/  - ok/", "- s/- y/  - ok/", "- s/- x/  - ok/- y/  - ok/"},
		"table":               {"|s|/|-|/", "|s|/|-|/|x|/", "|s|/|-|//y/", "|s|/|-|/|x|//y/"},
		"written twice":       {"- s/", "- s/- x/- x/", "- s/- y/", "- s/- x/- x/- y/"},
		"deleted":             {"- s/- t/", "- s/- x/", "- s/- t/- y/", "- s/- x/- y/"},
		"deleted repeat":      {"- s/- s/", "- s/- x/", "- s/- s/- y/", "- s/- x/- y/"},
		"deleted blank":       {"s//t/", "s/t/", "s//t/y/", "s/t/y/"},
		"ticked":              {"- [ ] s/", "- [x] s/", "- [ ] s/- y/", "- [x] s/- y/"},
		"edited by both":      {"at 1/", "at 2/", "at 3/", ""},
		"moved":               {"- s/- t/", "- t/- s/", "- s/- t/- y/", "- t/- s/- y/"},
		"same last words":     {"s/", "s/Ann/Done./", "s/Bob/Done./", "s/Ann/Done./Bob/Done./"},
		"item of two lists":   {"s/", "s/Ann/- x/", "s/Bob/- x/", "s/Ann/- x/Bob/- x/"},
		"usual line of a log": {"- s/- ok/", "- s/- ok/- x/- ok/", "- s/- ok/- y/- ok/", "- s/- ok/- x/- ok/- y/- ok/"},
		"removed and moved":   {"# A/- s/# B/", "# A/# B/", "# A/# B/- s/", ""},
		"a doubt":             {"| Ann | 1 | no |/", "| Bob | 1 | no |/", "| Ann | 1 | yes |/", ""},
		"invented number":     {"三千五百/", "四千五百/", "三千八百/", ""},
		"footnotes":           {"s/", "s/[^1]: x/", "s/[^1]: y/", ""},
		"front matter":        {"s/", "---/a: 1/---/s/", "---/a: 2/---/s/", ""},
		"open fence":          {"s/", "s/```/x/", "s/y/", ""},
		"too much work":       {"s/", "s/x/", "s/" + strings.Repeat("y/", 200_000), ""},
		"too long":            {"s/", "s/" + strings.Repeat("x", page.MaxText/2), "s/" + strings.Repeat("y", page.MaxText/2), ""},
	} {
		base := s.commit(name, lines(c.base))
		if got := s.force(s.commit(name, lines(c.a), base), s.commit(name, lines(c.b), base)); got != lines(c.want) {
			t.Errorf("%s: %.200q, want %q", name, got, lines(c.want))
		}
	}
}

func TestDeletionThatBothVersionsHaveSeen(t *testing.T) {
	s := newSite(t, "elm")
	root := s.commit("P", "- old\n- s\n")
	bases := []storage.Hash{s.commit("P", "- s\n", root), s.commit("P", "- old\n- s\n- t\n", root)}
	a := s.commit("P", "- s\n- t\n- x\n", bases...)
	if got := s.force(a, s.commit("P", "- s\n- t\n- y\n", bases...)); got != "- s\n- t\n- x\n- y\n" {
		t.Errorf("the proposal: %q", got)
	}
	if got := s.force(a, s.commit("P", "- old\n- s\n- t\n", bases...)); got != "" {
		t.Errorf("one version has brought the line back: %q", got)
	}
}

func TestUnrelatedAndErasedRevisions(t *testing.T) {
	s := newSite(t, "elm")
	if got := s.force(s.commit("New", "- x\n"), s.commit("New", "- y\n")); got != "" {
		t.Errorf("pages without a base: %q", got)
	}
	base := s.commit("P", "- s\n")
	between := s.commit("P", "- s\n- x\n", base)
	heads := []storage.Hash{s.commit("P", "- s\n- x\n- y\n", between), s.commit("P", "- s\n- z\n", base)}
	for hash, want := range map[storage.Hash]string{base: "", between: "- s\n- x\n- y\n- z\n", heads[0]: ""} {
		s.store.Hide(map[storage.Hash]storage.Erasure{hash: {By: "Root"}})
		if got := s.force(heads...); got != want {
			t.Errorf("with revision %s erased: %q, want %q", hash, got, want)
		}
	}
}

func TestEditNeedsTheSameHeads(t *testing.T) {
	s := newSite(t, "elm")
	base := s.commit("P", "- s\n")
	edit := Edit(s.pages, s.page("P"), "- s\n- x\n", "Ann")
	s.commit("P", "- s\n- y\n", base)
	if _, err := s.pages.Save(t.Context(), edit); !errors.Is(err, ErrChanged) {
		t.Errorf("saved on other heads: %v", err)
	}
}
