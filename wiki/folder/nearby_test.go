package folder_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/page"
)

func TestFolderAboveOrBelowAClosedOne(t *testing.T) {
	t.Parallel()
	for dir, name := range map[string]page.Name{".": "notes/HR/Pay", "notes/HR": "Pay"} {
		disk, closed, s := t.TempDir(), &rules{}, synced(t)
		closed.restrict("HR")
		s.dir = filepath.Join(disk, "notes")
		s.must(os.Mkdir(s.dir, 0o777))
		s.reopen(func(c *folder.Config) { c.Dir, c.Rules = s.dir, closed })
		s.edit("HR/Pay", "4711\n")
		s.awaitFile("HR/Pay.md", "4711\n")
		s.awaitRest()
		s.close()

		fresh := synced(t)
		fresh.reopen(func(c *folder.Config) { c.Dir = filepath.Join(disk, dir) })
		fresh.awaitHold(api.HoldOtherWiki)
		if n := fresh.store.Stats().Commits; n > 0 {
			t.Fatalf("%s: a new wiki has %d commits", dir, n)
		}
		fresh.adopt()
		fresh.awaitPage(name, "4711\n")
	}
}

func TestClosedFolderOfAnUnknownWiki(t *testing.T) {
	t.Parallel()
	disk, fresh := t.TempDir(), synced(t)
	fresh.must(os.Mkdir(filepath.Join(disk, "notes"), 0o777))
	fresh.must(os.WriteFile(filepath.Join(disk, "notes", folder.MarkerName), folder.ClosedMarker(), 0o666))
	fresh.reopen(func(c *folder.Config) { c.Dir = disk })
	fresh.awaitHold(api.HoldOtherWiki)
}
