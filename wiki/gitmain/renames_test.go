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
