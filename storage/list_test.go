package storage

import (
	"cmp"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/format"
)

// newestOf lists all paths with the given limit for each call, and calls look for each that the store asks about.
func newestOf(t *testing.T, s *Store, each int, look func(path string)) (paths []string) {
	t.Helper()
	return allNewest(t, s, PathQuery{Limit: max(each, 1), IsWanted: func(p PathHeads) bool {
		look(p.Path)
		return true
	}})
}

// checkNewest compares NewestPaths with a sorted list of all paths.
func checkNewest(t *testing.T, s *Store) {
	t.Helper()
	all, err := s.Paths("", "", 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	all = slices.DeleteFunc(all, func(p PathHeads) bool { return len(p.Heads) == 0 || !format.ListedPath(p.Path) })
	slices.SortFunc(all, func(a, b PathHeads) int { return cmp.Compare(b.NewestArrival(), a.NewestArrival()) })
	var want []string
	for _, p := range all {
		want = append(want, p.Path)
	}
	for _, each := range []int{1, 2, len(want), 1000} {
		if got := newestOf(t, s, each, func(string) {}); !slices.Equal(got, want) {
			t.Errorf("%d in a call: %v, want %v", each, got, want)
		}
	}
}

// A list contains a page that is saved while the list is read.
func TestNewestPathsAreOfOneMoment(t *testing.T) {
	s := openTest(t, vfs.NewMem(), "e1")
	a := mustSave(t, s, page("A.md", "1"))
	mustSave(t, s, page("B.md", "1"))
	got := newestOf(t, s, 10, func(path string) {
		if path == "B.md" {
			mustSave(t, s, page("A.md", "2", a[0].Hash))
		}
	})
	if !slices.Equal(got, []string{"B.md", "A.md"}) {
		t.Errorf("got %v", got)
	}
	checkNewest(t, s)
}

// Arrivals lists pages, files and bans, but no admissions, in steps of any size.
func TestArrivals(t *testing.T) {
	s := openTest(t, vfs.NewMem(), "a")
	other := keyID(testKey(3))
	mustSave(t, s, page("A.md", "1"), page("B.md", "1"))
	if err := s.Admit(t.Context(), other, "e3"); err != nil {
		t.Fatal(err)
	}
	mustSave(t, s, page("C.md", "1"))
	mustBan(t, s, other)
	var got []string
	for next := uint64(0); next < s.LastArrival(); {
		all, after, err := s.Arrivals(next, 2)
		if err != nil || after <= next {
			t.Fatalf("after %d: next %d, %v", next, after, err)
		}
		for _, a := range all {
			if got = append(got, a.Path); a.Ban != (a.Path == format.BanPath(other)) {
				t.Errorf("%s: ban %t", a.Path, a.Ban)
			}
		}
		next = after
	}
	if want := []string{"A.md", "B.md", "C.md", format.BanPath(other)}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
