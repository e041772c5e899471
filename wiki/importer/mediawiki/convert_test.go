//go:build foreign

package mediawiki

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/text/encoding/unicode"

	"github.com/erwik/erwik/wiki/importer/draft"
	"github.com/erwik/erwik/wiki/importer/oldwiki"
	"github.com/erwik/erwik/wiki/importer/oldwiki/oldwikitest"
)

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
30 anonymous (): two --anonymous on 10.0.0.1 \[unsigned: anonymous]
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

func TestWikitext(t *testing.T) {
	var pages []string
	for i, example := range examples {
		pages = append(pages, pageOf(fmt.Sprint("Example ", i), revisionOf(1, example[0])))
	}
	w, _ := read(t, dumpOf(pages...))
	converted := w.Histories(t)
	for i, example := range examples {
		want(t, converted[fmt.Sprint("Example ", i)][0].Text, strings.ReplaceAll(example[1], "´", "`"))
	}
}

func TestRefusedPageArrivesAsSource(t *testing.T) {
	source := strings.Repeat("{|\n|```\n", draft.MaxDepth+1)
	w, _ := read(t, dumpOf(pageOf("Deep", revisionOf(1, source)), pageOf("Next", revisionOf(1, "''fine''"))))
	pages := w.Histories(t)
	want(t, pages["Deep"][0].Text, "> [!warning] This text could not be converted from MediaWiki.\n\n````text\n"+source+"````")
	want(t, pages["Next"][0].Text, "*fine*")
	want(t, w.Lines(), "Deep stays source")
}

func TestOtherWikis(t *testing.T) {
	text := "[[:de:Möwe|a]] [[commons:File:B.png|b]] [[bugzilla:1|c]] [[it:Help|d]] [[API:X|e]]\n" +
		"[[fr:Mouette]] [[zh-min-nan:X]] [[bat-smg:X]] [[simple:X]] [[nl:Bestand:X.png]] [[es:]]"
	pages := pageOf("A", revisionOf(1, text)) + pageOf("IT:Rules", revisionOf(1, "x")) +
		pageOf("Talk:A", revisionOf(1, "[[fr:B|f]]"))
	rest := " [b](https://commons.wikimedia.org/wiki/File:B.png) c [d](/It:Help) [e](/API:X)"

	w, _ := read(t, dumpOf("<siteinfo><base>https://aa.wikipedia.org/wiki/A</base></siteinfo>", pages))
	converted := w.Histories(t)
	want(t, converted["A"][0].Text, "[a](https://de.wikipedia.org/wiki/M%C3%B6we)"+rest)
	want(t, converted["Talk/A"][0].Text, "[f](https://fr.wikipedia.org/wiki/B)")
	want(t, w.Lines(), "A drops 1 "+lostOtherWikis+"\nA drops 6 "+lostLanguages)

	w, _ = read(t, dumpOf(pages))
	want(t, w.Histories(t)["A"][0].Text, "a"+rest)
}
