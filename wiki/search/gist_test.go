package search

import (
	"reflect"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/page"
)

// prepare passes a text to the index, as the catalog does.
func (x *fedIndex) prepare(name page.Name, text string) *page.Page {
	x.t.Helper()
	p := &page.Page{Name: name, View: &page.View{Text: []byte(text), Live: true}}
	outline, err := x.markdown.Outline(x.t.Context(), p.Text)
	if err != nil {
		x.t.Fatal(err)
	}
	x.Prepare(p, outline)
	return p
}

func TestPreparedPageIsIndexedAlikeWithoutParsing(t *testing.T) {
	simulate(t, func(t *testing.T, x *fedIndex) {
		renderer := x.markdown
		for _, text := range []string{
			"",
			"---\naliases: [Wheel]\ntags: shop/tools\n---\n# Tyres\n\nA *flat* [tyre](https://example.org/a%20b) #bike\n\n## Pump\n",
			"---\ntitle: \"Two\\nlines\"\n---\n轮胎 \xff",
		} {
			p := x.prepare("A", text)
			x.markdown = nil // parsing would panic
			got, gotText, _ := x.parse(p)
			x.markdown = renderer
			want, wantText, err := x.parse(p)
			if !reflect.DeepEqual(got, want) || gotText != wantText || err != nil {
				t.Errorf("%q: got %+v and %q, want %+v and %q: %v", text, got, gotText, want, wantText, err)
			}
		}
	})
}

func TestGistOfAnotherRevisionIsIgnored(t *testing.T) {
	simulate(t, func(t *testing.T, x *fedIndex) {
		x.prepare("A", "# tyre")
		x.prepare("B", "# pump")
		x.save("A", "# pump")
		x.save("B", "# tyre")
		if found, _, err := resultsOf(x.Search(t.Context(), Query{Text: "tyre", Limit: 9})); err != nil || len(found) != 1 || found[0].Name != "B" {
			t.Errorf("found %v: %v", found, err)
		}
	})
}

func TestGistsAreBoundedAndDropped(t *testing.T) {
	simulate(t, func(t *testing.T, x *fedIndex) {
		wantNone := func(when string, name page.Name) {
			t.Helper()
			if _, found := x.gists.take(name); found {
				t.Errorf("%s, the gist of %s is kept", when, name)
			}
		}
		x.gists.put("Large", gist{headings: strings.Repeat("x", maxGistBytes)})
		x.prepare("A", "tyre")
		wantNone("beyond the limit", "A")

		x.save("B", "tyre")
		x.wantBatches(idleWait, 1)
		wantNone("without a backlog", "Large")

		x.prepare("A", "tyre")
		if err := x.Clear(t.Context()); err != nil {
			t.Fatal(err)
		}
		wantNone("after an erasure", "A")
	})
}
