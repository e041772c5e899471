package editkind_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/ingest"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/rename"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/undo"
)

// wiki is a whole wiki, on a store in memory and with a clock that stands still.
type wiki struct {
	*server.Server
	t     *testing.T
	store *storage.Store
}

func newWiki(t *testing.T) *wiki {
	clock := func() time.Time { return time.Date(2026, 5, 2, 10, 0, 0, 0, time.UTC) }
	store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e1", Clock: clock})
	must(t, err)
	t.Cleanup(func() { store.Close() })
	s, err := server.New(server.Config{Store: store, Clock: clock})
	must(t, err)
	t.Cleanup(s.Close)
	return &wiki{s, t, store}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (w *wiki) save(e page.Edit) storage.Hash {
	w.t.Helper()
	saved, err := w.Pages.Save(w.t.Context(), e)
	must(w.t, err)
	return saved.Commit.Hash
}

func (w *wiki) put(author string, name page.Name, text string) storage.Hash {
	w.t.Helper()
	return w.save(page.Edit{Author: author, Name: name, Text: []byte(text), Mode: page.OnTop})
}

func (w *wiki) move(from, to, summary string) {
	w.t.Helper()
	_, err := rename.Run(w.t.Context(), w.Catalog.WithLinks(), rename.Request{From: from, To: to, UpdateLinks: true, Summary: summary})
	must(w.t, err)
}

func (w *wiki) importText(name, text string) {
	w.t.Helper()
	batch := ingest.Batch{Store: w.store, Pages: w.Pages}
	_, err := batch.Apply(w.t.Context(), []api.ImportItem{{Path: name, Text: text, Author: "ann"}})
	must(w.t, err)
}

func (w *wiki) takeBack(author string) {
	w.t.Helper()
	request := api.UndoRequest{By: author, Since: time.Date(2026, 5, 1, 0, 0, 0, 0, time.UTC)}
	_, err := undo.Run(w.t.Context(), w.store, w.Pages, request, func(_, _ page.Name) error { return nil })
	must(w.t, err)
}

func (w *wiki) latest(count int) []storage.Revision {
	w.t.Helper()
	revisions, err := w.store.Recent(0, count)
	must(w.t, err)
	return revisions
}

// operation is one for which the wiki writes a summary, unless it is given one.
type operation struct {
	kind    editkind.Kind
	summary string // older nodes read it, so it is spelled out
	commits int    // at the end of the log
	run     func(w *wiki, typed string)
}

func operations() []operation {
	return []operation{
		{editkind.Move, "moved from A to B", 3, func(w *wiki, typed string) {
			w.put("ann", "A", "one\n")
			w.put("ann", "Index", "[[A]]\n")
			w.move("A", "B", typed)
		}},
		{editkind.Revert, "restored", 1, func(w *wiki, typed string) {
			w.put("ann", "A", "one\n")
			w.save(page.Edit{Name: "A", Delete: true, Mode: page.OnTop})
			_, err := w.Pages.Restore(w.t.Context(), page.Edit{Name: "A", Summary: typed})
			must(w.t, err)
		}},
		{editkind.Revert, "restored ann's version of 2 May 2026, 10:00 UTC", 1, func(w *wiki, typed string) {
			first := w.put("ann", "A", "one\n")
			w.put("bob", "A", "two\n")
			_, err := w.Pages.Revert(w.t.Context(), page.Edit{Name: "A", Mode: page.OnTop, Summary: typed}, first)
			must(w.t, err)
		}},
		{editkind.Revert, "undid somebody's change of 2 May 2026, 10:00 UTC", 1, func(w *wiki, typed string) {
			w.put("ann", "A", "one\n")
			second := w.put("", "A", "two\n")
			_, err := w.Pages.Undo(w.t.Context(), page.Edit{Name: "A", Summary: typed}, second)
			must(w.t, err)
		}},
		{editkind.Takeback, "undid the edits of bot since 2026-05-01T00:00:00Z", 1, func(w *wiki, _ string) {
			w.put("ann", "A", "one\n")
			w.put("bot", "A", "spam\n")
			w.takeBack("bot")
		}},
		{editkind.Carry, "carried an edit to B", 1, func(w *wiki, _ string) {
			first := w.put("ann", "A", "one\n")
			w.move("A", "B", "")
			late := storage.Draft{
				Kind: storage.KindPage, Path: "A.md", Content: []byte("one\n\ntwo\n"),
				Parents: []storage.Hash{first}, Author: storage.Ident{Name: "bob"},
			}
			_, err := w.store.Save(w.t.Context(), late)
			must(w.t, err)
			w.awaitCarry("A")
		}},
		{editkind.Import, "merged an import with later edits", 1, func(w *wiki, _ string) {
			w.importText("A", "one\n\ntwo\n\nthree\n")
			w.put("bob", "A", "ONE\n\ntwo\n\nthree\n")
			w.importText("A", "one\n\ntwo\n\nTHREE\n")
		}},
	}
}

// awaitCarry carries the late edits of a page, unless the server's own loop is quicker.
func (w *wiki) awaitCarry(name page.Name) {
	w.t.Helper()
	err := w.Pages.CarryEdits(w.t.Context(), name, w.store.Node())
	if !errors.Is(err, storage.ErrHeadsMoved) {
		must(w.t, err)
	}
}

func TestOperationsKeepTheirSummaries(t *testing.T) {
	for _, op := range operations() {
		w := newWiki(t)
		op.run(w, "")
		for _, r := range w.latest(op.commits) {
			if summary := strings.TrimSpace(r.Message); summary != op.summary {
				t.Errorf("%s has the summary %q, want %q", r.Path, summary, op.summary)
			}
		}
	}
}

func TestOperationsMarkTheirCommits(t *testing.T) {
	for _, op := range operations() {
		for _, typed := range []string{"", "tidied up"} {
			w := newWiki(t)
			op.run(w, typed)
			for _, r := range w.latest(op.commits) {
				r.Commit = new(*r.Commit)
				r.Message = ""
				if kind := editkind.Of(r.Commit); kind != op.kind {
					t.Errorf("%q, summary %q: %s is %s, want %s", op.summary, typed, r.Path, kind, op.kind)
				}
			}
		}
	}
}

// user returns the principal of an editor who may use only one folder.
func user(name, folder string) authz.Principal {
	scope := authz.NewScope(map[string]bool{"": false, folder: true})
	return authz.Principal{
		Identity: authz.Identity{User: name + "-id", Name: name}, Accounts: true, Reads: scope, Writes: scope,
		Grants: authz.Grants(0).If(true, authz.ReadSome, authz.EditSome),
	}
}

// TestSummaryNeverChangesAnEdit gives ordinary edits each summary that erwik itself writes.
func TestSummaryNeverChangesAnEdit(t *testing.T) {
	for seed := range testsize.Pick[uint64](t, 3, 50) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			w := newWiki(t)
			pages := []page.Name{"Team/A", "Team/B", "Team/C"}
			for _, name := range pages {
				w.put("ann", name, "the first line\n")
				w.put("bot", name, "spam\n\nthe first line\n")
			}

			var summaries []string
			for _, op := range operations() {
				summaries = append(summaries, op.summary, op.summary)
			}
			random.Shuffle(len(summaries), func(i, j int) { summaries[i], summaries[j] = summaries[j], summaries[i] })
			for i, summary := range summaries {
				w.checkEdit(pages[random.IntN(len(pages))], fmt.Sprint("line ", i), summary)
			}

			w.takeBack("bot")
			for _, name := range pages {
				if text := w.text(name); strings.Contains(text, "spam") {
					t.Errorf("the undo has left %s as %q", name, text)
				}
			}
		})
	}
}

func (w *wiki) text(name page.Name) string {
	w.t.Helper()
	p, err := w.Pages.Page(w.t.Context(), name)
	must(w.t, err)
	return string(p.Text)
}

// checkEdit lets a user add a line to a page, and demands that everybody takes that for an ordinary edit.
func (w *wiki) checkEdit(name page.Name, line, summary string) {
	t := w.t
	t.Helper()
	edit := page.Edit{Name: name, Text: []byte(w.text(name) + "\n" + line + "\n"), Mode: page.OnTop, Summary: summary}
	before := w.store.LastArrival()
	saved, err := w.For(user("eve", "Team")).Pages.Save(t.Context(), edit)
	must(t, err)

	if writer := w.WriterOf(saved.Commit); writer != "eve-id" {
		t.Errorf("%q: the writer is %q", summary, writer)
	}
	seen, err := w.For(user("rita", "Team")).Store.Commit(saved.Commit.Hash)
	must(t, err)
	if strings.TrimSpace(seen.Message) != summary {
		t.Errorf("%q: a reader of the folder gets %q", summary, seen.Message)
	}
	activity, _, err := w.OwnActivity(before)
	must(t, err)
	if len(activity) != 1 || activity[0].Text != summary {
		t.Errorf("%q: notifications say %+v", summary, activity)
	}
	if to, known := editkind.MovedTo(saved.Commit, "A"); known {
		t.Errorf("%q: the page has moved to %s", summary, to)
	}
}

// TestSummaryMovesNoFolder: the only page of a folder is renamed, and then another is created there.
func TestSummaryMovesNoFolder(t *testing.T) {
	for _, c := range []struct {
		from, to, summary string
		want              []page.Name
	}{
		{"Old/", "New", "", []page.Name{"New"}},
		{"Old/Plan", "New/Plan", "moved from Old to New", []page.Name{"Old"}},
		{"Old/", "New", "tidied up", []page.Name{"New"}},
	} {
		w := newWiki(t)
		plan := w.put("ann", "Old/Plan", "one\n")
		w.move(c.from, c.to, c.summary)
		w.put("ann", "Old/Other", "two\n")
		names, err := w.Pages.ResolveFolder("Old", []storage.Hash{plan})
		must(t, err)
		if !slices.Equal(names, c.want) {
			t.Errorf("after the rename of %s, the folder stands at %v, want %v", c.from, names, c.want)
		}
	}
}
