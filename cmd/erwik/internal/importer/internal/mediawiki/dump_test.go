package mediawiki

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"html"
	"io"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"golang.org/x/text/encoding/unicode"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/draft"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/oldwiki"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/oldwiki/oldwikitest"
)

const german = `<siteinfo><sitename>Verein</sitename><namespaces>
<namespace key="-1">Spezial</namespace><namespace key="0"/><namespace key="1">Diskussion</namespace>
<namespace key="3">Benutzer Diskussion</namespace><namespace key="6">Datei</namespace>
<namespace key="14">Kategorie</namespace></namespaces></siteinfo>`

func dumpOf(parts ...string) string {
	return `<mediawiki xmlns="http://www.mediawiki.org/xml/export-0.11/">` + strings.Join(parts, "\n") + "</mediawiki>\n"
}

func pageOf(title string, parts ...string) string {
	return "<page><title>" + html.EscapeString(title) + "</title>" + strings.Join(parts, "") + "</page>"
}

func revisionOf(second int64, text string, parts ...string) string {
	stamp := time.Unix(second, 0).UTC().Format(time.RFC3339)
	return fmt.Sprintf("<revision><id>%d</id><timestamp>%s</timestamp>%s<text>%s</text></revision>",
		second, stamp, strings.Join(parts, ""), html.EscapeString(text))
}

func read(t *testing.T, dump string) (*oldwikitest.Wiki, *Site) {
	t.Helper()
	w := oldwikitest.New(t, "")
	site, err := Read(t.Context(), strings.NewReader(dump), w.Wiki, func() {})
	if err != nil {
		t.Fatal(err)
	}
	return w, site
}

func want(t *testing.T, got, want string) {
	t.Helper()
	if got, want = strings.TrimSpace(got), strings.TrimSpace(want); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestHistoryHasNoAddresses(t *testing.T) {
	const ann, stranger = "<contributor><username>Ann</username><id>7</id></contributor>", "<contributor><ip>192.0.2.7</ip></contributor>"
	w, _ := read(t, dumpOf(german,
		pageOf("Boot",
			revisionOf(10, "one", ann, "<comment>new</comment>"),
			revisionOf(30, "two --[[Spezial:Beiträge/2001:db8::1|2001:db8::1]] on 10.0.0.1 {{unsigned|192.0.2.9}}", stranger),
			revisionOf(40, "one", ann, "<comment>Undid [[Benutzer Diskussion:192.0.2.8|talk]], 192.0.2.7 in [[Boot|1.2.3.4]]</comment>"),
			`<revision><id>50</id><text deleted="deleted"/></revision>`),
		pageOf("Benutzer Diskussion:192.0.2.7", revisionOf(10, "Welcome")),
		pageOf("Boot", revisionOf(20, "between", ann), revisionOf(10, "one", ann))))
	want(t, oldwikitest.Log(w.Histories(t)["Boot"]), `
10 Ann (new): one
20 Ann (): between
30 anonymous (): two --anonymous on 10.0.0.1 `+"`{{unsigned|anonymous}}`"+`
40 Ann (Undid anonymous, anonymous in 1.2.3.4): one`)
	want(t, w.Lines(), `
Benutzer Diskussion:192.0.2.7 is skipped: page of an IP address
Boot drops 1 revisions whose text is not in the dump`)
}

func TestNames(t *testing.T) {
	var pages []string
	for _, title := range []string{
		"Diskussion:A/B", "Diskussion/A/B", "C++: what?", "/etc/fstab", ".xinitrc", "Repo.git", "-", "a//b", "Sub/../x",
		"Project:About", strings.Repeat("ü", 127), "MediaWiki:Sidebar", "/",
	} {
		pages = append(pages, pageOf(title, revisionOf(1, "text")))
	}
	w, _ := read(t, dumpOf(german, strings.Join(pages, "")))
	want(t, strings.Join(slices.Sorted(maps.Keys(w.Histories(t))), "\n"), `
%2Exinitrc
A/b
C++: what?
Diskussion/A/B
Diskussion/A/B (2)
Imported/-
Project/About
Repo%2Egit
Sub/%2E./x
etc/fstab
Ü`+strings.Repeat("ü", 89))
	if !strings.Contains(w.Lines(), "/ is refused") || !strings.Contains(w.Lines(), "MediaWiki:Sidebar is skipped") {
		t.Error(w.Lines())
	}
}

func TestOtherLanguage(t *testing.T) {
	w, site := read(t, dumpOf(german,
		pageOf("Start", revisionOf(1, "[[altes_boot]] [[Datei:möwe 1.png|mini|Eine ''Möwe'']] [[Bild:Weg.png]]\n[[Kategorie:Alte Boote|S]]")),
		pageOf("Altes boot", `<redirect title="Boot"/>`, revisionOf(1, "#WEITERLEITUNG [[Boot#Rumpf]]")),
		pageOf("Boot", revisionOf(1, "#Erstens [[Start]]")),
		pageOf("Kategorie:Alte Boote", revisionOf(1, "Alle.")),
		pageOf("User:Ann/common.js", revisionOf(1, "a = {{b}}", "<model>javascript</model>"))))
	err := site.AddFiles(fstest.MapFS{"a/ab/Möwe_1.png": {}, "thumb/a/ab/Möwe_1.png/9px.png": {}, "deleted/x.png": {}})
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(w.Files, []oldwiki.File{{Name: "images/Möwe 1.png", Path: "a/ab/Möwe_1.png"}}) {
		t.Errorf("files: %v", w.Files)
	}
	pages := w.Histories(t)
	want(t, pages["Start"][0].Text, `---
tags: ["Alte-Boote"]
---

[[Boot#Rumpf|altes_boot]] ![Eine Möwe|300](/images/M%C3%B6we%201.png)  
Eine *Möwe* ![Weg.png](/images/Weg.png)`)
	want(t, pages["Altes boot"][0].Text, "See [[Boot#Rumpf]].")
	want(t, pages["Boot"][0].Text, "1. Erstens [[Start]]")
	want(t, pages["Kategorie/Alte Boote"][0].Text, "Alle.\n\n[Pages in this category](/-/tags?tag=Alte-Boote)")
	want(t, pages["User/Ann/common.js"][0].Text, "```javascript\na = {{b}}\n```")
	if !strings.Contains(w.Lines(), "Start drops 1 "+draft.MissingFiles) {
		t.Error(w.Lines())
	}
}

func TestPackagings(t *testing.T) {
	dump := dumpOf(pageOf("Möwe", revisionOf(1, "a\nb")))
	var zipped bytes.Buffer
	z := gzip.NewWriter(&zipped)
	io.WriteString(z, dump)
	z.Close()
	bzip2 := exec.Command("bzip2")
	bzip2.Stdin = strings.NewReader(dump)
	bzipped, err := bzip2.Output()
	if err != nil {
		t.Fatal(err)
	}
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(`<?xml version="1.0" encoding="UTF-16"?>` + dump)
	if err != nil {
		t.Fatal(err)
	}
	windows := "\ufeff<!-- saved -->\r\n" + strings.ReplaceAll(dump, "\n", "\r\n")
	for _, file := range []string{dump, zipped.String(), string(bzipped), wide, windows, dump + dump} {
		if !IsDump(strings.NewReader(file)) {
			t.Errorf("%.20q is no dump", file)
		}
		w, _ := read(t, file)
		want(t, oldwikitest.Log(w.Histories(t)["Möwe"]), "1 anonymous (): a b")
	}
	if IsDump(strings.NewReader("<html>about <mediawiki> dumps")) {
		t.Error("HTML is a dump")
	}
}

func TestDamagedDump(t *testing.T) {
	dump := dumpOf(pageOf("A", revisionOf(1, "a")))
	for file, cause := range map[string]string{
		dump[:len(dump)-20]: "incomplete",
		strings.Replace(dump, "1970-01-01T", "1.1.70 ", 1): `page "A": the time`,
		strings.Replace(dump, ">a<", ">M\xf6we<", 1):       "invalid UTF-8",
	} {
		_, err := Read(t.Context(), strings.NewReader(file), oldwikitest.New(t, "").Wiki, func() {})
		if err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("got %v, want %q", err, cause)
		}
	}
}

func TestLongRevisions(t *testing.T) {
	long := strings.Repeat("x", oldwiki.MaxSource+1)
	w, _ := read(t, dumpOf(
		pageOf("Was long", revisionOf(1, long), revisionOf(2, "short")),
		pageOf("Is long", revisionOf(1, "short"), revisionOf(2, long))))
	want(t, w.Lines(), `
Is long is refused: its text has more than 1044480 bytes; split it
Was long drops 1 revisions that are too long`)
}

func FuzzDump(f *testing.F) {
	f.Add(dumpOf(german, pageOf("Datei:A.png", "<redirect/>", revisionOf(1, "#REDIRECT [[B]]", "<comment>[[a|b]]</comment>"))))
	f.Fuzz(func(t *testing.T, dump string) {
		w := oldwikitest.New(t, "")
		if _, err := Read(t.Context(), strings.NewReader(dump), w.Wiki, func() {}); err != nil {
			return
		}
		for _, p := range w.Pages {
			if revisions, err := w.Revisions(p); err != nil || len(revisions) == 0 || p.Name == "" {
				t.Errorf("page %q has %d revisions, %v", p.Name, len(revisions), err)
			}
		}
	})
}
