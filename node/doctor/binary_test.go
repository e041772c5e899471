package doctor

import (
	"os"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

func TestLibraryFindings(t *testing.T) {
	if found := libraryFindings(true); len(found) > 0 {
		t.Errorf("a whole binary has %v", found)
	}
	found := libraryFindings(false)
	if len(found) != 1 || found[0].Level != api.LevelNote || !strings.Contains(found[0].Do, "make build") {
		t.Errorf("a binary without libraries has %v", found)
	}
}

// TestBinaryFindingsFollowTheBuild holds both before and after make web-libs.
func TestBinaryFindingsFollowTheBuild(t *testing.T) {
	_, err := os.Stat("../../wiki/web/libs/visual.js.gz")
	if found := BinaryFindings(); (len(found) == 0) != (err == nil) {
		t.Errorf("findings %v, but the editor's file: %v", found, err)
	}
}
