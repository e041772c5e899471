package folder_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/wiki/page"
)

// awaitClean waits until no file of this program is left in the folder.
func (s *shared) awaitClean() {
	s.t.Helper()
	s.await("no files are left", func() error {
		return filepath.WalkDir(s.dir, func(path string, _ fs.DirEntry, err error) error {
			if strings.Contains(path, ".erwik-") {
				err = fmt.Errorf("%s is left", path)
			}
			return err
		})
	})
}

// TestCrashInReplacement: a node was killed while it replaced files.
func TestCrashInReplacement(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"a.md": "one\n\ntwo\n", "pic.png": "picture"})
	s.awaitPage("a", "one\n\ntwo\n")
	s.awaitRest()
	s.close()
	s.write(".erwik-INCOMPLETE", "on")
	s.write(".erwik-"+strings.Repeat("0", 32)+"-a.md", "one\n\ntwo, by an editor\n")
	s.must(os.Mkdir(s.path("deep"), 0o777))
	s.write("deep/.erwik-INCOMPLETE", "pict")
	s.open()
	s.awaitClean()
	s.awaitPage("a", "one\n\ntwo, by an editor\n")
	s.awaitFile("a.md", "one\n\ntwo, by an editor\n")
	if f, err := s.pages.File("pic.png"); err != nil || f.Conflict || f.Shown.Manifest.Size != 7 {
		t.Errorf("the picture is %+v, %v", f, err)
	}
}

// A node may be killed after it has written an attachment, and before it has stored the baseline.
func TestWrittenAttachmentWithoutBaselineIsNoEdit(t *testing.T) {
	t.Parallel()
	s := share(t, nil)
	for _, name := range []page.FileName{"Known.bin", "Undone.bin"} {
		s.upload(name, "first")
		s.upload(name, "second")
		s.awaitFile(string(name), binary("second"))
	}
	s.awaitRest()
	s.close()
	for _, name := range []page.FileName{"Known.bin", "New.bin"} {
		s.upload(name, "written")
		s.save(string(name), "written")
		s.upload(name, "latest")
	}
	s.saveAged("Undone.bin", "first", time.Hour) // as from a snapshot
	s.open()
	s.awaitAttachment("Undone.bin", "first")
	s.awaitEntries("Known.bin=latest", "New.bin=latest", "Undone.bin=first")
}
