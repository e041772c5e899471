package folder_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

const leaked, cleaned = "key: hunter2\n\nrest\n", "key: [erased]\n\nrest\n"

// shareLeak syncs a page with a password. hide hides all that a.md and a.txt have had by then.
func shareLeak(t *testing.T) (s *shared, hide func()) {
	s = share(t, map[string]string{"a.md": leaked, "a.txt": leaked})
	s.awaitPage("a", leaked)
	hidden := map[storage.Hash]storage.Erasure{}
	for _, name := range []page.Name{"a", page.FilesFolder + "a.txt"} {
		s.await("the first commit", func() error {
			commits, err := s.pages.AllCommits(name)
			for _, h := range commits {
				hidden[h] = storage.Erasure{By: "Root"}
			}
			return err
		})
	}
	s.awaitRest()
	return s, func() { s.store.Hide(hidden) }
}

func (s *shared) awaitDoubt(file string) {
	s.t.Helper()
	s.await("the file is listed", func() error {
		if status := s.sync.Status(); !strings.Contains(status.Unfit[file], "erased") {
			return fmt.Errorf("%+v", status)
		}
		return nil
	})
}

func TestFilesFollowErasedHeads(t *testing.T) {
	t.Parallel()
	s, hide := shareLeak(t)
	hide()
	s.must(s.sync.Forget(t.Context()))
	if text, err := os.ReadFile(s.path("a.md")); err != nil || string(text) != "[erased]" {
		t.Errorf("a.md: %q, %v", text, err)
	}
	if _, err := os.Stat(s.path("a.txt")); err == nil {
		t.Error("a.txt is still there")
	}
	s.write("a.txt", leaked)
	s.awaitDoubt("a.txt")
	s.must(os.Remove(s.path("a.txt")))
	s.store.Hide(nil)
	s.awaitFile("a.md", leaked)
	s.awaitFile("a.txt", leaked)
}

func TestErasedTextDoesNotComeBackFromAFile(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		stopped bool
		text    string
	}{"edited while stopped": {true, leaked + "more\n"}, "open editor": {false, leaked + "more\n"}, "old copy": {false, leaked}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, hide := shareLeak(t)
			if c.stopped {
				s.close()
			}
			s.edit("a", cleaned)
			hide()
			if c.stopped {
				s.write("a.md", c.text)
				s.open()
			} else {
				s.must(s.sync.Forget(t.Context()))
				s.write("a.md", c.text)
			}
			s.awaitDoubt("a.md")
			s.must(s.sync.Forget(t.Context()))
			s.awaitFile("a.md", c.text)
			s.must(os.Remove(s.path("a.md")))
			s.awaitFile("a.md", cleaned)
			if n := s.revisions("a"); n != 2 {
				t.Errorf("%d revisions", n)
			}
			s.awaitRest()
			s.write("a.md", "ask Ann\n")
			s.awaitPage("a", "ask Ann\n")
		})
	}
}

func TestCleanedFileCanBeEdited(t *testing.T) {
	t.Parallel()
	s, hide := shareLeak(t)
	s.edit("a", cleaned)
	hide()
	s.must(s.sync.Forget(t.Context()))
	s.write("a.md", cleaned+"more\n")
	s.awaitPage("a", cleaned+"more\n")
}
