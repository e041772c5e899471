package gitrepo

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"

	"github.com/erwik/erwik/storage/format"
)

func FuzzBlobDelta(f *testing.F) {
	long := strings.Repeat("a line\n", 20_000)
	texts := []string{"a", "aa", "ab", "ba", "aba", long, "x" + long, long + "x", long + "x" + long, "x" + long + "y"}
	for _, old := range texts {
		for _, new := range texts {
			f.Add([]byte(old), []byte(new))
		}
	}
	f.Fuzz(func(t *testing.T, old, new []byte) {
		if len(old) == 0 || len(new) == 0 { // these are stored whole
			return
		}
		got, err := packfile.PatchDelta(old, blobDelta(old, new))
		if err != nil || !bytes.Equal(got, new) {
			t.Errorf("from %.20q to %.20q: %.20q, %v", old, new, got, err)
		}
	})
}

// commitFiles commits a change with some files.
func commitFiles(t *testing.T, c *Change, files ...File) {
	t.Helper()
	tip, tree := c.Tip()
	tree, _, err := c.ChangeFiles(tree, files)
	text := fmt.Appendf(nil, "tree %s\n", tree)
	if !tip.IsZero() {
		text = fmt.Appendf(text, "parent %s\n", tip)
	}
	if err := errors.Join(err, c.Add(c.Put(Commit, text)), c.Commit()); err != nil {
		t.Fatal(err)
	}
}

func TestUploadedFileIsNoBase(t *testing.T) {
	r := newRepo(t, vfs.NewMem())
	old := bytes.Repeat([]byte("both a page and a file\n"), 20)
	shared := format.HashObject("blob", old)
	c := r.Begin(nil)
	c.PutFile(shared, format.Hash{1}, int64(len(old)))
	commitFiles(t, c, File{Path: "a.md", Blob: shared}, File{Path: "a.txt", Blob: shared})

	edited := fmt.Appendf(nil, "%smore\n", old)
	c = r.Begin(nil)
	c.Put(Blob, old)
	blob := c.Put(Blob, edited)
	commitFiles(t, c, File{Path: "a.md", Blob: blob})
	if o, err := r.Object(blob); err != nil || !bytes.Equal(o.Data, edited) {
		t.Errorf("the edited page is %q: %v", o.Data, err)
	}
}

func TestOnlyTextsBeyondTheBudgetAreReadAgain(t *testing.T) {
	c := newRepo(t, vfs.NewMem()).Begin(nil)
	c.kept = maxKept - 2
	var files []File
	again := ""
	for _, text := range []string{"a", "b", "c"} {
		blob := c.PutLater([]byte(text), func() ([]byte, error) {
			again += text
			return []byte(text), nil
		})
		files = append(files, File{Path: text, Blob: blob})
	}
	if commitFiles(t, c, files...); again != "c" {
		t.Errorf("read again: %q", again)
	}
}
