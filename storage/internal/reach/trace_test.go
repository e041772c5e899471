package reach

import (
	"bytes"
	"maps"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/format"
)

func TestShorterTraceReplacesALongerOne(t *testing.T) {
	fs := vfs.NewMem()
	long := AppendBan(Append(nil, logOf(1), End{Last: 1}), format.NodeID{3}, Place{logOf(1), 1})
	for _, entries := range [][]byte{long, Append(nil, logOf(2), End{3, 2, 1})} {
		if err := WriteTrace(fs, "/vector", entries); err != nil {
			t.Fatal(err)
		}
	}
	want := map[format.LogID]End{logOf(2): {3, 2, 1}}
	if got := ReadTrace(fs, "/vector"); !got.Whole || len(got.Bans) > 0 || !maps.Equal(got.Ends, want) {
		t.Errorf("got %+v, want a whole trace with only %v", got, want)
	}
}

// TestTornTraceIsNotWhole: each entry is intact, but they come from two writes.
func TestTornTraceIsNotWhole(t *testing.T) {
	page := Append(nil, logOf(1), End{Last: 9})
	rule, beforeRule := Append(nil, logOf(2), End{2, 2, 2}), Append(nil, logOf(2), End{Last: 1})
	if _, whole := cutHeader(slices.Concat(header(slices.Concat(page, rule)), page, beforeRule)); whole {
		t.Error("it counts as whole")
	}
}

func FuzzCutHeader(f *testing.F) {
	entry := Append(nil, logOf(1), End{3, 2, 1})
	f.Add(entry)
	f.Add(slices.Concat(header(entry), entry, entry))
	f.Fuzz(func(t *testing.T, content []byte) {
		entries, whole := cutHeader(content)
		if whole && !bytes.HasPrefix(content, append(header(entries), entries...)) || !whole && !bytes.Equal(entries, content) {
			t.Errorf("got %x, whole: %v", entries, whole)
		}
	})
}
