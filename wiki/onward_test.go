package wiki_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

var onwardLink = regexp.MustCompile(`<a (class="t"|rel="prev"|rel="next") href="([^"]*)"`)

// wantOnward compares the links below the text of a page.
func (w *world) wantOnward(address, want string) {
	w.t.Helper()
	_, below, _ := strings.Cut(w.get(address).Body.String(), "</article>")
	var got []string
	for _, link := range onwardLink.FindAllStringSubmatch(below, -1) {
		got = append(got, strings.Split(link[1], `"`)[1]+" "+link[2])
	}
	if strings.Join(got, ", ") != want {
		w.t.Errorf("%s leads to %q, want %s", address, got, want)
	}
}

func TestPageLeadsOnward(t *testing.T) {
	w := newWorld(t, nil)
	for _, name := range []string{"Minutes", "Minutes/2026/index", "Minutes/2026/May", "Minutes/Rules"} {
		w.put(name, "x")
	}
	w.awaitBody(v1+"tree?path=Minutes", "Rules")
	w.wantOnward("/Minutes/2026/index", "t /Minutes/2026/May, prev /Minutes, next /Minutes/2026/May")
	w.wantOnward("/Minutes/2026/May", "prev /Minutes/2026/index, next /Minutes/Rules")

	w.put("Minutes/Agenda", "# <b>Agenda") // now the view is cached
	w.awaitBody("/Minutes/2026/May", `rel="next" href="/Minutes/Agenda"`)
	w.wantOnward("/Minutes/2026/May?uncached", "prev /Minutes/2026/index, next /Minutes/Agenda")
	wantBody(t, w.get("/Minutes"), `class="t" href="/Minutes/2026"`, `class="t" href="/Minutes/Agenda"`, `class="t" href="/Minutes/Rules"`)
}

func TestSectionIsPrintedInOrder(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Book/B", "# Second\n\nbeta[^1]\n\n[^1]: note\n")
	w.put("Book/B/C", "gamma")
	w.fork("Book/D", w.put("Book/D", "delta\n"), "delta one\n", "delta two\n")
	w.put("Book/A", "# First\n\nalpha")
	w.put("Bookshelf", "omega")
	w.awaitBody(v1+"tree", "Bookshelf")
	body := w.get("/Book?print").Body.String()
	inOrder := regexp.MustCompile(`(?s)page-0">D<.*page-1">First<.*page-2">Second<.*data-depth="2"[^\n]*page-3">C<.*conflicting versions.*delta.*alpha.*beta.*gamma`)
	if !inOrder.MatchString(body) || strings.Contains(body, "omega") || strings.Contains(body, "only the first") {
		t.Errorf("the section reads:\n%s", body)
	}
	wantBody(t, w.get("/Book?print"), `href="/Book/B#fn:1"`)
	wantStatus(t, w.get("/Missing?print"), 404)
}

func TestPrintedSectionStatesItsLimit(t *testing.T) {
	w := newWorld(t, nil)
	for i := range 7 {
		w.put(fmt.Sprint("Long/", i), "```\n"+strings.Repeat(strings.Repeat("x", 999)+"\n", 500)+"```\n")
	}
	w.awaitBody(v1+"tree?path=Long", "Long/6")
	wantBody(t, w.get("/Long?print"), "only the first 5 of 7 pages", "300 pages or 4 MB")
}
