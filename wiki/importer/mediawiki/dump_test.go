package mediawiki

import (
	"fmt"
	"html"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/wiki/importer/oldwiki"
	"github.com/erwik/erwik/wiki/importer/oldwiki/oldwikitest"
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
