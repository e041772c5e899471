package storage

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// TestScanOfSomePaths: it gives the commits that a whole scan has for those paths, in its order, and reads no others.
func TestScanOfSomePaths(t *testing.T) {
	s := openTest(t, vfs.NewMem(), "a")
	for _, path := range []string{"B/x.md", "A.md", "B/x.md/y.md", "B/x y.md", "C.md", "B/x.md"} {
		mustSave(t, s, page(path, fmt.Sprint(s.LastArrival())))
	}
	isInB := func(path string) bool { return strings.HasPrefix(path, "B/") }
	scan := func(wantPath func(string) bool) (found []string, read int) {
		want := func(c *Commit) bool {
			read++
			return isInB(c.Path)
		}
		err := s.Scan(t.Context(), wantPath, want, func(r Revision, content []byte) error {
			found = append(found, fmt.Sprint(r.Path, " ", r.Hash, " ", string(content)))
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		return found, read
	}
	want, _ := scan(nil)
	if got, read := scan(isInB); !slices.Equal(got, want) || read != 4 || len(want) != 4 {
		t.Errorf("got %q from %d entries, want %q from 4", got, read, want)
	}
}
