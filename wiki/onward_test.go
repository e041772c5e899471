package wiki_test

import (
	"fmt"
	"regexp"
	"slices"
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
	wantBody(t, w.get("/Book?print"), `href="#ui:page-2:fn:1"`, `id="ui:page-2:fn:1"`)
	wantStatus(t, w.get("/Missing?print"), 404)
}

func TestPrintedSectionStandsByItself(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Book", "[[Book/Part/Two]] [[Book/Part/Two#Größe]] [[Book/Part/Two#Gone]] [[Other]] [old](/Book?history)\n\n## Größe\n")
	w.put("Book/A", "`<a href=\"/Book\" id=\"x\">`")
	w.put("Book/Part/Two", "text\n\n## Größe\n\n[up](#größe)\n")
	w.put("Book/Part/_Template", "Fill me in")
	w.put("Other", "omega")
	w.awaitBody(v1+"tree", "Other")
	body := w.get("/Book?print").Body.String()
	_, articles, _ := strings.Cut(body, `<nav class="section-contents"`)
	articles = articles[:strings.LastIndex(articles, "</article>")]
	var got []string
	for _, found := range regexp.MustCompile(`data-depth="\d"| href="[^"]*"|<h2 id="ui:page[^"]*"|<h1>[^<]*`).FindAllString(articles, -1) {
		got = append(got, strings.TrimSpace(found))
	}
	want := []string{
		`data-depth="0"`, `href="#ui%3Apage-0"`, `data-depth="1"`, `href="#ui%3Apage-1"`,
		`data-depth="1"`, `href="#ui%3Apage-2"`, `data-depth="2"`, `href="#ui%3Apage-3"`,
		"<h1>Book", `href="#ui:page-3"`, `href="#ui:page-3:gr%C3%B6%C3%9Fe"`, `href="#ui:page-3"`, `href="/Other"`, `href="/Book?history"`,
		`<h2 id="ui:page-0:größe"`,
		"<h1>A",
		"<h1>Part",
		"<h1>Two", `<h2 id="ui:page-3:größe"`, `href="#ui:page-3:gr%C3%B6%C3%9Fe"`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if strings.Contains(body, "Fill me in") || strings.Contains(body, "only the first") {
		t.Errorf("got %s, want neither the template nor a warning", body)
	}
}

func TestPrintedSectionStatesItsLimit(t *testing.T) {
	w := newWorld(t, nil)
	for i := range 7 {
		w.put(fmt.Sprint("Long/", i), "```\n"+strings.Repeat(strings.Repeat("x", 999)+"\n", 500)+"```\n")
	}
	w.awaitBody(v1+"tree?path=Long", "Long/6")
	wantBody(t, w.get("/Long?print"), "only the first 5 of 7 pages", "300 pages or 4 MB")
}
