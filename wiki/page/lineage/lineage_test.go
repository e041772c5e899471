package lineage

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage"
)

// history writes commits with any parents to one store, as nodes that are cut off from one another would.
type history struct {
	*Index
	t     *testing.T
	store *storage.Store
}

func newHistory(t *testing.T) *history {
	store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e1"})
	must(t, err)
	t.Cleanup(func() { store.Close() })
	isPage := func(string) bool { return true }
	return &history{NewIndex(IndexConfig{Store: store, IsPage: isPage, CacheBytes: 1 << 20, MaxRenames: 10}), t, store}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func draft(kind storage.Kind, name string, parents ...*storage.Commit) storage.Draft {
	d := storage.Draft{Kind: kind, Path: name + ".md", Author: storage.Ident{Name: "ann"}}
	for _, parent := range parents {
		d.Parents = append(d.Parents, parent.Hash)
	}
	return d
}

func (h *history) save(drafts ...storage.Draft) []*storage.Commit {
	h.t.Helper()
	commits, err := h.store.Save(h.t.Context(), drafts...)
	must(h.t, err)
	return commits
}

func (h *history) edit(name string, parents ...*storage.Commit) *storage.Commit {
	return h.save(draft(storage.KindPage, name, parents...))[0]
}

func (h *history) rename(from *storage.Commit, to string, onto ...*storage.Commit) Rename {
	arrival := draft(storage.KindPage, to, onto...)
	arrival.From = &storage.Source{Path: from.Path, Commit: from.Hash}
	commits := h.save(arrival, draft(storage.KindDelete, strings.TrimSuffix(from.Path, ".md"), from))
	return Rename{Arrival: commits[0], Deletion: commits[1]}
}

func (h *history) wantLocations(c *storage.Commit, want ...Location) {
	h.t.Helper()
	got, err := h.Follow(c)
	must(h.t, err)
	if !slices.Equal(got, want) {
		h.t.Errorf("the page stands at %v, want %v", got, want)
	}
}

// TestNameIsReused is the example of the package comment.
func TestNameIsReused(t *testing.T) {
	h := newHistory(t)
	created := h.edit("Plan")
	edited := h.edit("Plan", created)
	renamed := h.rename(edited, "Old")
	last := h.edit("Old", renamed.Arrival)
	second := h.edit("Plan", renamed.Deletion)

	h.wantLocations(created, Location{"Plan.md", Gone, false}, Location{"Old.md", Present, false})
	h.wantLocations(second, Location{"Plan.md", Present, false})

	extents, err := h.Extents("Old.md")
	must(t, err)
	var got []storage.Hash
	for _, extent := range extents {
		all, err := h.store.History(extent.Path, 0, 100)
		must(t, err)
		own, err := h.Select(extent, all)
		must(t, err)
		for _, r := range own {
			got = append(got, r.Hash)
		}
	}
	if want := []storage.Hash{last.Hash, renamed.Arrival.Hash, edited.Hash, created.Hash}; !slices.Equal(got, want) {
		t.Errorf("the history of the first page is %v, want %v", got, want)
	}
	before, err := h.Predecessors(second)
	if err != nil || len(before) > 0 {
		t.Errorf("the second page follows %v: %v", before, err)
	}
}

func TestDeletedPageLosesItsNameToARename(t *testing.T) {
	h := newHistory(t)
	first := h.edit("A")
	deletion := h.save(draft(storage.KindDelete, "A", first))[0]
	h.wantLocations(first, Location{"A.md", Deleted, true})

	h.rename(h.edit("B"), "A", deletion)
	h.wantLocations(first, Location{"A.md", Gone, true})
}

func TestEditMissesARename(t *testing.T) {
	h := newHistory(t)
	first := h.edit("A")
	renamed := h.rename(first, "B")
	late := h.edit("A", first)
	h.wantLocations(first, Location{"A.md", LateEdit, false}, Location{"B.md", Present, false})

	heads, err := h.store.Heads("A.md")
	must(t, err)
	present, edits, err := h.SplitHeads("A.md", hashesOfHeads(heads))
	must(t, err)
	if !slices.Equal(present, []storage.Hash{renamed.Deletion.Hash}) || len(edits) != 1 {
		t.Fatalf("present: %v, late: %v", present, edits)
	}
	if !slices.Equal(edits[0].Heads, []storage.Hash{late.Hash}) || edits[0].Missed.Arrival.Hash != renamed.Arrival.Hash {
		t.Errorf("the late edit is %+v", edits[0])
	}
	_, _, err = h.SplitHeads("A.md", []storage.Hash{first.Hash})
	if !errors.Is(err, storage.ErrHeadsMoved) {
		t.Errorf("with outdated heads: %v", err)
	}
}

func TestTableDoesNotGrowWithEdits(t *testing.T) {
	h := newHistory(t)
	c := h.edit("A")
	for range 100 {
		c = h.edit("A", c)
	}
	h.rename(c, "B")
	must(t, h.withTable("A.md", func(table *table, _ []storage.Head) {
		if len(table.runs) != 2 || len(table.exceptions) != 0 {
			t.Errorf("%d runs and %d exceptions", len(table.runs), len(table.exceptions))
		}
	}))
}

func TestRenamesAreBounded(t *testing.T) {
	h := newHistory(t)
	first := h.edit("A")
	c := first
	for i := range h.cfg.MaxRenames {
		c = h.rename(c, fmt.Sprint("A", i)).Arrival
	}
	_, err := h.Follow(first)
	if err == nil {
		t.Error("more than the limit of renames are followed")
	}
}
