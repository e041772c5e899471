package folder_test

import (
	"errors"
	"fmt"
	"os"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// exchange puts another folder in the place of the one that is kept equal.
func (s *shared) exchange(other string) {
	s.t.Helper()
	s.must(unix.Renameat2(unix.AT_FDCWD, s.dir, unix.AT_FDCWD, other, unix.RENAME_EXCHANGE))
}

// TestDiskComesBack: while the disk of the folder is away, there is an empty folder, and
// a user edits a page. The old text on the disk does not undo that edit.
func TestDiskComesBack(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"a.md": "a\n", "b.md": "b\n", "c.md": "c\n"})
	for _, name := range []string{"a", "b", "c"} {
		s.awaitPage(page.Name(name), name+"\n")
	}
	s.awaitRest()
	other := t.TempDir()
	gone := func(want int) {
		t.Helper()
		s.await("the question", func() error {
			if got := s.sync.Status().Gone; got != want {
				return fmt.Errorf("%d files are gone, want %d", got, want)
			}
			return nil
		})
	}
	s.exchange(other)
	s.edit("a", "newer\n")
	gone(3)
	s.exchange(other)
	if files, err := os.ReadDir(other); err != nil || len(files) > 0 {
		t.Errorf("the node wrote to the other folder: %v, %v", files, err)
	}
	s.awaitFile("a.md", "newer\n")
	s.awaitFile("b.md", "b\n")
	s.awaitPage("a", "newer\n")
	gone(0)
}

// TestUnmount: the node does not keep the folder open, or its disk could not be unmounted.
func TestUnmount(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"a.md": "a\n"})
	s.awaitPage("a", "a\n")
	s.awaitRest()
	s.await("the folder is closed", func() error {
		open, err := os.ReadDir("/proc/self/fd")
		s.must(err)
		for _, fd := range open {
			if file, _ := os.Readlink("/proc/self/fd/" + fd.Name()); file == s.dir {
				return errors.New("it is open")
			}
		}
		return nil
	})
}

func (s *shared) renamePage(from, to page.Name) {
	s.t.Helper()
	old, err := s.pages.Page(s.t.Context(), from)
	s.must(err)
	next, err := s.pages.Page(s.t.Context(), to)
	s.must(err)
	_, err = s.pages.Move(s.t.Context(), editkind.Move, "bob", "", []page.Step{page.MoveStep(old, next, old.Text)}, nil)
	s.must(err)
}

func TestRenameInWikiKeepsAttributes(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"A.md": "private\n"})
	s.must(os.Chmod(s.path("A.md"), 0o640))
	s.must(unix.Setxattr(s.path("A.md"), "user.xdg.tags", []byte("red"), 0))
	s.awaitPage("A", "private\n")
	s.awaitRest()
	check := func(old, file string) {
		t.Helper()
		s.awaitFile(file, "private\n")
		s.awaitFile(old, "")
		s.awaitRest()
		info, err := os.Stat(s.path(file))
		s.must(err)
		tag := make([]byte, 3)
		_, err = unix.Getxattr(s.path(file), "user.xdg.tags", tag)
		if info.Mode() != 0o640 || string(tag) != "red" {
			t.Fatalf("%s has the mode %v and the tag %q, %v", file, info.Mode(), tag, err)
		}
	}
	s.renamePage("A", "sub/B")
	check("A.md", "sub/B.md")

	s.close()
	s.renamePage("sub/B", "C")
	s.renamePage("C", "D")
	s.open()
	check("sub/B.md", "D.md")

	s.sync.IgnoreCase()
	s.renamePage("D", "d")
	check("D.md", "d.md")
}
