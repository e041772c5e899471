package importcmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/wiki/importer"
)

// As a folder, a bundle or a bare repository would become attachments that give everybody the whole history.
func TestNoHistoryNeedsAWorkTree(t *testing.T) {
	dir := t.TempDir()
	for _, file := range []string{"x.bundle", "bare/HEAD", "bare/objects/x", "clone/.git/HEAD", "clone/.git/objects/x"} {
		file = filepath.Join(dir, file)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte("# v2 git bundle\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	flags := importFlags{noHistory: true}
	for _, source := range []string{"x.bundle", "bare", "clone/.git"} {
		_, _, err := flags.options(&cobra.Command{}, filepath.Join(dir, source))
		if err == nil || !strings.Contains(err.Error(), "git clone") {
			t.Errorf("%s: got %v, want advice to clone it", source, err)
		}
	}
	kind, _, err := flags.options(&cobra.Command{}, filepath.Join(dir, "clone"))
	if err != nil || kind != importer.Folder {
		t.Errorf("a clone: got %v and %v, want a folder", kind, err)
	}
}
