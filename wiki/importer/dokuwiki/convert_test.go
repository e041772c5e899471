//go:build foreign

package dokuwiki

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/importer/draft"
	"github.com/erwik/erwik/wiki/importer/oldwiki"
	"github.com/erwik/erwik/wiki/importer/oldwiki/oldwikitest"
)

func TestHistory(t *testing.T) {
	files := folderOf(
		"pages/club/a.txt", "three", "attic/club/a.100.txt.gz", "one", "attic/club/a.200.txt", "two",
		"attic/club/a.300.txt.gz", "three", "attic/club/a.250.txt.bz2", "damaged",
		"meta/club/a.changes", "100\t192.0.2.7\tC\tclub:a\tann\tcreated\t\n200\t192.0.2.8\tE\tclub:a\t\t\t\r\n300\t::1\te\tclub:a\tbob\ttypo\n",
		"pages/old.txt", "new", "attic/old.100.txt.gz", "old", "meta/old.changes", "100\t::1\tC\told\tann\t\n200\t::1\tE\told\tbob\t\n",
		"pages/outside.txt", "by hand", "attic/outside.100.txt.gz", "first",
		"pages/latin.txt", "M\xf6we", "attic/gone.100.txt.gz", "secret",
		"media/club/m%C3%B6we.png", "", "media/.htaccess", "", "media_attic/x.1.png", "", "index/page.idx", "")
	w := read(t, files)
	pages := w.Histories(t)
	want(t, oldwikitest.Log(pages["club/a"]), "100 ann (created): one\n200 anonymous (): two\n300 bob (typo): three")
	want(t, oldwikitest.Log(pages["old"]), "100 ann (): old\n200 bob (): new")
	want(t, oldwikitest.Log(pages["outside"]), "100  (): first\n101  (): by hand")
	if got := pages["latin"]; got != nil {
		t.Errorf("a page in Latin-1: got %v, want none", got)
	}
	want(t, w.Lines(), `
club:a drops 1 revisions that cannot be read
gone is skipped: deleted page
pages/latin.txt is refused: it is not UTF-8; save it as UTF-8`)
	if !slices.Equal(w.Files, []oldwiki.File{{Name: "club/möwe.png", Path: "media/club/m%C3%B6we.png"}}) {
		t.Errorf("files: %v", w.Files)
	}
}

func TestMarkup(t *testing.T) {
	pairs := []string{
		"pages/start.txt", "", "pages/club/gruesse_moewen.txt", "", "pages/boats/boats.txt", "",
		"pages/%E4%B8%AD%E6%96%87.txt", "", "media/club/map.png", "",
	}
	for i, example := range examples {
		pairs = append(pairs, fmt.Sprintf("pages/club/%d.txt", i), example[0])
	}
	pages := read(t, folderOf(pairs...)).Histories(t)
	for i, example := range examples {
		want(t, pages[fmt.Sprint("club/", i)][0].Text, strings.ReplaceAll(example[1], "´", "`"))
	}
}

func TestLinksToSections(t *testing.T) {
	w := read(t, folderOf(
		"pages/rules.txt", "== Fees & dues ==\n== 2. Größe ==\n== Fees & dues ==\n== 1.2 ==\n== C# ==\n{{anchor:pay_here:}}",
		"pages/a.txt", "[[rules#fees_dues|a]] [[rules#groesse|b]] [[rules#fees_dues1|c]] [[rules#section12|d]] "+
			"[[rules#C|e]] [[rules#Pay here|f]] [[rules#gone|g]]"))
	pages := w.Histories(t)
	want(t, pages["a"][0].Text, "[[rules#Fees & dues|a]] [[rules#2. Größe|b]] [[rules#fees--dues-1|c]] [[rules#1.2|d]] "+
		"[[rules#c|e]] [[rules#pay_here|f]] [[rules#gone|g]]")
	want(t, w.Lines(), "a drops 1 "+draft.DeadSections)
	if text := pages["rules"][0].Text; !strings.Contains(text, `<a id="pay_here"></a>`) {
		t.Errorf("no anchor in %q", text)
	}
}

func TestSettings(t *testing.T) {
	for _, c := range []struct{ setting, value, file, source, want string }{
		{"fnencode", "safe", "%tb%tc%sw%sy%t4%t7%sw]_2", "[[Правила 2|a]]", "[[правила_2|a]]"},
		{"deaccent", "2", "lodka", "[[Лодка]]", "[[lodka|Лодка]]"},
		{"deaccent", "0", "moewe", "[[möwe]]", "[[möwe]]"},
		{"sepchar", "-", "old-boat_2", "[[Old boat_2|a]]", "[[old-boat_2|a]]"},
		{"start", "index", "club/index", "[[club:]]", "[[club/index|club]]"},
		{"useslash", "1", "club/start", "[[club/|a]]", "[[club/start|a]]"},
		{"autoplural", "1", "boat", "[[boats]]", "[[boat|boats]]"},
		{"useheading", "1", "boat", "[[boat]]", "[[boat|Title]]"},
		{"syntax", "md", "club/boat", "# A\n\n- [b](Club:Boat) `[c](d)` //e// <f> \\*g", "# A\n\n- [[club/boat|b]] `[c](d)` //e// \\<f> \\*g"},
		{"syntax", "md", "b", "1. a\n   ```sh\n   b\n\n    c\n   ```\n2. d", "1. a\n\n   ```sh\n   b\n   \n    c\n   ```\n2. d"},
		{"syntax", "md", "b", "a\n\n    [b](c) `d` <e>", "a\n\n```\n[b](c) `d` <e>\n```"},
		{"syntax", "md", "b", "| a | b |\n|---|---|\n| `c\\|d` | ~~E~~ |", "| a | b |\n|---|---|\n| `c\\|d` | ~~E~~ |"},
		{"syntax", "md+dw", "b", "====== A ======\n  - [[b]] //c// __d__", "# A\n\n- [[b]] *c* **d**"},
		{"syntax", "dw+md", "b", "# A\n  - [[b]] *c* __d__", "# A\n\n1. [[b]] *c* <u>d</u>"},
	} {
		files := folderOf("pages/a.txt", c.source, "pages/"+c.file+".txt", "== Title ==")
		w := read(t, files, "local.php", php(c.setting, c.value))
		want(t, w.Histories(t)["a"][0].Text, c.want)
		if strings.Contains(w.Lines(), "loses") {
			t.Errorf("%q: %s", c.source, w.Lines())
		}
	}
}

func TestLostWordsAreReported(t *testing.T) {
	w := read(t, folderOf("pages/a.txt", "Kept <html><button>Pay now</button></html>"))
	w.Histories(t)
	if !strings.Contains(w.Lines(), "a loses [Pay now]") {
		t.Error(w.Lines())
	}
}
