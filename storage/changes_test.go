package storage

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// below is a filter that counts the paths that it is asked about.
type below struct {
	folder string
	asked  *int
}

func (f below) Has(path string) bool {
	*f.asked++
	return strings.HasPrefix(path, f.folder+"/")
}

func (f below) MayHaveBelow(folder string) bool {
	return strings.HasPrefix(folder+"/", f.folder+"/") || strings.HasPrefix(f.folder, folder+"/")
}

func arrivalsOf(all []Revision) (arrivals []uint64) {
	for _, r := range all {
		arrivals = append(arrivals, r.Arrival)
	}
	return arrivals
}

// saveBusy saves count new pages in the folder Busy.
func saveBusy(t *testing.T, s *Store, count int) {
	t.Helper()
	drafts := make([]Draft, count)
	for i := range drafts {
		drafts[i] = page(fmt.Sprintf("Busy/%d-%d.md", s.LastArrival(), i), "x")
	}
	for part := range slices.Chunk(drafts, 1000) {
		mustSave(t, s, part...)
	}
}

// TestChangesOfAFolder: whichever order of keys answers, the parts of the list are those of a scan of all commits.
func TestChangesOfAFolder(t *testing.T) {
	s := openTest(t, vfs.NewMem(), "a")
	random := rand.New(rand.NewPCG(1, 1))
	heads := map[string][]Hash{}
	for round := range 8 {
		for range 60 {
			folder := []string{"A", "A/B", "A/B", "A.B", "A/Bb", "C/D"}[random.IntN(6)]
			path := fmt.Sprintf("%s/%d.md", folder, random.IntN(1+random.IntN(80)))
			saved := mustSave(t, s, page(path, fmt.Sprint(random.Int()), heads[path]...))
			if random.IntN(10) > 0 { // otherwise the next edit forks
				heads[path] = []Hash{saved[0].Hash}
			}
		}
		for range 50 { // more than a ranking keeps
			heads["C/Long.md"] = []Hash{mustSave(t, s, page("C/Long.md", fmt.Sprint(random.Int()), heads["C/Long.md"]...))[0].Hash}
		}
		saveBusy(t, s, 1+(burstStep*firstSteps+500)*(round%2))
	}
	all, err := s.Recent(0, 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	for _, folder := range []string{"A", "A/B", "C", "C/D", "None"} {
		filter := below{folder, new(int)}
		want := arrivalsOf(slices.DeleteFunc(slices.Clone(all), func(r Revision) bool { return !filter.Has(r.Path) }))
		for _, limit := range []int{3, 40, 1000} {
			var got []uint64
			for q := (ChangeQuery{Limit: limit, Filters: []PathFilter{filter}}); ; q.Before = got[len(got)-1] {
				part, err := s.Changes(q)
				if err != nil || len(part) > limit {
					t.Fatalf("got %d changes and %v, want at most %d", len(part), err, limit)
				}
				if got = append(got, arrivalsOf(part)...); len(part) < limit {
					break
				}
			}
			if !slices.Equal(got, want) {
				t.Errorf("%s in parts of %d:\ngot  %v\nwant %v", folder, limit, got, want)
			}
		}
	}
}

func TestChangesOfAQuietFolderPassOverFewOthers(t *testing.T) {
	s := openTest(t, vfs.NewMem(), "a")
	first := mustSave(t, s, page("Quiet/Plan.md", "1"))
	mustSave(t, s, page("Quiet/Plan.md", "2", first[0].Hash))
	saveBusy(t, s, 2*burstStep*firstSteps)
	filter := below{"Quiet", new(int)}
	found, err := s.Changes(ChangeQuery{Limit: 10, Filters: []PathFilter{filter}})
	if err != nil || len(found) != 2 {
		t.Fatalf("got %d changes and %v, want 2", len(found), err)
	}
	if most := 10; *filter.asked > most {
		t.Errorf("got %d looks at paths, want at most %d", *filter.asked, most)
	}
}

// TestFirstArrivalSince: old commits that arrive late hide no newer ones.
func TestFirstArrivalSince(t *testing.T) {
	now := time.Unix(1000, 0)
	open := func(name string) *Store {
		s, err := Open(Config{Dir: "data", FS: vfs.NewMem(), Name: name, Clock: func() time.Time { return now }})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { s.Close() })
		return s
	}
	here, other := open("here"), open("other")
	if err := here.Admit(t.Context(), other.Node(), other.Name()); err != nil {
		t.Fatal(err)
	}
	for i := range 20 {
		now = now.Add(10 * time.Second)
		mustSave(t, []*Store{here, here, other}[i%3], page(fmt.Sprint(i, ".md"), "x"))
	}
	mustReceive(t, here, records(t, other, nil))
	all, err := here.Recent(0, 100)
	if err != nil || len(all) != 20 {
		t.Fatalf("got %d changes and %v, want 20", len(all), err)
	}
	for since := int64(1005); since < 1220; since += 5 {
		want := here.LastArrival() + 1
		for _, r := range all {
			if r.Committer.Time >= since {
				want = min(want, r.Arrival)
			}
		}
		if got, err := here.FirstArrivalSince(time.Unix(since, 0)); err != nil || got != want {
			t.Errorf("since %d: got %d and %v, want %d", since, got, err, want)
		}
	}
}
