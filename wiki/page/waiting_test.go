package page_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// saveAs saves a text on all heads, as a program does.
func saveAs(t *testing.T, s *page.Service, author string, name page.Name, text string) page.Saved {
	t.Helper()
	saved, err := s.Save(t.Context(), page.Edit{Name: name, Text: []byte(text), Base: read(t, s, name).Heads, Author: author, EndsConflict: true})
	must(t, err)
	return saved
}

// missRename returns two nodes. The first has renamed A to B and saved a text there, and holds a late edit of the second.
func missRename(t *testing.T, renamed, late string) []*side {
	sides := newSides(t, 2)
	save(t, sides[0].pages, "A", "Monday\n\nhall\n")
	play(t, sides, "meet; 1 mv A B")
	save(t, sides[0].pages, "B", renamed)
	save(t, sides[1].pages, "A", late)
	give(t, sides[1], sides[0])
	return sides
}

func TestResolutionFollowsTheRename(t *testing.T) {
	for name, c := range map[string]struct {
		renamed, resolved, want string
		warnings                int
	}{
		"as it is":  {"Monday\n\nhall\n", "Monday\n\nhall\n\npaint\n", "Monday hall paint", 0},
		"with more": {"Friday\n\nhall\n", "Monday\n\nhall\n\npaint\n\nbrush\n", "Friday hall paint brush", 0},
		"a clash":   {"Friday\n\nhall\n", "Sunday\n\nhall\n\npaint\n", "Friday hall | Sunday hall paint", 1},
	} {
		t.Run(name, func(t *testing.T) {
			sides := missRename(t, c.renamed, "Monday\n\nhall\n\npaint\n")
			town := sides[0].pages
			if to, err := town.WaitsFor(read(t, town, "A")); to != "B" || err != nil {
				t.Errorf("the edit waits for %q, %v; want B", to, err)
			}
			if saved := saveAs(t, town, "ann", "A", c.resolved); saved.Name != "B" || len(saved.Warnings) != c.warnings {
				t.Errorf("saved at %s with the warnings %q, want B and %d", saved.Name, saved.Warnings, c.warnings)
			}
			play(t, sides, "meet")
			for _, s := range sides {
				must(t, s.pages.CarryEdits(t.Context(), "A", s.store.Node()))
				if got := wordsAt(t, s.pages, "B"); got != c.want || s.pages.RenamedTo("A") != "B" {
					t.Errorf("B has %q, want %q; A leads to %q", got, c.want, s.pages.RenamedTo("A"))
				}
			}
		})
	}
}

func TestSaveOnTopFollowsTheRename(t *testing.T) {
	for name, c := range map[string]struct {
		text, want string
		warnings   int
	}{
		"appended":     {"Monday\n\nhall\n\npaint\n\nbrush\n", "Friday hall paint brush", 1},
		"another page": {"recipes\n", "Friday hall | recipes", 3},
	} {
		t.Run(name, func(t *testing.T) {
			town := missRename(t, "Friday\n\nhall\n", "Monday\n\nhall\n\npaint\n")[0].pages
			saved, err := town.Save(t.Context(), page.Edit{Name: "A", Text: []byte(c.text), Mode: page.OnTop, EndsConflict: true})
			must(t, err)
			if saved.Name != "B" || len(saved.Warnings) != c.warnings || !strings.Contains(strings.Join(saved.Warnings, ""), "goes to B") {
				t.Errorf("saved at %s with the warnings %q, want B and %d", saved.Name, saved.Warnings, c.warnings)
			}
			if got := wordsAt(t, town, "B"); got != c.want || town.RenamedTo("A") != "B" {
				t.Errorf("B has %q, want %q; A leads to %q", got, c.want, town.RenamedTo("A"))
			}
		})
	}
}

// settle lets nodes meet, carry and merge until none of them commits anything.
func settle(t *testing.T, sides []*side) {
	t.Helper()
	for range 5 {
		play(t, sides, "meet")
		quiet := true
		for _, s := range sides {
			before := s.store.LastArrival()
			must(t, s.pages.CarryEdits(t.Context(), "A", s.store.Node()))
			_, err := s.pages.MergeHeads(t.Context(), "B")
			must(t, err)
			quiet = quiet && s.store.LastArrival() == before
		}
		if quiet {
			return
		}
	}
	t.Fatal("the nodes do not come to rest")
}

// TestResolutionIsNotOverruled: the first node resolves a late edit, while the second one carries it.
func TestResolutionIsNotOverruled(t *testing.T) {
	const list = "Monday\n\n- hall\n"
	for name, c := range map[string]struct{ resolved, town, village, want string }{
		"kept":              {resolved: list + "- pay 100\n", want: "Monday - hall - pay 100"},
		"changed elsewhere": {resolved: "Friday\n\n- hall\n- pay 100\n", want: "Friday - hall - pay 100"},
		"corrected":         {resolved: list + "- pay 120\n", want: "Monday - hall - pay 100 - pay 120 | Monday - hall - pay 120"},
		"removed":           {resolved: list, want: "Monday - hall | Monday - hall - pay 100"},
		"edited since":      {resolved: list, town: "Friday\n\n- hall\n", want: "Friday - hall | Friday - hall - pay 100"},
		"removed by both":   {resolved: list, village: "Friday\n\n- hall\n", want: "Friday - hall"},
	} {
		t.Run(name, func(t *testing.T) {
			sides := newSides(t, 2)
			town, village := sides[0].pages, sides[1].pages
			save(t, town, "A", list)
			play(t, sides, "meet; 1 mv A B")
			save(t, village, "A", list+"- pay 100\n")
			play(t, sides, "meet")
			saveAs(t, town, "ann", "A", c.resolved)
			must(t, village.CarryEdits(t.Context(), "A", sides[1].store.Node()))
			for s, text := range map[*page.Service]string{town: c.town, village: c.village} {
				if text != "" {
					save(t, s, "B", text)
				}
			}
			settle(t, sides)
			for _, s := range sides {
				if got := wordsAt(t, s.pages, "B"); got != c.want || s.pages.RenamedTo("A") != "B" {
					t.Errorf("B has %q, want %q; A leads to %q", got, c.want, s.pages.RenamedTo("A"))
				}
			}
			saveAs(t, village, "ben", "B", list+"- pay 100\n")
			settle(t, sides)
			if got := wordsAt(t, town, "B"); got != "Monday - hall - pay 100" {
				t.Errorf("after a later choice, B has %q", got)
			}
		})
	}
}

func TestResolutionThatMayNotFollow(t *testing.T) {
	refused := errors.New("refused")
	for name, serve := range map[string]func(*side) *page.Service{
		"wider readers": func(s *side) *page.Service {
			return page.NewService(page.Config{Store: s.store, CheckReaders: func(_, _ string) error { return refused }})
		},
		"its author may not write there": func(s *side) *page.Service {
			return page.NewService(page.Config{Store: s.store, MayCarry: func(c *storage.Commit, _ string) bool { return c.Author.Name == "ann" }})
		},
		"the caller may not": func(s *side) *page.Service {
			return s.pages.Through(s.store, nil, func(name string) error { return map[string]error{"B": refused}[name] })
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := serve(missRename(t, "Monday\n\nhall\n", "secret\n")[0])
			saved := saveAs(t, s, "ann", "A", "secret\n")
			if old, next := wordsAt(t, s, "A"), wordsAt(t, s, "B"); saved.Name != "A" || old != "secret" || next != "Monday hall" {
				t.Errorf("saved at %s; A has %q, and B %q", saved.Name, old, next)
			}
		})
	}
}

// clash returns a node whose page A has a version by ben and one by cleo.
func clash(t *testing.T) *page.Service {
	sides := newSides(t, 2)
	saveAs(t, sides[0].pages, "ann", "A", "Monday\n\nhall\n\nkeys\n")
	play(t, sides, "meet")
	saveAs(t, sides[0].pages, "ben", "A", "Friday\n\nhall\n\nkeys\n\npaint\n")
	saveAs(t, sides[1].pages, "cleo", "A", "Sunday\n\nhall\n")
	play(t, sides, "meet")
	return sides[0].pages
}

func TestSaveSaysWhatItDrops(t *testing.T) {
	for text, want := range map[string]string{
		"Friday\n\nhall\n\nkeys\n\npaint\n\nmore\n": "cleo",
		"Sunday\n\nhall\n\nmore\n":                  "ben",
		"Friday\nSunday\n\nhall\n\nkeys\n\npaint\n": "cleo", // who has removed the keys
		"Friday\nSunday\n\nbarn\n\npaint\n":         "",
	} {
		s := clash(t)
		warnings := saveAs(t, s, "cron", "A", text).Warnings
		if len(warnings) != len(strings.Fields(want)) || !strings.Contains(strings.Join(warnings, ""), want) {
			t.Errorf("%q has the warnings %q, want one about %q", text, warnings, want)
		}
		if again := saveAs(t, s, "cron", "A", "other\n").Warnings; len(again) > 0 {
			t.Errorf("a save without a conflict has the warnings %q", again)
		}
	}
}

func TestDroppingAVersionNeedsAConfirmation(t *testing.T) {
	for _, mode := range []page.Mode{page.Merge, page.OnTop, page.Beside} {
		s := clash(t)
		before := read(t, s, "A")
		_, err := s.Save(t.Context(), page.Edit{Name: "A", Text: []byte(string(before.Text) + "\nmore\n"), Base: before.Heads, Mode: mode})
		refusal, isRefused := errors.AsType[*page.ConflictError](err)
		if isRefused == (mode == page.Beside) || isRefused && (len(refusal.Drops) != 1 || refusal.Marked.Marker == 0) {
			t.Errorf("mode %d: got %v, want a conflict that names one version, unless the edit is saved beside", mode, err)
		}
		got := wordsAt(t, s, "A")
		if !strings.Contains(got, "paint") || !strings.Contains(got, "Sunday") || strings.Contains(got, "more") != (mode == page.Beside) {
			t.Errorf("mode %d: the page has %q, want both versions", mode, got)
		}
	}
	if _, err := clash(t).Save(t.Context(), page.Edit{Name: "A", Text: []byte("Friday\nSunday\n\nbarn\n\npaint\n"), Mode: page.OnTop}); err != nil {
		t.Errorf("a text with the changes of both versions: got %v, want it saved", err)
	}
}

// authorsOf returns the lines of a page that are not blank, each with its author.
func authorsOf(t *testing.T, s *page.Service, name page.Name) string {
	t.Helper()
	lines, _, err := s.Blame(t.Context(), name, 0, page.MaxBlame)
	must(t, err)
	var all []string
	for _, l := range lines {
		if l.Text != "" {
			all = append(all, l.By.Author.Name+":"+l.Text)
		}
	}
	return strings.Join(all, " ")
}

func TestBlameFollowsCarriedEdits(t *testing.T) {
	for name, day := range map[string]string{"merged": "Monday", "set apart": "Sunday"} {
		t.Run(name, func(t *testing.T) {
			sides := newSides(t, 2)
			town, village := sides[0].pages, sides[1].pages
			saveAs(t, town, "ann", "A", "Monday\n\nhall\n")
			play(t, sides, "meet; 1 mv A B")
			saveAs(t, town, "eli", "B", "Friday\n\nhall\n")
			saveAs(t, village, "ben", "A", day+"\n\nhall\n\npaint\n")
			saveAs(t, village, "cleo", "A", day+"\n\nhall\n\npaint\n\nbrush\n")
			play(t, sides, "meet")
			must(t, village.CarryEdits(t.Context(), "A", sides[1].store.Node()))
			saveAs(t, village, "dev", "B", "Friday\n\nhall\n\npaint\n\nbrush\n\nend\n")
			play(t, sides, "2 mv B C; 2 mv C A; meet")
			if got, want := authorsOf(t, town, "A"), "eli:Friday ann:hall ben:paint cleo:brush dev:end"; got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func TestBlameFollowsMovedVersions(t *testing.T) {
	s := clash(t)
	for _, names := range [][2]page.Name{{"A", "B"}, {"B", "C"}} {
		old := read(t, s, names[0])
		shown := old.TextCommit()
		others, err := s.OtherVersions(old, shown.Hash, names[1])
		must(t, err)
		moving := &page.Page{Name: old.Name, View: &page.View{Heads: old.Heads, Latest: shown}}
		_, err = s.Move(t.Context(), editkind.Move, "eli", "", []page.Step{append(page.MoveStep(moving, read(t, s, names[1]), old.Text), others...)}, nil)
		must(t, err)
	}
	saveAs(t, s, "dev", "C", "Friday\nSunday\n\nhall\n\npaint\n")
	if got, want := authorsOf(t, s, "C"), "ben:Friday cleo:Sunday ann:hall ben:paint"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
