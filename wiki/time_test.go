package wiki_test

import (
	"context"
	"regexp"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/erwik/erwik/storage"
)

// TestDatesAreShort: all pages show dates alike, with the full date in the title.
func TestDatesAreShort(t *testing.T) {
	w := newWorld(t, func(c *settings) { c.Clock = func() time.Time { return testTime } })
	first := w.put("Page", "one\n")
	second := w.put("Page", "two\n", first)
	w.fork("Both", "", "A\n", "B\n")
	wantStatus(t, w.do("PUT", "/-/files/net.txt", "bytes"), 201)
	date := regexp.MustCompile(`\d+ (Nov|Jan)\w* \d{4}.*`)
	for _, target := range []string{"/Page", "/Page?history", "/Page?rev=" + first, "/Page?diff=" + first + ".." + second, "/Both", "/-/recent", "/-/conflicts", "/-/files/"} {
		root, err := html.Parse(strings.NewReader(w.get(target).Body.String()))
		if err != nil {
			t.Fatal(err)
		}
		found := 0
		for n := range root.Descendants() {
			shown := date.FindString(n.Data)
			if n.Type != html.TextNode || shown == "" {
				continue
			}
			found++
			if title := attribute(n.Parent, "title"); shown != "21 Nov 2026" && shown != "1 Jan 1970" || !strings.Contains(title, "day, ") {
				t.Errorf("%s shows the date %q with the title %q", target, n.Data, title)
			}
		}
		if found == 0 {
			t.Errorf("%s shows no date", target)
		}
	}
}

// TestTimesThatCannotBeWritten: a commit of the year 36812 is shown, not an error.
func TestTimesThatCannotBeWritten(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Other", "x\n")
	_, err := w.store.Save(context.Background(), storage.Draft{
		Kind: storage.KindPage, Path: "Future.md", Content: []byte("x\n"), Author: storage.Ident{Name: "Eve", Time: 1 << 40},
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{"/Future", "/Future?history", "/-/recent", v1 + "recent", v1 + "pages", v1 + "pages/Future", v1 + "history/Future"} {
		wantStatus(t, w.get(path), 200)
	}
	if got := decode(t, w.get(v1+"pages/Future"))["time"]; got != "9999-12-31T23:59:59Z" {
		t.Errorf("time %v", got)
	}
}
