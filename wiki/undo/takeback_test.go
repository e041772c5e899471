package undo_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/undo"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, pages *page.Service, name string) *page.Page {
	t.Helper()
	p, err := pages.Page(t.Context(), page.Name(name))
	must(t, err)
	return p
}

// play runs steps such as "ann put A one two", which writes a paragraph for each word, "bot mv A B" and "bot rm A".
func play(t *testing.T, pages *page.Service, script string) {
	for step := range strings.SplitSeq(script, "; ") {
		words := strings.Fields(step)
		edit := page.Edit{Author: words[0], Name: page.Name(words[2]), Mode: page.OnTop}
		var err error
		switch words[1] {
		case "put":
			edit.Text = []byte(strings.Join(words[3:], "\n\n") + "\n")
			_, err = pages.Save(t.Context(), edit)
		case "rm":
			edit.Delete = true
			_, err = pages.Save(t.Context(), edit)
		case "mv":
			from, to := read(t, pages, words[2]), read(t, pages, words[3])
			_, err = pages.Move(t.Context(), editkind.Move, edit.Author, "", []page.Step{page.MoveStep(from, to, from.Text)}, nil)
		}
		must(t, err)
	}
}

// TestCarriedEdit: the bot has edited A while it was renamed, and another page has taken the name.
func TestCarriedEdit(t *testing.T) {
	store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e1"})
	must(t, err)
	defer store.Close()
	pages := page.NewService(page.Config{Store: store})
	play(t, pages, "ann put A x")
	late := page.Edit{Name: "A", Author: "bot", Base: read(t, pages, "A").Heads, Text: []byte("x\n\nspam\n"), Mode: page.Beside}
	play(t, pages, "ann mv A B; ann put A y")
	_, err = pages.Save(t.Context(), late)
	must(t, err)
	must(t, pages.CarryEdits(t.Context(), "A", store.Node()))
	request := api.UndoRequest{By: "bot", Since: time.Unix(1, 0)}
	_, err = undo.Run(t.Context(), store, pages, request, func(_, _ page.Name) error { return nil })
	must(t, err)
	if a, b := read(t, pages, "A").Text, read(t, pages, "B").Text; string(a) != "y\n" || string(b) != "x\n" {
		t.Errorf("A has %q, and B has %q", a, b)
	}
}

func TestSaveOfASessionNamesItsOtherWriters(t *testing.T) {
	store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e1"})
	must(t, err)
	defer store.Close()
	pages := page.NewService(page.Config{Store: store})
	play(t, pages, "ann put A x")
	d := storage.Draft{
		Kind: storage.KindPage, Path: page.Name("A").Path(), Content: []byte("x\n\nby all\n"), Parents: read(t, pages, "A").Heads,
		Author: storage.Ident{Name: "bob", Time: time.Now().Unix()},
	}
	coedit.Mark{CoAuthors: []coedit.Writer{{Name: "dan"}, {Name: "cy"}}}.Write(&d, "")
	_, err = store.Save(t.Context(), d)
	must(t, err)
	for _, isDryRun := range []bool{true, false} {
		request := api.UndoRequest{By: "bob", Since: time.Unix(1, 0), DryRun: isDryRun}
		all, err := undo.Run(t.Context(), store, pages, request, func(_, _ page.Name) error { return nil })
		must(t, err)
		if len(all) != 1 || len(all[0].Warnings) != 1 || !strings.HasSuffix(all[0].Warnings[0], "together with cy, dan") {
			t.Errorf("dry run %t: got %+v, want a warning that names cy and dan", isDryRun, all)
		}
	}
}

// countingStore counts the changes that are read.
type countingStore struct {
	page.WholeStore
	read *int
}

func (s countingStore) Changes(q storage.ChangeQuery) ([]storage.Revision, error) {
	all, err := s.WholeStore.Changes(q)
	*s.read += len(all)
	return all, err
}

// TestOlderCommitsAreNotRead: an undo reads what was saved in its time, and keeps the rest.
func TestOlderCommitsAreNotRead(t *testing.T) {
	now, read := time.Unix(1000, 0), 0
	clock := func() time.Time { return now }
	whole, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e1", Clock: clock})
	must(t, err)
	defer whole.Close()
	store := countingStore{whole, &read}
	pages := page.NewService(page.Config{Store: store, Clock: clock})
	play(t, pages, "ann put A x; bot put A x good; ann put B y")
	now = now.Add(time.Hour)
	play(t, pages, "bot put A x good spam")
	_, err = undo.Run(t.Context(), store, pages, api.UndoRequest{By: "bot", Since: now}, func(_, _ page.Name) error { return nil })
	must(t, err)
	a, err := pages.Page(t.Context(), "A")
	must(t, err)
	if want := "x\n\ngood\n"; string(a.Text) != want || read != 1 {
		t.Errorf("got %q after reading %d changes, want %q after 1", a.Text, read, want)
	}
}

func TestRun(t *testing.T) {
	mayMove := func(from, _ page.Name) error {
		if from == "Closed" {
			return errors.New("wider readers")
		}
		return nil
	}
	type texts = map[string]string
	for name, c := range map[string]struct {
		script string
		want   texts
	}{
		"edit":          {"ann put A x y; bot put A spam x y; ann put A spam x y z", texts{"A": "x y z"}},
		"creation":      {"bot put A spam", texts{"A": ""}},
		"deletion":      {"ann put A x; bot rm A", texts{"A": "x"}},
		"rename":        {"ann put A x; bot mv A B; ann put B x y", texts{"A": "x y", "B": ""}},
		"name reused":   {"ann put A x; bot mv A B; bot put A spam", texts{"A": "x", "B": ""}},
		"name taken":    {"ann put A x; bot mv A B; ann put A y", texts{"A": "y", "B": "x"}},
		"later rename":  {"ann put A x; bot put A x spam; ann mv A B; ann put A y", texts{"A": "y", "B": "x"}},
		"built upon":    {"ann put A x; bot put A spam; ann put A ham", texts{"A": "ham"}},
		"wider readers": {"ann put A x; bot mv A Closed; ann put Closed x y", texts{"A": "", "Closed": "x y"}},
	} {
		t.Run(name, func(t *testing.T) {
			store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e1"})
			must(t, err)
			defer store.Close()
			pages := page.NewService(page.Config{Store: store})
			play(t, pages, c.script)
			report, err := undo.Run(t.Context(), store, pages, api.UndoRequest{By: "bot", Since: time.Unix(1, 0)}, mayMove)
			must(t, err)
			for name, want := range c.want {
				if got := strings.Join(strings.Fields(string(read(t, pages, name).Text)), " "); got != want {
					t.Errorf("%s has %q, want %q; the report is %+v", name, got, want, report)
				}
			}
		})
	}
}

// TestSecondUndo: the store knows all bylines by then, and the way from the first undo to the edit leads through Ann's.
func TestSecondUndo(t *testing.T) {
	store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e1"})
	must(t, err)
	defer store.Close()
	pages := page.NewService(page.Config{Store: store})
	run := func() []api.Undone {
		_, err := store.Recent(0, 100)
		must(t, err)
		report, err := undo.Run(t.Context(), store, pages, api.UndoRequest{By: "bot", Since: time.Unix(1, 0)}, func(_, _ page.Name) error { return nil })
		must(t, err)
		return report
	}
	play(t, pages, "ann put A x y; bot put A spam x y; ann put A spam x y z")
	run()
	play(t, pages, "ann put A spam x y z")
	report := run()
	if got, want := strings.Join(strings.Fields(string(read(t, pages, "A").Text)), " "), "spam x y z"; got != want {
		t.Errorf("got %q, want %q, which Ann has written; the report is %+v", got, want, report)
	}
}
