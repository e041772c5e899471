package wiki_test

import (
	"net/url"
	"strings"
	"testing"
)

func TestTitleNamesNewPage(t *testing.T) {
	w := newWorld(t, nil)
	wantBody(t, w.get("/-/new?in=Team"), `name="in" value="Team"`, `name="title"></textarea>`, `data-uploads=""`)
	wantBody(t, w.get("/-/new?in=Team&title=a/b"), "New page: Team/a-b", `data-uploads="Team/a-b/"`)
	long := strings.Repeat("字", 70)
	for _, c := range []struct{ title, fixed, text, name, want string }{
		{"Plain", "", "x\n", "Plain", "x\n"},
		{" Q3/Q4  plan", "", "x\n", "Q3-Q4 plan", "# Q3/Q4 plan\n\nx\n"},
		{"../*a*", "", "", "-*a*", `# \.\.\/\*a\*` + "\n"},
		{".NET", "", "---\na: b\n---\nx\n", "NET", "---\na: b\n---\n\n# .NET\n\nx\n"},
		{"Pay", "", "# A\n\n~~~\n# b\n~~~\n\n## C\n", "Pay", "# Pay\n\n## A\n\n~~~\n# b\n~~~\n\n### C\n"},
		{"Q1/Q2", "", "x\n\n# A\n", "Q1-Q2", "# Q1/Q2\n\nx\n\n## A\n"},
		{"Own", "", "# Own\n\n## A\n", "Own", "# Own\n\n## A\n"},
		{"Later", "First", "x\n", "First", "# Later\n\nx\n"},
		{long, "", "", long[:198], "# " + long + "\n"},
	} {
		for range 2 { // the first answer may get lost
			wantStatus(t, w.form("/-/new", "in", "Team", "title", c.title, "fixed", c.fixed, "text", c.text), 303)
		}
		if got := w.get("/Team/" + url.PathEscape(c.name) + ".md").Body.String(); got != c.want {
			t.Errorf("%q: %q, want %q", c.title, got, c.want)
		}
	}
}

func TestNewPageLandsOnNoOther(t *testing.T) {
	w := newWorld(t, nil)
	w.put("A-B", "theirs\n")
	w.awaitBody("/-/new?title=a/b", "There is a page “A-B” already", `data-uploads=""`)
	before := w.store.Stats().Commits
	for title, status := range map[string]int{"A/B": 409, "a-b": 409, "": 400, "system": 400, "..": 400} {
		answer := w.form("/-/new", "title", title, "text", "my words", "base", "current")
		wantStatus(t, answer, status)
		wantBody(t, answer, "\nmy words</textarea>", `action="/-/new"`, `name="title">`+title+`</textarea>`)
	}
	if w.store.Stats().Commits != before {
		t.Error("a refused title has made a commit")
	}
}

func TestTemplateTakesTitle(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Templates/Plan", "# Template\n\nAbout {{title}}\n")
	wantBody(t, w.get("/-/new?title=a/b"), "template=Plan", "title=a%2Fb")
	wantBody(t, w.get("/a-b?edit&template=Plan&title=a/b"), ">\n# a/b\n\nAbout a/b\n")
}

func TestTemplateBeforeTitle(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Team/Plan", "# Plan\n\nAbout {{title}}\n")
	wantBody(t, w.get("/Team/Plan"), "?duplicate&amp;parent=Templates")
	wantBody(t, w.get("/Team/Plan?duplicate&parent=Templates"), "<h1>Save as template", `value="Plan (template)"`, `value="Templates"`)
	wantStatus(t, w.form("/Team/Plan", "action", "duplicate", "parent", "Templates", "title", "Plan (template)"), 303)

	const use = "use=Plan+%28template%29"
	wantBody(t, w.get("/-/new?in=Team"), "/-/new?in=Team&amp;title=&amp;use=Plan", ">Plan (template)</a>")
	wantBody(t, w.get("/-/new?in=Team&"+use), "New page from “Plan (template)”", `name="in" value="Team"`)
	wantBody(t, w.get("/-/new?in=Team&title=Plan&"+use), "Choose another title")
	editor := w.get("/-/new?in=Shop&title=Plan&" + use).Header().Get("Location")
	wantBody(t, w.get(editor), `action="/Shop/Plan"`, ">\n# Plan\n\nAbout Plan\n")
	wantBody(t, w.get("/Trip?edit&template=Plan+%28template%29"), ">\n# Trip\n\nAbout Trip\n")
}
