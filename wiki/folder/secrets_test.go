package folder_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/wiki/page"
)

// moveIn makes a file appear whole. On a busy machine, write may leave it empty for long enough to be synced so.
func (s *shared) moveIn(file, text string) {
	s.t.Helper()
	outside := filepath.Join(s.t.TempDir(), "file")
	s.must(os.WriteFile(outside, []byte(text), 0o666))
	s.must(os.MkdirAll(filepath.Dir(s.path(file)), 0o777))
	s.must(os.Rename(outside, s.path(file)))
}

func TestSecretsStayOut(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"A.md": "a\n", "Plain.md": "plain\n"})
	s.awaitPage("Plain", "plain\n")
	s.close()
	s.cfg.Secrets = []string{s.path("conf/token"), s.path("Settings.md")}
	s.open()
	var backup bytes.Buffer
	s.must(s.store.Backup(t.Context(), &backup))
	key := "erwik node key 1\n" + strings.Repeat("ab", 32) + "\n"
	s.moveIn("old/format", datadir.OpenText)
	for file, text := range map[string]string{
		"holiday.jpg": backup.String(), "Key.md": "Our key:\n\n" + key, "Plain.md": key, "conf/token": "abcdefgh",
		"old/pebble/000001.log": "closed pages", "Settings.md": "secret = 'x'\n",
	} {
		s.moveIn(file, text)
	}
	s.await("seven secrets", func() error {
		if withheld := s.sync.Status().Withheld; len(withheld) != 7 {
			return fmt.Errorf("%v", withheld)
		}
		return nil
	})
	s.edit("Settings", "an editor's settings\n")
	s.edit("A", "later\n")
	s.awaitFile("A.md", "later\n")
	s.awaitRest()
	s.awaitPage("Key", "")
	s.awaitPage("Plain", "plain\n")
	files, _, err := s.pages.Files("", "", page.MaxList)
	s.must(err)
	if settings, _ := os.ReadFile(s.path("Settings.md")); len(files) > 0 || string(settings) != "secret = 'x'\n" {
		t.Errorf("attachments: %+v; the settings are %q", files, settings)
	}
}

func TestSyncedFileThatBecomesSecretIsListed(t *testing.T) {
	t.Parallel()
	s := share(t, nil)
	s.save("token.bin", "first")
	s.awaitAttachment("token.bin", "first")
	s.awaitRest()
	s.close()
	s.cfg.Secrets = []string{s.path("token.bin")}
	s.open()
	s.await("the list of secrets", func() error {
		if got := s.sync.Status().Withheld; !got["token.bin"] {
			return fmt.Errorf("got %v, want token.bin", got)
		}
		return nil
	})
}

// TestUnfinishedBackupIsNoLeftover: backups are written under names that resemble the folder's own temporary files.
func TestUnfinishedBackupIsNoLeftover(t *testing.T) {
	t.Parallel()
	unfinished := map[string]string{".erwik-b3gq-partial": "scheduled", ".erwik-2345672345": "by the command"}
	s := share(t, unfinished)
	s.write("A.md", "a\n")
	s.awaitPage("A", "a\n")
	for file, text := range unfinished {
		s.awaitFile(file, text)
	}
	if files, _, err := s.pages.Files("", "", page.MaxList); err != nil || len(files) > 0 {
		t.Errorf("%d attachments, %v", len(files), err)
	}
}
