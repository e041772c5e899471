package gitmain

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/page"
)

func TestPushOfRenamesWithEdits(t *testing.T) {
	t.Parallel()
	const english, chinese = "The office closes in May next year.\n", "公司计划在明年九月关闭武汉办事处。\n"
	w := newWiki(t)
	w.save("Plan", english)
	w.save("计划", chinese)
	w.save("Lunch", "Soup at noon\n")
	a := w.clone("a")
	w.git(a, "rm", "-q", "Plan.md", "计划.md", "Lunch.md")
	texts := map[string]string{"Aims": english + "Or not at all.\n", "Goals": english + "Maybe.\n", "目标": "据说" + chinese}
	for name, text := range texts {
		w.write(a, name+".md", text)
	}
	if out, ok := w.push(a, "rename and edit"); !ok {
		t.Fatal(out)
	}
	for old, want := range map[page.Name]page.Name{"Plan": "Goals", "计划": "目标", "Lunch": ""} {
		if got := w.pages.RenamedTo(old); got != want {
			t.Errorf("%s leads to %q, want %q", old, got, want)
		}
	}
	w.save("Home", "x\n")
	b := w.clone("b")
	texts["Plan"], texts["计划"], texts["Lunch"] = "", "", ""
	for name, want := range texts {
		if got := w.read(b, name+".md"); got != want {
			t.Errorf("main has %q in %s, want %q", got, name, want)
		}
	}
}

// TestTieKeepsTheEditsOfAPush: a leader of 0.5.0 saves the last passing page of each renamed text, and others wait for that.
func TestTieKeepsTheEditsOfAPush(t *testing.T) {
	t.Parallel()
	w := newWiki(t)
	w.save("Home", "x\n")
	a := w.clone("a")
	w.write(a, "North.md", "template\n")
	w.write(a, "South.md", "template\n")
	w.git(a, "add", "-A")
	w.git(a, "commit", "-qm", "add both")
	w.git(a, "rm", "-q", "South.md")
	w.git(a, "mv", "North.md", "West.md")
	if out, ok := w.push(a, "keep one"); !ok || !strings.Contains(out, "West starts without a history") {
		t.Fatal(out)
	}
	for name, want := range map[page.Name]int{"North": 0, "South": 2, "West": 1} {
		if got, err := w.store.Revisions(name.Path()); err != nil || len(got) != want {
			t.Errorf("%s: got %d revisions, %v; want %d", name, len(got), err, want)
		}
		if got := w.pages.RenamedTo(name); got != "" {
			t.Errorf("%s: got a rename to %s, want none", name, got)
		}
	}
}

// TestPushRenamesAllVersions: a clone has one text of a page with several heads.
func TestPushRenamesAllVersions(t *testing.T) {
	t.Parallel()
	const rest = "\nThe hall is booked for the whole day.\n\n"
	for name, c := range map[string]struct {
		second         string
		edits, resolve bool
		names          []string
		versions       int
	}{
		"a conflict":       {second: "Sunday\n" + rest + "End\n", names: []string{"Final"}, versions: 2},
		"edited before":    {second: "Sunday\n" + rest + "End\n", edits: true, names: []string{"Final"}, versions: 2},
		"renamed twice":    {second: "Sunday\n" + rest + "End\n", names: []string{"Draft", "Final"}, versions: 2},
		"resolved at once": {second: "Sunday\n" + rest + "End\n", resolve: true, names: []string{"Final"}, versions: 1},
		"a merge":          {second: "Monday\n" + rest + "Stop\n", names: []string{"Final"}, versions: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWiki(t)
			w.save("Plan", "Monday\n"+rest+"End\n")
			base, err := w.pages.Page(t.Context(), "Plan")
			if err != nil {
				t.Fatal(err)
			}
			for _, text := range []string{"Friday\n" + rest + "End\n", c.second} {
				if _, err := w.pages.Save(t.Context(), page.Edit{Name: "Plan", Text: []byte(text), Base: base.Heads, Mode: page.Beside}); err != nil {
					t.Fatal(err)
				}
			}
			a := w.clone("a")
			if c.edits {
				w.write(a, "Plan.md", w.read(a, "Plan.md")+"More\n")
			}
			if c.resolve {
				w.git(a, "rm", "-q", conflictsPath)
			}
			file := "Plan.md"
			for _, next := range c.names {
				w.git(a, "commit", "-qam", "go on", "--allow-empty")
				w.git(a, "mv", file, next+".md")
				file = next + ".md"
			}
			if out, ok := w.push(a, "rename"); !ok {
				t.Fatal(out)
			}
			p, err := w.pages.Page(t.Context(), "Final")
			if err != nil {
				t.Fatal(err)
			}
			if to := w.pages.RenamedTo("Plan"); p.Distinct != c.versions || p.Conflict != (c.versions > 1) || to != "Final" {
				t.Errorf("Final has %d versions, want %d; Plan leads to %q", p.Distinct, c.versions, to)
			}
			list := w.read(w.clone("b"), conflictsPath)
			if strings.Contains(list, "\nPlan.md") || strings.Contains(list, "\nFinal.md") != p.Conflict {
				t.Errorf("main lists the conflicts %q", list)
			}
		})
	}
}
