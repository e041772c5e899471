package gitrepo

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/table"
)

func newRepo(t testing.TB, fs vfs.FS) *Repo {
	t.Helper()
	db, err := table.Open("git", fs, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	r, err := Open(db, nil)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// listFiles returns the blobs of a tree by path.
func listFiles(t testing.TB, c *Change, tree format.Hash) map[string]format.Hash {
	t.Helper()
	all := make(map[string]format.Hash)
	err := c.Differences(EmptyTree, tree, func(e Edit) error {
		all[e.Path] = e.Blob
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// TestRandomChanges changes random files in many commits, and compares each tree with a map. Names are
// often both a file and a folder. Reopened, the repository has the same objects.
func TestRandomChanges(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	fs := vfs.NewMem()
	r := newRepo(t, fs)
	names := []string{"a", "a.md", "a b", "b", "B", "ä"}
	want := make(map[string]format.Hash)
	var trees []format.Hash
	for step := range testsize.Pick(t, 100, 300) {
		c := r.Begin(nil)
		tip, tree := c.Tip()
		var files []File
		for range 1 + rng.IntN(4) {
			path := names[rng.IntN(len(names))]
			for rng.IntN(2) == 0 {
				path += "/" + names[rng.IntN(len(names))]
			}
			f := File{Path: path}
			if rng.IntN(3) > 0 {
				f.Blob = c.Put(Blob, []byte(fmt.Sprintf("%s\nstep %d\n", strings.Repeat("line\n", rng.IntN(50)), step)))
			}
			if !slices.ContainsFunc(files, func(o File) bool { return o.Path == path }) {
				files = append(files, f)
			}
		}
		now, _, err := c.ChangeFiles(tree, files)
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range files {
			if f.Blob.IsZero() {
				delete(want, f.Path)
			} else {
				want[f.Path] = f.Blob
			}
		}
		for path := range want { // a folder stays, the file of its name goes
			for other := range want {
				if strings.HasPrefix(other, path+"/") {
					delete(want, path)
				}
			}
		}
		if got := listFiles(t, c, now); !maps.Equal(got, want) {
			t.Fatalf("step %d: %d files, want %d", step, len(got), len(want))
		}
		commit := c.Put(Commit, fmt.Appendf(nil, "tree %s\nparent %s\ncommitter a <> %d +0000\n\nx\n", now, tip, step))
		if tip.IsZero() {
			commit = c.Put(Commit, fmt.Appendf(nil, "tree %s\ncommitter a <> 1 +0000\n\nx\n", now))
		}
		if err := c.Add(commit); err != nil {
			t.Fatal(err)
		}
		if err := c.Commit(); err != nil {
			t.Fatal(err)
		}
		trees = append(trees, now)
	}
	again, err := Open(r.db, nil)
	if err != nil {
		t.Fatal(err)
	}
	c := again.Begin(nil)
	defer c.Drop()
	for _, tree := range trees {
		for path, blob := range listFiles(t, c, tree) {
			if o, err := again.Object(blob); err != nil || c.Put(Blob, o.Data) != blob {
				t.Fatalf("%s: %v", path, err)
			}
		}
	}
}
