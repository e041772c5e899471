package selection

import (
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/storage"
)

// conflicting is a wiki without comments that merges nothing. Package node tests with a whole one.
type conflicting struct{ Wiki }

func (conflicting) View(context.Context, Graph, []storage.Hash) (View, error) {
	return View{Live: true, Conflict: true}, nil
}

func (conflicting) Search(context.Context, string) (map[string]bool, uint64) {
	return nil, math.MaxUint64
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestCleanVersionsOfAConflict(t *testing.T) {
	for want, choose := range map[string]func(f Selector, saved []*storage.Commit) (*Selection, error){
		"a [erased], b [erased], c": func(f Selector, _ []*storage.Commit) (*Selection, error) {
			return f.Text(t.Context(), Query{Text: "hunter2"})
		},
		"b hunter2, base, c": func(f Selector, saved []*storage.Commit) (*Selection, error) {
			return f.Revisions(t.Context(), "P.md", []storage.Hash{saved[1].Hash})
		},
		"c": func(f Selector, saved []*storage.Commit) (*Selection, error) {
			return f.Page(t.Context(), func() ([]storage.Hash, error) {
				return []storage.Hash{saved[0].Hash, saved[1].Hash, saved[2].Hash}, nil
			})
		},
	} {
		store := must(storage.Open(storage.Config{Dir: t.TempDir()}))
		f := Selector{Store: store, Ledger: must(ledger.Open(store, nil)), Wiki: conflicting{}}
		page := func(text string, after ...int) storage.Draft {
			return storage.Draft{Kind: storage.KindPage, Path: "P.md", Content: []byte(text), After: after, Author: storage.Ident{Name: "a"}}
		}
		saved := must(store.Save(t.Context(), page("base"), page("a hunter2", 0), page("b hunter2", 0), page("c")))
		err := must(choose(f, saved)).Clean(t.Context(), "admin")
		var texts []string
		for _, h := range must(store.Heads("P.md")) {
			texts = append(texts, string(must(store.Content(h.Hash))))
		}
		slices.Sort(texts)
		if err := errors.Join(err, f.Ledger.Close(), store.Close()); err != nil || strings.Join(texts, ", ") != want {
			t.Errorf("the heads are %q, want %s: %v", texts, want, err)
		}
	}
}

// TestAutomaticMergeGoesWithARevision: what else each side has written stays.
func TestAutomaticMergeGoesWithARevision(t *testing.T) {
	store := must(storage.Open(storage.Config{Dir: t.TempDir()}))
	f := Selector{Store: store, Ledger: must(ledger.Open(store, nil)), Wiki: conflicting{}}
	page := func(text string, after ...int) storage.Draft {
		return storage.Draft{Kind: storage.KindPage, Path: "P.md", Content: []byte(text), After: after, Author: storage.Ident{Name: "a"}}
	}
	merge := page("a hunter2 b", 2, 3)
	merge.CommitterEmail = api.MergerAddress
	saved := must(store.Save(t.Context(), page("base"), page("a", 0), page("a hunter2", 1), page("b", 0), merge))
	selected := must(f.Revisions(t.Context(), "P.md", []storage.Hash{saved[2].Hash}))
	if !selected.has(saved[4].Hash) {
		t.Error("the merge is not selected")
	}
	err := selected.Clean(t.Context(), "admin")
	var texts []string
	for _, h := range must(store.Heads("P.md")) {
		texts = append(texts, string(must(store.Content(h.Hash))))
	}
	slices.Sort(texts)
	if err := errors.Join(err, f.Ledger.Close(), store.Close()); err != nil || !slices.Equal(texts, []string{"a", "b"}) {
		t.Errorf("the heads are %q, want a and b: %v", texts, err)
	}
}
