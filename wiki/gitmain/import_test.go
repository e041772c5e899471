//go:build !race

// The import needs thousands of pages, which takes too long with the race detector.

package gitmain

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/testsize"
)

func TestCloneAfterAnImportIsWholeOrWarns(t *testing.T) {
	t.Parallel()
	imported := testsize.Pick(t, maxEdits+countedLag, 3*maxEdits)
	w := newWiki(t)
	w.save("Home", "hello\n")
	w.clone("before")
	w.saveMany(imported)
	out := w.git("", "clone", "-q", "--bare", w.url, "after")
	files := strings.Count(w.git("after", "ls-tree", "--name-only", "main"), ".md\n")
	if files != imported+1 && !strings.Contains(out, "changes behind the wiki") {
		t.Errorf("the clone has %d of %d pages, and git says %q", files, imported+1, out)
	}
}
