package search

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// indexOf returns an index in memory with pages, by name.
func indexOf(t testing.TB, texts map[string]string) *Index {
	t.Helper()
	store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e1"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	x, err := Open("", page.NewService(page.Config{Store: store}), markdown.New(), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { x.Close() })
	addSegment(t, x, texts)
	return x
}

func addSegment(t testing.TB, x *Index, texts map[string]string) {
	t.Helper()
	b := newBatch()
	for name, text := range texts {
		if _, err := x.pages.Save(t.Context(), page.Edit{Name: page.Name(name), Text: []byte(text)}); err != nil {
			t.Fatal(err)
		}
		p, err := x.pages.Page(t.Context(), page.Name(name))
		if err != nil {
			t.Fatal(err)
		}
		b.add(page.Change{Page: p})
	}
	if err := x.apply(x.bleve, b); err != nil {
		t.Fatal(err)
	}
}

func isPublic(path string) bool { return !strings.HasPrefix(path, "Secret/") }

func TestHiddenPagesChangeNoAnswer(t *testing.T) {
	public := map[string]string{"A": "the merges of a shop", "B": "a flat tyre in C", "C": "a pump for the tyre", "D": "codez"}
	var variants strings.Builder
	for i := range maxVariants + 1 {
		fmt.Fprintf(&variants, "code%d ", i)
	}
	alone, mixed := indexOf(t, public), indexOf(t, public)
	if _, _, err := resultsOf(mixed.Search(t.Context(), Query{Text: "tyre", Limit: 1})); err != nil { // caches the names of the first segment
		t.Fatal(err)
	}
	addSegment(t, mixed, map[string]string{"Secret/Tyre": "merger, flat tyre pump, C++ #shop", "Secret/Codes": variants.String()})
	for _, query := range []string{"tyre", "merger", "flat pump", `"flat tyre"`, "#shop", "C++", "-pump", "in:Secret", "code", "tag:shop"} {
		if all, _, _ := resultsOf(mixed.Search(t.Context(), Query{Text: query, Limit: 10})); !slices.ContainsFunc(all, func(r result) bool { return !isPublic(string(r.Name)) }) {
			t.Errorf("%s finds no secret page without a filter", query)
		}
		for skip := range 3 {
			want, wantTotal, _ := resultsOf(alone.Search(t.Context(), Query{Text: query, Skip: skip, Limit: 1}))
			got, total, err := resultsOf(mixed.Search(t.Context(), Query{Text: query, Skip: skip, Limit: 1, Visible: isPublic}))
			if err != nil || total != wantTotal || !slices.Equal(got, want) {
				t.Errorf("%s after %d: %v of %d, %v; want %v of %d", query, skip, got, total, err, want, wantTotal)
			}
		}
	}
}

// manyPages have the same words, in different numbers.
func manyPages(count int) map[string]string {
	texts := map[string]string{}
	for i := range count {
		texts[fmt.Sprint("Page ", i)] = strings.Repeat("Some Other words. ", 20) + strings.Repeat("A flat tyre. ", 1+i%7)
	}
	return texts
}

func TestPagingKeepsTheOrder(t *testing.T) {
	x := indexOf(t, manyPages(60))
	all, _, err := resultsOf(x.Search(t.Context(), Query{Text: "tyre", Limit: 60}))
	if err != nil || len(all) != 60 {
		t.Fatal(len(all), err)
	}
	for skip := 0; skip < 60; skip += 3 {
		if got, _, err := resultsOf(x.Search(t.Context(), Query{Text: "tyre", Skip: skip, Limit: 3})); err != nil || !slices.Equal(got, all[skip:skip+3]) {
			t.Errorf("after %d: %v, %v; want %v", skip, got, err, all[skip:skip+3])
		}
	}
}

func BenchmarkSearch(b *testing.B) {
	x := indexOf(b, manyPages(2000))
	for name, visible := range map[string]func(string) bool{"all": nil, "filtered": isPublic} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if _, _, err := resultsOf(x.Search(b.Context(), Query{Text: "tyre", Limit: 20, Visible: visible})); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// result is the part of a hit that tests compare.
type result struct {
	Name           page.Name
	Title, Snippet string
}

func resultsOf(found api.SearchResponse, err error) (results []result, total int, _ error) {
	for _, hit := range found.Items {
		results = append(results, result{page.Name(hit.Path), hit.Title, hit.Snippet})
	}
	return results, found.Total, err
}
