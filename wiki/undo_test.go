package wiki_test

import (
	"regexp"
	"strings"
	"testing"
)

func TestDiffNamesAllAuthors(t *testing.T) {
	w := newWorld(t, nil)
	first := w.putBy("Mia", "Hours", "one\n\ntwo\n\nthree\n")
	second := w.putBy("Bob", "Hours", "ONE\n\ntwo\n\nthree\n", first)
	w.putBy("Ann", "Hours", "ONE\n\ntwo\n\nTHREE\n", second)
	wantBody(t, w.get("/Hours?diff="+first+".."), "Hours: changes since", "2 edits by Ann and Bob")
	wantBody(t, w.get("/Hours?diff=.."+second), "What Bob changed in Hours")
	wantStatus(t, w.json("DELETE", v1+"pages/Hours?base=current&author=Mia", nil), 200)
	wantBody(t, w.get("/Hours?diff="), "Mia deleted Hours")
}

// TestUndoKeepsLaterEdits: the undo of Bob's edit leaves what Ann wrote after it.
func TestUndoKeepsLaterEdits(t *testing.T) {
	w := newWorld(t, nil)
	first := w.putBy("Mia", "Hours", "one\n\ntwo\n\nthree\n")
	second := w.putBy("Bob", "Hours", "ONE\n\ntwo\n\nthree\n", first)
	w.putBy("Ann", "Hours", "ONE\n\ntwo\n\nTHREE\n", second)
	diff := w.get("/Hours?diff=.." + second)
	wantBody(t, diff, "Undo this change")
	wantStatus(t, w.form("/Hours", "action", "undo", "rev", field(t, diff, "rev")), 303)
	if got := w.get("/Hours.md").Body.String(); got != "one\n\ntwo\n\nTHREE\n" {
		t.Errorf("after the undo the page reads %q", got)
	}
	wantBody(t, w.get("/Hours?history"), "undid Bob&#39;s change of ")
}

// TestUndoInConflict: if a later edit changed the same line, the conflict editor opens.
func TestUndoInConflict(t *testing.T) {
	w := newWorld(t, nil)
	first := w.putBy("Mia", "Hours", "open at 9\n")
	second := w.putBy("Bob", "Hours", "open at 10\n", first)
	w.putBy("Ann", "Hours", "open at 11\n", second)
	answer := w.form("/Hours", "action", "undo", "rev", second)
	wantStatus(t, answer, 409)
	if text := textarea(t, answer); !strings.Contains(text, "open at 9") || !strings.Contains(text, "open at 11") {
		t.Errorf("the editor holds %q", text)
	}
	wantStatus(t, w.form("/Hours", "action", "undo", "rev", first), 409) // would delete the page
	if got := w.get("/Hours.md").Body.String(); got != "open at 11\n" {
		t.Errorf("the page reads %q", got)
	}
}

// TestHistorySaysWhatChanged: an edit without a summary is described by its first change.
func TestHistorySaysWhatChanged(t *testing.T) {
	w := newWorld(t, nil)
	texts := []string{
		"- Saturday: 10–14\n- Sunday: closed\n", "- Saturday: 10–13\n- Sunday: closed\n", "- Saturday: 10–13\n- Sunday: closed\n\nClosed on Monday\n",
		"- Saturday: 10–13\n- Sunday: closed\n", "- Saturday: 10–13, Mia\n- Sunday: closed\n", "- Saturday: 10–13, Mia\n- Sunday: closed\n\n" + strings.Repeat("word ", 100) + "\n",
	}
	base := []string{}
	for _, text := range texts {
		base = []string{w.put("Hours", text, base...)}
	}
	wantBody(t, w.get("/Hours?history"), ">10–14 → 10–13<", ">&#43; Closed on Monday<", ">− Closed on Monday<", "Mia<", ">&#43; word word word word word wo…<", ">First version<")
}

// TestUndoFirstVersion: the undo of a first version deletes the page, but the start page gets
// its first text back. A deletion can be undone, too.
func TestUndoFirstVersion(t *testing.T) {
	w := newWorld(t, nil)
	w.form("/Home", "action", "undo", "rev", w.put("Home", "nonsense\n"))
	wantBody(t, w.get("/"), "Welcome")
	wantStatus(t, w.form("/Page", "action", "undo", "rev", w.put("Page", "nonsense\n")), 303)
	gone := w.get("/Page?diff=")
	wantBody(t, gone, "Anonymous deleted Page")
	wantStatus(t, w.form("/Page", "action", "undo", "rev", field(t, gone, "rev")), 303)
	wantBody(t, w.get("/Page"), "<p>nonsense</p>")
}

// TestUndoRename: the page has its old name, title and links again.
func TestUndoRename(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Hours", "# Hours\n\nNine to five\n")
	w.put("Shop", "See [[Hours]]\n")
	moved := w.form("/Hours", "action", "move", "to", "Shop/Times")
	wantStatus(t, moved, 303)
	wantBody(t, w.get("/Shop/Times"), ">Times")
	wantBody(t, w.get("/Shop"), `href="/Shop/Times"`)
	w.put("Late", "[[Hours]] and [[Nothing]]\n") // the old name still leads to the page
	wantBody(t, w.get("/Late"), `href="/Hours" class="wikilink"`, `href="/Nothing" class="wikilink missing"`)
	rev := regexp.MustCompile(`saved=([0-9a-f]{40})`).FindStringSubmatch(moved.Header().Get("Location"))
	wantStatus(t, w.form("/Shop/Times", "action", "undo", "rev", rev[1]), 303)
	wantBody(t, w.get("/Hours"), ">Hours", "Nine to five")
	wantBody(t, w.get("/Shop"), `href="/Hours"`)
}

// TestUndoOfAnOldRename: it moves the page that was renamed, and not the one that has its name now.
func TestUndoOfAnOldRename(t *testing.T) {
	w := newWorld(t, nil)
	w.put("A", "first\n")
	rev := decode(t, w.json("POST", v1+"move", fields{"from": "A", "to": "B"}))["commit"].(string)
	w.rename("B", "C")
	w.put("B", "second\n")
	wantStatus(t, w.form("/B", "action", "undo", "rev", rev), 303)
	if got := w.stateOf("A") + w.stateOf("B") + w.stateOf("C"); got != "first\nsecond\nto A" {
		t.Errorf("got %q", got)
	}
}

// TestRestoreAndCompare uses the buttons of the history.
func TestRestoreAndCompare(t *testing.T) {
	w := newWorld(t, nil)
	first := w.put("Hours", "Nine\n")
	second := w.put("Hours", "Ten\n", first)
	third := w.put("Hours", "Eleven\n", second)
	history := w.get("/Hours?history")
	wantBody(t, history, `name="rev" value="`+first+`"><button`, "history&amp;compare")
	wantStatus(t, w.form("/Hours", "action", "revert", "base", third, "rev", first), 303)
	wantBody(t, w.get("/Hours"), "<p>Nine</p>")
	wantBody(t, w.get("/Hours?history&compare"), `name="from" value="`+first, `name="to" value="`+third)
	wantBody(t, w.get("/Hours?diff=&from="+first+"&to="+third), "Nine", "Eleven")
}

// TestRecentShowsAllEdits: several edits of one person are one line, and its link shows all of them.
func TestRecentShowsAllEdits(t *testing.T) {
	w := newWorld(t, nil)
	first := w.put("Door", "open\n")
	second := w.put("Door", "blocked\n", first)
	third := w.put("Door", "blocked\n\nticked\n", second)
	wantBody(t, w.get("/-/recent"), "3 edits", `href="/Door"`)
	w.form("/Other", "action", "save", "text", "x", "author", "Mia") // ends the run
	fourth := w.put("Door", "closed\n", third)
	fifth := w.put("Door", "closed\n\nnew\n", fourth)
	wantBody(t, w.get("/-/recent"), "2 edits", `href="/Door?diff=`+third+".."+fifth)
}

// TestNewPageWithTwin asks before it makes a page whose name differs only in capitals.
func TestNewPageWithTwin(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Todo", "x\n")
	w.awaitBody("/-/new?name=todo", "There is a page “Todo” already", `href="/todo?edit"`)
	wantStatus(t, w.get("/-/new?name=Other"), 303)
}
