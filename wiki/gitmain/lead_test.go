package gitmain

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// TestFetchAfterDecision: a fetch goes on once main has the last save. It does not wait until the next decision is due.
func TestFetchAfterDecision(t *testing.T) {
	t.Parallel()
	w := newWikiAt(t, stopped)
	w.save("Home", "hello\n")
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if !w.main.await(ctx, w.main.showsAll) {
		t.Errorf("a fetch still waits after %d decisions", w.main.Decisions())
	}
}

// TestPageAfterFolder: a page returns to main when the folder with the name of its file is gone.
func TestPageAfterFolder(t *testing.T) {
	t.Parallel()
	w := newWikiAt(t, hurried())
	w.save("A", "page\n")
	w.save("A.md/B", "below\n")
	w.awaitMain("A.md/B", "below\n")
	a := w.clone("a")
	w.git(a, "rm", "-rq", "A.md")
	if out, ok := w.push(a, "remove the folder"); !ok {
		t.Fatal(out)
	}
	w.awaitMain("A", "page\n")
}

// TestPushTooLongForRenamedPage: main goes on if a pushed text can't be merged into the renamed page.
func TestPushTooLongForRenamedPage(t *testing.T) {
	t.Parallel()
	w := newWikiAt(t, stopped) // so that the move waits for the push
	const base = "one\n\ntwo\n"
	long := strings.Repeat("x", page.MaxText*2/3) + "\n"
	w.save("Old", base)
	a := w.clone("a")
	w.write(a, "Old.md", base+long)
	from, err := w.pages.Page(t.Context(), "Old")
	if err != nil {
		t.Fatal(err)
	}
	step := page.MoveStep(from, &page.Page{Name: "New", View: &page.View{}}, from.Text)
	if _, err := w.pages.Move(t.Context(), editkind.Move, "Ann", "", []page.Step{step}, nil); err != nil {
		t.Fatal(err)
	}
	w.save("New", long+base)
	if out, ok := w.push(a, "edit"); !ok {
		t.Fatal(out)
	}
	w.awaitMain("New", long+base)
	if w.text("Old") != base+long {
		t.Error("the pushed text is lost")
	}
}
