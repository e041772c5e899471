package operatecmd

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

func TestConflictsInFoldersAreNotWell(t *testing.T) {
	var got strings.Builder
	if err := printReport(&got, &api.Report{FolderConflicts: 2}); err != nil {
		t.Fatal(err)
	}
	if want := "\nno problems, but in conflict in synced folders: 2 files\n"; !strings.HasSuffix(got.String(), want) {
		t.Errorf("got %q, want the end %q", got.String(), want)
	}
}
