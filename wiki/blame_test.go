package wiki_test

import (
	"strings"
	"testing"
)

// blamed returns the authors of a page's lines.
func (w *world) blamed(name string) string {
	w.t.Helper()
	answer := w.get(v1 + "blame/" + name)
	wantStatus(w.t, answer, 200)
	authors := ""
	for i, item := range decode(w.t, answer)["items"].([]any) {
		line := item.(fields)
		if line["line"] != float64(i+1) || line["commit"] == nil || line["time"] == nil {
			w.t.Errorf("line %d: %v", i+1, line)
		}
		authors += line["author"].(string) + " "
	}
	return strings.TrimSpace(authors)
}

func TestBlame(t *testing.T) {
	w := newWorld(t, nil)
	want := func(when, name, authors string) {
		t.Helper()
		if got := w.blamed(name); got != authors {
			t.Errorf("%s: %q, want %q", when, got, authors)
		}
	}
	first := w.putBy("Ann", "Page", "one\ntwo\nthree\nfour\n")
	want("first version", "Page", "Ann Ann Ann Ann")
	second := w.putBy("Bob", "Page", "zero\none\ntwo\nTHREE\nfour\n", first)
	want("next version", "Page", "Bob Ann Ann Bob Ann")
	w.putBy("Mia", "Page", "one\ntwo\nthree\nFOUR\n", first)
	want("merged with a newer edit", "Page", "Bob Ann Ann Bob Mia")
	wantStatus(t, w.json("POST", v1+"move", fields{"from": "Page", "to": "New", "author": "Eve"}), 201)
	want("renamed", "New", "Bob Ann Ann Bob Mia")
	wantStatus(t, w.get(v1+"blame/Page"), 404)
	wantStatus(t, w.do("DELETE", v1+"pages/New?base=current&author=Eve", ""), 200)
	wantStatus(t, w.get(v1+"blame/New"), 404)
	wantStatus(t, w.json("POST", v1+"restore", fields{"path": "New", "author": "Eve"}), 200)
	want("restored", "New", "Bob Ann Ann Bob Mia")
	wantBody(t, w.get("/New?blame"), "Who wrote New", "?diff=.."+second, "THREE", "Bob, ")
	wantBody(t, w.get("/Home?blame"), "comes with erwik")
	wantStatus(t, w.get("/None?blame"), 404)

	w.fork("Two", "", "a\nb\nc\n", "a\nb\nc\n")
	want("two equal heads", "Two", "Bob Bob Bob")
	part := decode(t, w.get(v1+"blame/New?limit=2&cursor=3"))
	if items := part["items"].([]any); len(items) != 2 || items[0].(fields)["text"] != "THREE" || part["next"] != nil {
		t.Errorf("the last two lines: %v", part)
	}
}

// TestBlameOfMergedHeads: two nodes that were cut off have changed one page.
func TestBlameOfMergedHeads(t *testing.T) {
	w := newWorld(t, nil)
	w.fork("Page", w.putBy("Ann", "Page", five), "one\n2\n3\n4\n5\n", "1\n2\n3\n4\nfive\n")
	if got := w.blamed("Page"); got != "Bob Ann Ann Ann Bob" {
		t.Errorf("authors %q", got)
	}
}
