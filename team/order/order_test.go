package order

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route/routetest"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/internal/state/record/recordtest"
	"github.com/erwik/erwik/storage"
)

// flatWiki has pages at its top that are never renamed. The tests of package node have renames.
type flatWiki []string

func (flatWiki) Locate(ref pageref.Ref) (pageref.Place, error) { return pageref.At(ref.Page), nil }

func (w flatWiki) Revision(_ context.Context, name string) (storage.Hash, bool, error) {
	return storage.Hash{}, slices.Contains(w, name), nil
}

func (flatWiki) PagesBelow(authz.Principal, string, int) ([]pageref.Ref, error) { return nil, nil }

func (w flatWiki) Entries(_ string, first []string, most int) (all []string) {
	for _, name := range slices.Concat(first, w) {
		if !slices.Contains(all, name) {
			all = append(all, name)
		}
	}
	return all[:min(len(all), most)]
}

func open(t *testing.T, store *storage.Store, wiki flatWiki) *Table {
	table := Open(store, wiki)
	t.Cleanup(func() { table.Close() })
	return table
}

func moveBefore(t *testing.T, table *Table, name, other string) error {
	return table.Move(t.Context(), routetest.Operator(), api.OrderRequest{Path: name, Before: other})
}

func TestLaterOrderWinsAfterAPartition(t *testing.T) {
	mesh, wiki := recordtest.New(t, 2), flatWiki{"A", "B", "C"}
	a, b := open(t, mesh.Stores[0], wiki), open(t, mesh.Stores[1], wiki)
	want := func(err error, order string) {
		t.Helper()
		mesh.Heal()
		for _, table := range []*Table{a, b} {
			if got := strings.Join(wiki.Entries("", table.Current().Of(""), 3), ""); err != nil || got != order {
				t.Fatalf("got %s, %v; want %s", got, err, order)
			}
		}
	}
	if err := moveBefore(t, a, "B", "A"); err != nil {
		t.Fatal(err)
	}
	want(moveBefore(t, b, "C", "A"), "CAB")
	want(moveBefore(t, a, "B", "A"), "CBA")
	if records, _ := b.records.All(); len(records) != 1 {
		t.Errorf("the folder has %d records", len(records))
	}
	want(b.Reset(t.Context(), routetest.Operator(), ""), "ABC")
}

func TestRecordListsOnlyTheTop(t *testing.T) {
	var wiki flatWiki
	for i := range maxEntries + 1 {
		wiki = append(wiki, fmt.Sprint(i))
	}
	table := open(t, recordtest.New(t, 1).Stores[0], wiki)
	if err := moveBefore(t, table, "500", "1"); err != nil {
		t.Fatal(err)
	}
	order := table.Current()
	if first := order.Of(""); len(first) != minEntries || first[1] != "500" {
		t.Errorf("the first entries are %v", first)
	}
	if err := moveBefore(t, table, fmt.Sprint(maxEntries), "1"); err == nil || !strings.Contains(err.Error(), "only the first") {
		t.Errorf("beyond the limit: %v", err)
	}
	if table.Current() != order {
		t.Error("an unchanged order is a new value, which outdates all cached views")
	}
}
