package folder_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/folder"
)

// TestUnderscoreCollision: a file keeps its page below Imported, and the page of the file's own name is reported.
func TestUnderscoreCollision(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"_Sidebar.md": "file\n", "registry/Docker.md": "docker\n"})
	s.awaitPage("Imported/_Sidebar", "file\n")
	s.awaitPage("registry/Docker", "docker\n")
	s.edit("_Sidebar", "page\n")
	s.await("the collision", func() error {
		if !strings.Contains(s.sync.Status().Unfit["_Sidebar.md"], "belongs to Imported/_Sidebar.md") {
			return errors.New("not reported")
		}
		return nil
	})
	s.awaitFile("_Sidebar.md", "file\n")
	s.awaitPage("_Sidebar", "page\n")
}

func TestUnderscorePrefix(t *testing.T) {
	t.Parallel()
	s := share(t, nil)
	s.close()
	s.cfg.Prefix = "_templates"
	s.write("Daily.md", "daily\n")
	s.open()
	s.awaitPage("_templates/Daily", "daily\n")
	s.edit("_templates/Weekly", "weekly\n")
	s.awaitFile("Weekly.md", "weekly\n")
}

func TestIsTemporary(t *testing.T) {
	t.Parallel()
	for file, want := range map[string]bool{
		"a/Page.md": false, "a~/#1.md": false, ".md": false, "a/photo.png": false, "": false,
		"a/~$Page.md": true, "a/.#Page.md": true, "~syncthing~Page.md": true, "a/#Page.md#": true, "a/Page.md~": true,
		"a/Page.md.TMP": true, "a/Thumbs.db": true,
	} {
		if got := folder.IsTemporary(file); got != want {
			t.Errorf("%q: %t", file, got)
		}
	}
}
