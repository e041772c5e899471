package wiki_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// TestSaveTwiceInConflict: saving the conflict editor again does not undo the
// unrelated edits of others.
func TestSaveTwiceInConflict(t *testing.T) {
	w := newWorld(t, nil)
	base := w.put("List", "Milk\n\nBread\n\nEggs\n")
	w.put("List", "Oat milk\n\nBread\n\nTen eggs\n", base)
	answer := w.form("/List", "text", "Soy milk\n\nBread\n\nEggs\n", "base", base, "action", "save")
	wantStatus(t, answer, 409)
	text := textarea(t, answer)
	for _, want := range []string{"Oat milk", "Soy milk", "Ten eggs"} {
		if !strings.Contains(text, want) {
			t.Errorf("the editor lacks %q: %q", want, text)
		}
	}
	again := func(text string) int {
		t.Helper()
		answer = w.form("/List", "text", text, "base", field(t, answer, "base"), "marker", field(t, answer, "marker"), "others", field(t, answer, "others"), "action", "save")
		return answer.Code
	}
	if code := again(text); code != 409 {
		t.Fatalf("a text with markers: status %d", code)
	}
	wantBody(t, answer, "you have not chosen everywhere.")
	if others := field(t, answer, "others"); others != "Ann" {
		t.Errorf("the versions are by you and %q, want Ann", others)
	}
	if textarea(t, answer) != text {
		t.Error("the refused text is gone")
	}
	if code := again(strings.Replace(text, "<<<<<<< yours\n", "", 1)); code != 409 {
		t.Errorf("a text with one marker left: status %d", code)
	}
	if code := again("Soy milk\n\nBread\n\nTen eggs\n"); code != 303 {
		t.Errorf("a decided text: status %d", code)
	}
	if got := w.get("/List.md").Body.String(); got != "Soy milk\n\nBread\n\nTen eggs\n" {
		t.Errorf("saved %q", got)
	}
}

// TestResolveSeveralVersions: the editor of a page in conflict holds all versions.
func TestResolveSeveralVersions(t *testing.T) {
	w := newWorld(t, nil)
	base := w.put("Page", "one\n\ntwo\n\nthree\n\nfour\n\nfive\n")
	w.forkBy("Page", base, "ANN\n\ntwo\n\nTHREE\n\nfour\n\nfive\n", "BEN\n\ntwo\n\nthree\n\nfour\n\nFIVE\n")
	answer := w.get("/Page?edit")
	wantBody(t, answer, "Ann and Ben changed this page differently.")
	text := textarea(t, answer)
	for _, want := range []string{"ANN", "BEN", "THREE", "FIVE", "\ntwo\n", "\nfour\n"} {
		if strings.Count(text, want) != 1 {
			t.Errorf("the editor does not hold %q once: %q", want, text)
		}
	}
	wantStatus(t, w.form("/Page", "text", text, "base", field(t, answer, "base"), "marker", field(t, answer, "marker")), 409)
	wantStatus(t, w.form("/Page", "text", "ANN\n", "base", field(t, answer, "base"), "marker", field(t, answer, "marker")), 303)
	wantBody(t, w.get("/Page"), "<p>ANN</p>")
}

// TestTextAboutMarkers: a page that explains conflict markers can be edited and saved.
func TestTextAboutMarkers(t *testing.T) {
	w := newWorld(t, nil)
	const about = "<<<<<<< a\n=======\n>>>>>>> b\n"
	base := w.put("Git", about+"\none\n")
	w.put("Git", about+"\ntheirs\n", base)
	answer := w.form("/Git", "text", about+"\nmine\n", "base", base, "action", "save")
	wantStatus(t, answer, 409)
	if text := textarea(t, answer); !strings.Contains(text, about) || !strings.Contains(text, "<<<<<<<< yours\nmine\n========\ntheirs\n>>>>>>>> current\n") {
		t.Errorf("the editor holds %q", text)
	}
	wantStatus(t, w.form("/Git", "text", about+"\nboth\n", "base", field(t, answer, "base"), "marker", field(t, answer, "marker")), 303)
}

// TestDeleteAsksAndUndo: a page is deleted after a question, and one click restores it.
func TestDeleteAsksAndUndo(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Page", "text\n")
	wantBody(t, w.get("/Page?edit"), `href="/Page?delete"`)
	question := w.get("/Page?delete")
	wantBody(t, question, "Delete “Page”?", "Cancel")
	answer := w.form("/Page", "base", field(t, question, "base"), "summary", "old", "action", "delete")
	wantStatus(t, answer, 303)
	gone := w.get(answer.Header().Get("Location"))
	wantStatus(t, gone, 404)
	wantBody(t, gone, "deleted this page", "“old”", ">Undo<")
	answer = w.form("/Page", "action", "restore")
	wantStatus(t, answer, 303)
	if got := w.get("/Page.md").Body.String(); got != "text\n" {
		t.Errorf("restored %q", got)
	}
	wantStatus(t, w.json("POST", v1+"restore", fields{"path": "Page"}), 409)
	wantStatus(t, w.do("DELETE", v1+"pages/Page?base=current", ""), 200)
	wantStatus(t, w.json("POST", v1+"restore", fields{"path": "Page", "author": "Ann"}), 200)
	if got := decode(t, w.get(v1+"pages/Page")); got["text"] != "text\n" || got["author"] != "Ann" {
		t.Errorf("restored %v", got)
	}
	wantStatus(t, w.json("POST", v1+"restore", fields{"path": "Never"}), 404)
}

// TestMovedPage: the old address leads to the new page, and an edit that was begun
// there is saved in it.
func TestMovedPage(t *testing.T) {
	w := newWorld(t, nil)
	base := w.put("Old%20name", "one\n\ntwo\n\nthree\n")
	wantStatus(t, w.json("POST", v1+"move", fields{"from": "Old name", "to": "Second"}), 201)
	wantStatus(t, w.json("POST", v1+"move", fields{"from": "Second", "to": "docs/New"}), 201)
	answer := w.get("/Old%20name")
	if answer.Code != 307 || answer.Header().Get("Location") != "/docs/New?from=Old+name" || answer.Header().Get("Cache-Control") != "no-cache" {
		t.Errorf("old address: %d, %v", answer.Code, answer.Header())
	}
	wantBody(t, w.get("/docs/New?from=Old+name"), "This page was moved from Old name.")
	if strings.Contains(w.get("/docs/New?from=Other").Body.String(), "moved from") {
		t.Error("a page says that it was moved from where it never was")
	}
	if got := decode(t, w.get(v1+"pages/Old%20name")); got["code"] != "moved" || got["to"] != "docs/New" {
		t.Errorf("API: %v", got)
	}
	w.put("docs/New", "one\n\ntwo\n\nTHREE\n", "current")
	answer = w.form("/Old%20name", "text", "ONE\n\ntwo\n\nthree\n", "base", base, "action", "save")
	if answer.Code != 303 || !strings.HasPrefix(answer.Header().Get("Location"), "/docs/New?") {
		t.Errorf("a save at the old name: %d, %v", answer.Code, answer.Header())
	}
	if got := w.get("/docs/New.md").Body.String(); got != "ONE\n\ntwo\n\nTHREE\n" {
		t.Errorf("merged %q", got)
	}
	w.put("Old%20name", "another\n", "current")
	wantBody(t, w.get("/Old%20name"), "<p>another</p>")
}

// TestSameLine: where both changed one line, the answer to the save says so and links to
// the difference.
func TestSameLine(t *testing.T) {
	w := newWorld(t, nil)
	base := w.put("Page", "The qick brown fox jmps over the dog.\n")
	w.put("Page", "The quick brown fox jmps over the dog.\n", base)
	answer := w.form("/Page", "text", "The qick brown fox jumps over the dog.\n", "base", base, "action", "save", "author", "Bob")
	wantStatus(t, answer, 303)
	shown := w.get(answer.Header().Get("Location"))
	wantBody(t, shown, "The quick brown fox jumps over the dog.", "You both changed the same line.", `href="/Page?diff=..`)
	saved := decode(t, w.json("PUT", v1+"pages/Page", fields{"text": "The qick brown fox jmps over the cat.\n", "base": []string{base}}))
	if saved["merged"] != true || saved["same_line"] != true || !strings.HasPrefix(saved["diff"].(string), "/Page?diff=..") {
		t.Errorf("API: %v", saved)
	}
	wantStatus(t, w.get(saved["diff"].(string)), 200)
}

// forkAt saves a text on given parents, as another node would.
func (w *world) forkAt(name page.Name, author, text string, parents ...string) string {
	w.t.Helper()
	draft := storage.Draft{Kind: storage.KindPage, Path: name.Path(), Content: []byte(text), Author: storage.Ident{Name: author, Time: 1000}}
	for _, p := range parents {
		draft.Parents = append(draft.Parents, hash(w.t, p))
	}
	commits, err := w.store.Save(context.Background(), draft)
	if err != nil {
		w.t.Fatal(err)
	}
	return commits[0].Hash.String()
}

// TestConflictWhileResolving: a text that resolves one conflict meets a new edit, and
// keeps every line.
func TestConflictWhileResolving(t *testing.T) {
	w := newWorld(t, nil)
	for i := range 6 { // the result must not depend on the hashes
		name := page.Name(fmt.Sprint("P", i))
		base := w.put(string(name), "intro\n\np: Tom\n\nend\n")
		w.forkAt(name, "Ann", "intro\n\np: Ann\n\nend\n\nAnn's own line\n", base)
		bob := w.forkAt(name, "Bob", "Bob's own line\n\nintro\n\np: Bob\n\nend\n", base)
		editor := w.get("/" + string(name) + "?edit")
		w.forkAt(name, "Carl", "Bob's own line\n\nintro\n\np: Carl\n\nend\n", bob)
		answer := w.form("/"+string(name), "text", "Bob's own line\n\nintro\n\np: Ann and Bob\n\nend\n\nAnn's own line\n",
			"base", field(t, editor, "base"), "marker", field(t, editor, "marker"), "action", "save")
		wantStatus(t, answer, 409)
		text := textarea(t, answer)
		for _, want := range []string{"Bob's own line\n", "\nAnn's own line\n", "p: Carl\n", "p: Ann and Bob\n"} {
			if strings.Count(text, want) != 1 {
				t.Errorf("%s: the editor does not have %q once: %q", name, want, text)
			}
		}
	}
}

// TestUnrelatedEditStaysOutOfTheConflict: two of three versions conflict. The line of
// the third is outside the markers, in any order of the hashes.
func TestUnrelatedEditStaysOutOfTheConflict(t *testing.T) {
	w := newWorld(t, nil)
	for i := range 12 {
		name := page.Name(fmt.Sprint("P", i))
		base := w.put(string(name), "intro\n\nplease call Tom today\n\nend\n")
		w.forkAt(name, "Ann", "intro\n\nplease call Ann today\n\nend\n", base)
		w.forkAt(name, "Bob", "intro\n\nplease call Bob today\n\nend\n", base)
		w.forkAt(name, "Carl", "Ask first, then:\n\nintro\n\nplease call Tom today\n\nend\n", base)
		text := textarea(t, w.get("/"+string(name)+"?edit"))
		if !strings.HasPrefix(text, "Ask first, then:\n\nintro\n\n<<<<<<< ") || !strings.HasSuffix(text, "\n\nend\n") || strings.Count(text, "call ") != 2 {
			t.Errorf("%s: %q", name, text)
		}
	}
}

// TestRestoreConflict: a page that was deleted in conflict comes back with all versions.
func TestRestoreConflict(t *testing.T) {
	w := newWorld(t, nil)
	base := w.put("Page", "one\n")
	w.forkBy("Page", base, "ann\n", "ben\n")
	wantStatus(t, w.do("DELETE", v1+"pages/Page?base=current", ""), 200)
	wantStatus(t, w.form("/Page", "action", "restore"), 303)
	wantBody(t, w.get("/Page"), "ann", "ben", "Ann and Ben changed this page differently.")
	if heads := decode(t, w.get(v1+"pages/Page"))["heads"].([]any); len(heads) != 2 {
		t.Errorf("%d heads, want 2", len(heads))
	}
}

// TestFirstEditsOfHome: two people who edit a page that comes with the program are merged.
func TestFirstEditsOfHome(t *testing.T) {
	w := newWorld(t, nil)
	text := textarea(t, w.get("/Home?edit"))
	wantStatus(t, w.form("/Home", "text", text+"\nAnn's line\n", "base", "", "action", "save"), 303)
	wantStatus(t, w.form("/Home", "text", "Bob's line\n\n"+text, "base", "", "action", "save"), 303)
	if got := w.get("/Home.md").Body.String(); got != "Bob's line\n\n"+text+"\nAnn's line\n" {
		t.Errorf("merged %q", got)
	}
}

// TestConflictMarksWords: the page of a conflict marks the words in which two versions differ.
func TestConflictMarksWords(t *testing.T) {
	w := newWorld(t, nil)
	w.forkBy("Prices", w.put("Prices", "New chain costs 30\n"), "New chain costs 34\n", "New chain costs 36\n")
	wantBody(t, w.get("/Prices"), "Ann’s<td>New chain costs <mark>34</mark>", "Ben’s<td>New chain costs <mark>36</mark>")
}
