package folder_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"testing"

	"github.com/erwik/erwik/wiki/folder"
)

const conflictName = "Pay.sync-conflict-20260103-100000-ABCDEFG"

// awaitLeftOut waits until exactly the files want, which are sorted, are listed as not synced.
func (s *shared) awaitLeftOut(want ...string) {
	s.t.Helper()
	s.await("files that are left out", func() error {
		if got := slices.Sorted(maps.Keys(s.sync.Status().Unfit)); !slices.Equal(got, want) {
			return fmt.Errorf("got %q, want %q", got, want)
		}
		return nil
	})
}

func TestStrayCopiesStayOut(t *testing.T) {
	t.Parallel()
	const text = "Ann earns 4000.\n"
	s := share(t, map[string]string{"A.md": "a\n", "Pay.md": text, "Pay.md.save": text, "logseq/bak/Pay.md": text})
	s.awaitPage("Pay", text)
	s.awaitLeftOut("Pay.md.save", "logseq/bak/Pay.md")
	s.awaitRest()

	s.must(os.Rename(s.path("Pay.md"), s.path(conflictName+".md")))
	s.awaitPage("Pay", "")
	s.close()
	copies := []string{"Pay.md.save", conflictName + ".md", "logseq/bak/Pay.md"}
	preview, err := folder.Try(t.Context(), s.cfg)
	s.must(err)
	if preview.NewPages != 0 || len(preview.Unfit) != len(copies) {
		t.Errorf("got the preview %v, want no new page, and %q not synced", preview, copies)
	}
	s.open()
	s.awaitLeftOut(copies...)
	s.awaitPage(conflictName, "")
	for _, file := range copies {
		s.awaitFile(file, text)
	}

	s.must(os.Rename(s.path("Pay.md.save"), s.path("Rescued.md")))
	s.awaitPage("Rescued", text)
	s.awaitLeftOut(copies[1:]...)
}

func TestStrayNameOfTheWikiStaysSynced(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"A.md": "a\n"})
	s.edit("Old/"+conflictName, "one\n")
	s.awaitFile("Old/"+conflictName+".md", "one\n")
	s.moveIn("Old/"+conflictName+".md", "one\ntwo\n")
	s.awaitPage("Old/"+conflictName, "one\ntwo\n")
	s.awaitRest()
	s.must(os.Rename(s.path("Old"), s.path("New")))
	s.awaitPage("New/"+conflictName, "one\ntwo\n")
}
