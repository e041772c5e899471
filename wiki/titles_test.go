package wiki_test

import (
	"strings"
	"testing"
)

func TestLinksGoByTitleLast(t *testing.T) {
	w := newWorld(t, nil)
	w.write("Start", "[[q3/q4 PLAN#Goals]] [path](Q3/Q4%20plan)")
	w.write("Shows", "![[Q3/Q4 plan]]")
	w.write("plans/p1", "Grow.")
	w.awaitBody("/Start", "wikilink missing")

	w.write("plans/p1", "---\ntitle: Q3/Q4 plan\n---\nGrow.")
	w.awaitBody("/Start", `href="/plans/p1#goals" class="wikilink"`)
	w.awaitBody("/Start", `<a href="/plans/p1">path`)
	w.awaitBody(v1+"backlinks/plans/p1", `"Start"`)
	if body := w.get("/Shows").Body.String(); strings.Contains(body, "Grow.") || !strings.Contains(body, "wikilink missing") {
		t.Error("an embed goes by a title")
	}

	wantStatus(t, w.json("POST", v1+"move", fields{"from": "plans/p1", "to": "old/p1"}), 201)
	if got := w.text("Start"); got != "[[q3/q4 PLAN#Goals]] [path](Q3/Q4%20plan)" {
		t.Errorf("a move has changed links that still work: %q", got)
	}
	w.write("other/p2", "# Q3/Q4 plan")
	w.awaitBody("/Start", "it could also mean other/p2")
	w.write("old/p1", "# Done")
	w.awaitBody("/Start", `href="/other/p2#goals" class="wikilink">`)
	w.awaitBody(v1+"backlinks/other/p2", `"Start"`)
}

func TestTitlesTurnNoLinkThatWorks(t *testing.T) {
	w := newWorld(t, nil)
	w.write("far/Short", "---\naliases: [Alias]\n---\n")
	w.write("Before", "x")
	w.write("Second", "x")
	wantStatus(t, w.json("POST", v1+"move", fields{"from": "Before", "to": "After"}), 201)
	wantStatus(t, w.do("PUT", "/-/files/far/a.pdf", "x"), 201)
	for _, c := range []struct{ title, link, want string }{
		{"Short", "[[Short]]", "far/Short"},
		{"Alias", "[[Alias]]", "far/Short"},
		{"Before", "[[Before]]", "After"},
		{"Label", "[[Label|Second]]", "Second"},
		{"a.pdf", "[[a.pdf]] [[Second]]", "Second"},
	} {
		from := "near/from " + c.title
		w.write("near/rival", "# "+c.title)
		w.write(from, c.link)
		w.awaitBody(v1+"backlinks/"+c.want, from)
		if strings.Contains(w.get(v1+"backlinks/near/rival").Body.String(), from) {
			t.Errorf("%s is a backlink of the page with that title", c.link)
		}
		if strings.Contains(w.json("POST", v1+"preview", fields{"path": from, "text": c.link}).Body.String(), "rival") {
			t.Errorf("%s leads to the page with that title", c.link)
		}
	}
}

func TestMoveLeavesNoLinkToDependOnATitle(t *testing.T) {
	w := newWorld(t, nil)
	w.write("docs/House-rules", "# House rules")
	w.write("Start", "[[House rules]]")
	wantStatus(t, w.json("POST", v1+"move", fields{"from": "docs/House-rules", "to": "docs/rules"}), 201)
	if got := w.text("Start"); got != "[[docs/rules]]" {
		t.Errorf("the link is %q", got)
	}
}

func TestLinksByTitleKeepTheirWordsThroughARename(t *testing.T) {
	w := newWorld(t, nil)
	w.write("T/p1", "# Travel")
	w.write("Start", "Read [[travel]], or [[Travel|this]].\n\n| [[Travel]] |\n|-|")
	wantStatus(t, w.form("/T/p1", "action", "move", "title", "Trips", "in", "T"), 303)
	if got := w.text("Start"); got != "Read [[T/Trips|travel]], or [[T/Trips|this]].\n\n| [[T/Trips\\|Travel]] |\n|-|" {
		t.Errorf("the links are %q", got)
	}
}

func TestMenuShowsTheCapitalsOfATitle(t *testing.T) {
	w := newWorld(t, nil)
	w.write("faq", "# FAQ")
	w.awaitBody("/", `href="/faq">FAQ<`)
}
