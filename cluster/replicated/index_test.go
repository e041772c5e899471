package replicated

import (
	"bytes"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/erwik/erwik/storage/format"
)

func drawMap(t *rapid.T) (m *Map, entries []*Entry) {
	m = New(all)
	for range rapid.IntRange(0, 300).Draw(t, "changes") {
		owner := format.NodeID{byte(rapid.IntRange(0, 3).Draw(t, "owner"))}
		rare := rapid.IntRange(0, 100).Draw(t, "rare")
		if rare == 50 {
			m.Remove(owner)
			continue
		}
		m.Put(&Entry{
			Owner: owner, Incarnation: 1 + uint64(rare/100), Kind: Kind(rapid.IntRange(1, 2).Draw(t, "kind")),
			Key: strconv.Itoa(rapid.IntRange(0, 20).Draw(t, "key")), Version: uint64(rapid.IntRange(1, 3).Draw(t, "version")),
			Value: []byte{byte(rare % 2)},
		})
	}
	for _, o := range m.owners {
		for _, e := range o.entries {
			entries = append(entries, e)
		}
	}
	slices.SortFunc(entries, compareRefs)
	return m, entries
}

// TestIndexAgreesWithEntries compares all that the indexes answer with a scan of the entries.
func TestIndexAgreesWithEntries(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, mine := drawMap(t)
		b, theirs := drawMap(t)
		var listed []*Entry
		for _, id := range a.Owners() {
			listed = append(listed, a.Of(id)...)
		}
		if !slices.Equal(listed, mine) {
			t.Fatalf("Of lists %v, want %v", listed, mine)
		}
		var versions []Version
		part := rapid.IntRange(1, 50).Draw(t, "part")
		for first, more := (Short{}), true; more; {
			s := b.Summary(first, part)
			first, more = s.Next()
			versions = append(versions, s.Versions...)
			here, there := a.Difference(s)
			wantHere, wantThere := scanDifference(mine, s)
			if !slices.Equal(here, wantHere) || !slices.Equal(there, wantThere) {
				t.Fatalf("difference is %v and %v, want %v and %v", here, there, wantHere, wantThere)
			}
			want := slices.DeleteFunc(slices.Clone(theirs), func(e *Entry) bool { return !slices.Contains(there, e.Ref().Short()) })
			if got := b.Named(slices.Concat(there, there)); !slices.Equal(got, want) {
				t.Fatalf("named entries are %v, want %v", got, want)
			}
		}
		want := Versions(theirs)
		slices.SortFunc(want, func(x, y Version) int { return bytes.Compare(x.Name[:], y.Name[:]) })
		if !slices.Equal(versions, want) {
			t.Fatalf("the parts of the summary hold %v, want %v", versions, want)
		}
	})
}

func scanDifference(entries []*Entry, s Summary) (here []*Entry, there []Short) {
	unknown := slices.Clone(s.Versions)
	for _, e := range entries {
		mine := e.version()
		at := slices.IndexFunc(unknown, func(v Version) bool { return v.Name == mine.Name })
		switch {
		case at < 0:
			if bytes.Compare(mine.Name[:], s.First[:]) >= 0 && bytes.Compare(mine.Name[:], s.Last[:]) <= 0 {
				here = append(here, e)
			}
			continue
		case unknown[at].newer(mine):
			there = append(there, mine.Name)
		case mine.newer(unknown[at]):
			here = append(here, e)
		}
		unknown = slices.Delete(unknown, at, at+1)
	}
	for _, v := range unknown {
		there = append(there, v.Name)
	}
	return here, there
}

// TestPartCostsWhatItHolds counts allocations, because each entry that is hashed again makes some.
func TestPartCostsWhatItHolds(t *testing.T) {
	m := New(all)
	for i := range MaxEntries {
		m.Put(&Entry{Incarnation: 1, Kind: KindInstance, Key: strconv.Itoa(i), Version: 1, Value: []byte("x")})
	}
	allocations := testing.AllocsPerRun(10, func() {
		s := m.Summary(Short{128}, 15)
		m.Difference(s)
		m.Named([]Short{s.Last})
	})
	if allocations > 100 {
		t.Errorf("comparing 15 of %d entries takes %.0f allocations, want at most 100", MaxEntries, allocations)
	}
}
