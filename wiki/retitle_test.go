package wiki_test

import (
	"net/url"
	"strings"
	"testing"
)

func (w *world) wantSource(name, want string) {
	w.t.Helper()
	if got := w.get((&url.URL{Path: "/" + name + ".md"}).String()).Body.String(); got != want {
		w.t.Errorf("%s has %.200q, want %q", name, got, want)
	}
}

func TestRenameByTitle(t *testing.T) {
	for about, c := range map[string]struct{ name, text, old, title, newName, newText, link string }{
		"title and name differ": {"T/plan", "# Q3/Q4 plan\n", "Q3/Q4 plan", "Q1/Q2", "T/Q1-Q2", "# Q1/Q2\n", "T/Q1-Q2|Q3/Q4 plan"},
		"only the title":        {"A-B", "# A/B\n", "A/B", "A|B", "A-B", "# A|B\n", "A-B|A/B"},
		"front matter":          {"a", "---\ntitle: Old\n---\nx\n", "Old", "New", "New", "---\ntitle: New\n---\nx\n", "New|Old"},
		"no heading":            {"Old", "x\n", "Old", "New", "New", "x\n", "New"},
		"several headings":      {"Old", "# Old\n# Two\n", "Old", "New", "New", "# New\n# Two\n", "New"},
		"index page":            {"T/index", "# Old\n", "Old", "New", "T/index", "# New\n", "T/index|Old"},
	} {
		t.Run(about, func(t *testing.T) {
			w := newWorld(t, nil)
			w.put(c.name, c.text)
			w.put("Minutes", "[["+c.old+"]]")
			wantBody(t, w.get("/"+c.name+"?rename"), `name="title" value="`+c.old+`"`)
			renamed := w.form("/"+c.name, "action", "move", "title", c.title)
			wantStatus(t, renamed, 303)
			shown := w.get(renamed.Header().Get("Location"))
			wantBody(t, shown, ">"+c.title+"</h1>", `aria-current="page">`+c.title+"</a>")
			w.wantSource(c.newName, c.newText)
			w.wantSource("Minutes", "[["+c.link+"]]")

			wantStatus(t, w.form("/"+c.newName, "action", "undo", "rev", field(t, shown, "rev")), 303)
			w.wantSource(c.name, c.text)
		})
	}
}

func TestRenameChecksTheTitle(t *testing.T) {
	w := newWorld(t, nil)
	head := w.put("T/Old", "x\n")
	w.put("T/Old/Below", "# Stays\n")
	w.put("T/Taken", "x\n")
	for _, title := range []string{"Taken", "taken", "", "..", "x.git"} {
		refused := w.form("/T/Old", "action", "move", "title", title)
		wantStatus(t, refused, 409)
		wantBody(t, refused, `name="title" value="`+title+`"`)
	}
	wantStatus(t, w.form("/T/Old", "action", "move", "title", "Old"), 303)
	wantBody(t, w.get("/T/Old?rename"), `name="base" value="`+head+`"`)

	wantStatus(t, w.form("/T/Old", "action", "move", "title", "In/out", "below", "on"), 303)
	w.wantSource("T/In-out", "# In/out\n\nx\n")
	wantStatus(t, w.form("/T", "action", "move", "title", "Team"), 303)
	w.wantSource("Team/In-out/Below", "# Stays\n")
	wantStatus(t, w.form("/Home", "action", "move", "title", "Our wiki"), 303)
	wantBody(t, w.get("/"), ">Our wiki</h1>")
}

func TestMoveAndDuplicateWithoutScripts(t *testing.T) {
	w := newWorld(t, nil)
	w.fillFolder("Log", 120)
	w.put("hr", "# Staff\n")
	w.put("Plan", "# The plan\n")
	const picker = "/-/choose?field=parent&form=%2FPlan%3Fmove&parent=&without=Plan"
	w.awaitBody("/-/pages", "The plan")
	top := w.get(picker)
	wantBody(t, top, `href="/Plan?move=&amp;parent=hr" data-value="hr">Staff<`, "120 pages")
	if strings.Contains(top.Body.String(), `data-value="Plan"`) {
		t.Error("a page is offered as its own parent")
	}
	for query, want := range map[string]int{"&in=Log": 51, "&in=Log&from=100": 21, "&q=Log": 50} {
		if got := strings.Count(w.get(picker+query).Body.String(), "data-value="); got != want {
			t.Errorf("%s has %d choices, want %d", query, got, want)
		}
	}
	wantBody(t, w.get(picker+"&in=hr&q=2027"), `data-value="hr/2027"`, "New folder")
	wantBody(t, w.get("/-/choose?field=a&form=//other.example"), `href="/?a=hr"`)
	for _, query := range []string{"parent=hr", "to=hr/Plan"} {
		wantBody(t, w.get("/Plan?move&"+query), `name="parent" value="hr"`, ">Staff</span>")
	}
	wantStatus(t, w.form("/Plan", "action", "move", "parent", "hr"), 303)
	w.wantSource("hr/Plan", "# The plan\n")

	for _, want := range []string{"The plan (copy)", "The plan (copy) 2"} {
		title := field(t, w.get("/hr/Plan?duplicate&parent=/"), "title")
		wantStatus(t, w.form("/hr/Plan", "action", "duplicate", "parent", "/", "title", title), 303)
		w.wantSource(want, "# "+want+"\n")
	}
}
