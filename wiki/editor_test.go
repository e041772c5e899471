package wiki_test

import (
	"fmt"
	"testing"
)

// TestMergeWithoutSaving: the text and base that POST merge returns are an edit of the present page.
func TestMergeWithoutSaving(t *testing.T) {
	w := newWorld(t, nil)
	first := w.put("Page", "one\n\ntwo\n\nthree\n")
	second := w.put("Page", "ONE\n\ntwo\n\nthree\n", first)
	before := w.store.Stats().Commits
	merge := func(text string, status int) fields {
		t.Helper()
		answer := w.json("POST", v1+"merge", fields{"path": "Page", "text": text, "base": []string{first}})
		wantStatus(t, answer, status)
		return decode(t, answer)
	}
	for _, c := range []struct{ text, want, changes string }{
		{"one\n\ntwo\n\n3\n", "ONE\n\ntwo\n\n3\n", "[map[from:0 insert:ONE to:3]]"},
		{"one\n\ntwo\n\nthree\n", "ONE\n\ntwo\n\nthree\n", "[map[from:0 insert:ONE to:3]]"},
		{"ONE\n\ntwo\n\nthree\n", "ONE\n\ntwo\n\nthree\n", "[]"},
	} {
		got := merge(c.text, 200)
		if got["text"] != c.want || fmt.Sprint(got["changes"]) != c.changes || fmt.Sprint(got["base"]) != "["+second+"]" {
			t.Errorf("%q: %v", c.text, got)
		}
	}
	if got := merge("1\n\ntwo\n\nthree\n", 409); got["code"] != "conflict" {
		t.Errorf("the same word: %v", got)
	}
	if w.store.Stats().Commits != before {
		t.Error("something was saved")
	}

	w.rename("Page", "Renamed")
	w.put("Page", "another page\n")
	if got := merge("one\n\ntwo\n\n3\n", 200); got["path"] != "Renamed" || got["text"] != "ONE\n\ntwo\n\n3\n" {
		t.Errorf("after a rename: %v", got)
	}
}

// TestUnchangedStarterMakesNoCommit: saving a page that comes with the program does not freeze its text.
func TestUnchangedStarterMakesNoCommit(t *testing.T) {
	w := newWorld(t, nil)
	before := w.store.Stats().Commits
	answer := w.form("/Help/Editing", "text", textarea(t, w.get("/Help/Editing?edit")), "action", "save")
	wantStatus(t, answer, 303)
	wantBody(t, w.get(answer.Header().Get("Location")), "already read like this")
	if w.store.Stats().Commits != before {
		t.Error("something was saved")
	}
}
