package storage

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// TestNewestPathsOfAFolder: whichever order of keys answers, the parts of the list are those of a sorted list of all paths.
func TestNewestPathsOfAFolder(t *testing.T) {
	s := openTest(t, vfs.NewMem(), "a")
	random := rand.New(rand.NewPCG(2, 2))
	heads := map[string][]Hash{}
	for round := range 4 {
		for range 80 {
			path := fmt.Sprintf("%s/%d.md", []string{"A", "A/B", "A.B", "A/Bb", "C/D"}[random.IntN(5)], random.IntN(40))
			heads[path] = []Hash{mustSave(t, s, page(path, fmt.Sprint(random.Int()), heads[path]...))[0].Hash}
		}
		saveBusy(t, s, 1+2*firstSteps*(round%2))
	}
	all, err := s.Paths("", "", 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	slices.SortFunc(all, func(a, b PathHeads) int { return cmp.Compare(b.NewestArrival(), a.NewestArrival()) })
	isEven := func(p PathHeads) bool { return p.NewestArrival()%2 == 0 }
	for _, c := range [][2]string{{"A", ""}, {"A", "A/B"}, {"A/B", ""}, {"C", "C/D/1"}, {"None", ""}} {
		filter, prefix := below{c[0], new(int)}, c[1]
		var want []string
		for _, p := range all {
			if filter.Has(p.Path) && strings.HasPrefix(p.Path, prefix) && isEven(p) {
				want = append(want, p.Path)
			}
		}
		for _, limit := range []int{1, 7, 1000} {
			got := allNewest(t, s, PathQuery{Prefix: prefix, Limit: limit, Filters: PathFilters{filter}, IsWanted: isEven})
			if !slices.Equal(got, want) {
				t.Errorf("%q in parts of %d:\ngot  %v\nwant %v", c, limit, got, want)
			}
		}
	}
}

func TestNewestPathsOfAQuietFolderPassOverFewOthers(t *testing.T) {
	s := openTest(t, vfs.NewMem(), "a")
	mustSave(t, s, page("Quiet/Plan.md", "1"))
	saveBusy(t, s, 4*firstSteps)
	filter := below{"Quiet", new(int)}
	if got := allNewest(t, s, PathQuery{Limit: 10, Filters: PathFilters{filter}}); !slices.Equal(got, []string{"Quiet/Plan.md"}) {
		t.Errorf("got %q, want Quiet/Plan.md", got)
	}
	if most := firstSteps + 10; *filter.asked > most {
		t.Errorf("got %d looks at paths, want at most %d", *filter.asked, most)
	}
}

// allNewest returns the paths of all parts of a list.
func allNewest(t *testing.T, s *Store, q PathQuery) (paths []string) {
	t.Helper()
	for calls := 0; ; calls++ {
		part, err := s.NewestPaths(q)
		if err != nil || len(part) > q.Limit || calls > 1000 {
			t.Fatalf("call %d: got %d paths and %v, want at most %d", calls, len(part), err, q.Limit)
		}
		for _, p := range part {
			paths = append(paths, p.Path)
			q.Before = p.NewestArrival()
		}
		if len(part) < q.Limit {
			return paths
		}
	}
}
