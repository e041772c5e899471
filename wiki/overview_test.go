package wiki_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestHistoryOfAMerge(t *testing.T) {
	a, b := twoWorlds(t)
	a.write("Runbook", "# Database failover\n\none\n\ntwo\n\nthree\n")
	b.pullFrom(a)
	a.write("Runbook", "# Database failover\n\nONE\n\ntwo\n\nthree\n")
	b.write("Runbook", "# Database failover\n\none\n\ntwo\n\nTHREE\n")
	a.pullFrom(b)
	a.awaitBody("/Runbook?history", "History of Runbook: Database failover")
	body := a.get("/Runbook?history").Body.String()
	for text, want := range map[string]int{">Current<": 0, "Merged into the current text": 2, ">Read<": 3, ">Restore<": 3, ">one → ONE<": 1, `"page">Database failover</a>`: 1} {
		if got := strings.Count(body, text); got != want {
			t.Errorf("%q is there %d times, want %d", text, got, want)
		}
	}
}

func TestMenuSaysWhatItLeavesOut(t *testing.T) {
	w := newWorld(t, nil)
	for i := range 70 {
		w.write(fmt.Sprint("A", i), "x")
	}
	w.write("Ops/Runbook", "x")
	w.awaitBody("/Ops/Runbook", `>A4</a></li>
<li><a href="/-/pages?from=A5&amp;in=">Show more</a></li>
<li><a href="/Ops">`)
	wantBody(t, w.get("/-/pages?from=A5&in=&part=menu"), "<ul>\n<li><a href=\"/A5\">", ">A69<", `href="/Ops"`)
}

func TestFindFilesByName(t *testing.T) {
	w := newWorld(t, nil)
	wantStatus(t, w.do("PUT", "/-/files/Ops/Network-Plan.png", "a"), 201)
	wantStatus(t, w.do("PUT", "/-/files/budget.pdf", "b"), 201)
	found := w.get("/-/files/?q=plan")
	wantBody(t, found, `<img src="/-/files/Ops/Network-Plan.png`, "All in Ops/")
	if strings.Contains(found.Body.String(), "budget") {
		t.Error("a file with another name is listed")
	}
	wantBody(t, w.get("/-/files/?q=none"), "No file has such a name.")
}
