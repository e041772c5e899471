package search

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/page"
)

// FuzzExcerpts: any text comes back from any source, and arbitrary steps cause no panic.
func FuzzExcerpts(f *testing.F) {
	f.Add([]byte(""), []byte("Title\n"))
	f.Add([]byte("abc"), []byte(""))
	f.Add([]byte("[a link](address/of/it), **and** more"), []byte("a link, and more\naddress/of/it"))
	f.Add([]byte("abcd"), []byte{0, 5, 0})
	f.Add([]byte("abcd"), []byte{0, 1, 1})
	f.Fuzz(func(t *testing.T, source, text []byte) {
		got, ok := applyExcerpts(source, excerpts(source, text))
		if !ok || !bytes.Equal(got, text) {
			t.Errorf("got %q, %t", got, ok)
		}
		applyExcerpts(source, text)
	})
}

func TestIndexHoldsNoSecondText(t *testing.T) {
	source := strings.Repeat("- A flat tyre needs **a patch and some glue**, or [[a new tube]] from the shop.\n", 100)
	x := indexOf(t, map[string]string{"Tyres": source})
	r, err := newReader(t.Context(), x.bleve, &x.names)
	if err != nil {
		t.Fatal(err)
	}
	defer r.close()
	packed := r.packedShown(0)
	got, ok := unpackShown([]byte(source), packed)
	if !ok || got.title != "Tyres" || strings.Count(got.text, "needs a patch and some glue, or") != 100 {
		t.Errorf("unpacked %.200q, %t", got, ok)
	}
	if len(packed) > len(source)/4 {
		t.Errorf("%d bytes for a page of %d", len(packed), len(source))
	}
}

// TestResultsShowTheCurrentRevision: while the index is behind, nothing of the indexed revision is shown.
func TestResultsShowTheCurrentRevision(t *testing.T) {
	x := indexOf(t, map[string]string{"Edited": "# Old\n\nThe key is 1234.", "Deleted": "The key is 5678."})
	for _, edit := range []page.Edit{
		{Name: "Edited", Text: []byte("# New\n\nThe key is *a<b*"), Mode: page.OnTop}, // of the same length
		{Name: "Deleted", Delete: true, Mode: page.OnTop},
	} {
		if _, err := x.pages.Save(t.Context(), edit); err != nil {
			t.Fatal(err)
		}
	}
	got, _, err := resultsOf(x.Search(t.Context(), Query{Text: "key", Limit: 10}))
	want := []result{{"Edited", "New", "The <mark>key</mark> is a&lt;b"}}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v", got, err)
	}
}
