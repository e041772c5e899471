package webimport

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
)

func TestErasedPageIsSkippedAndUploadIsForgotten(t *testing.T) {
	s := newSite(t)
	s.importAll("Keys.md", "hunter2\n")
	commits, err := s.wiki.Pages.AllCommits("In/Keys")
	must(t, err)
	must(t, s.wiki.Store.(*storage.Store).Erase(t.Context(), commits))
	if report := fmt.Sprint(s.importAll("Keys.md", "hunter2\n")); !strings.Contains(report, "this version was erased") {
		t.Errorf("the report: %s", report)
	}
	s.send("Keys.md", "hunter2\n").Want(t, 303, "")
	s.settle()
	for range 2 {
		must(t, s.Forget(t.Context()))
		if _, err := os.Stat(s.cfg.Dir); err == nil || s.current().Report != nil {
			t.Errorf("the upload is kept: %+v", s.current())
		}
	}
}
