package favourite

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route/routetest"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/internal/state/record/recordtest"
	"github.com/erwik/erwik/storage"
)

// fullWiki has a page of every name, and never renames one. The tests of package node have renames.
type fullWiki struct{}

func (fullWiki) Locate(ref pageref.Ref) (pageref.Place, error) { return pageref.At(ref.Page), nil }

func (fullWiki) Revision(context.Context, string) (storage.Hash, bool, error) {
	return storage.Hash{}, true, nil
}

func (fullWiki) Heading(string) string { return "" }

func open(t *testing.T, store *storage.Store) *Lists {
	lists := Open(store, fullWiki{})
	t.Cleanup(func() { lists.Close() })
	return lists
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestFavouritesOfAPartitionAreJoined(t *testing.T) {
	mesh, ann := recordtest.New(t, 2), routetest.Editor("ann")
	a, b := open(t, mesh.Stores[0]), open(t, mesh.Stores[1])
	for lists, names := range map[*Lists][]string{a: {"A", "Both"}, b: {"B", "Both"}} {
		for _, name := range names {
			must(t, lists.Add(t.Context(), ann, name))
		}
	}
	mesh.Heal()
	must(t, a.Remove(t.Context(), ann, "Both"))
	mesh.Heal()
	if names, err := b.Of(ann); err != nil || !slices.Equal(names, []string{"A", "B"}) {
		t.Errorf("got %v, %v", names, err)
	}
}

func TestHiddenFavouritesMakeRoom(t *testing.T) {
	lists, ann := open(t, recordtest.New(t, 1).Stores[0]), routetest.Editor("ann")
	for i := range maxFavourites {
		must(t, lists.Add(t.Context(), ann, fmt.Sprint(i)))
	}
	if err := lists.Add(t.Context(), ann, "More"); err == nil || !strings.Contains(err.Error(), "the limit") {
		t.Errorf("beyond the limit: %v", err)
	}
	ann.Reads = authz.NewScope(map[string]bool{"7": false})
	must(t, lists.Add(t.Context(), ann, "More"))
}
