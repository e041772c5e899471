//go:build browser

package browser

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestFolderInBrowser: a file that is saved in an editor changes the page that a user reads,
// unless the reader has selected a part of it.
func TestFolderInBrowser(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	write := func(text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, "Hours.md"), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	write("Open from 9.\n")
	n := harness.NewNode(t, "e1", "--folder", dir).Start().AwaitReady()
	n.FolderRest()
	b := newBrowser(t)
	b.do(chromedp.Navigate("http://" + n.Address + "/Hours"))
	b.await(`document.querySelector("article").innerText.includes("from 9")`)
	write("Open from 10.\n\n- [ ] change the sign\n")
	b.await(`document.querySelector("article").innerText.includes("from 10")`)
	b.await(`document.querySelector("article input[type=checkbox]:enabled")`)
	b.do(chromedp.Evaluate[chromedp.Void](`getSelection().selectAllChildren(document.querySelector("article p"))`))
	write("Open from 11.\n")
	b.await(`document.querySelector("[data-news]").innerText.includes("changed just now")`)
	if text := evaluate[string](b, `document.querySelector("article").innerText`); !strings.Contains(text, "from 10") {
		t.Errorf("the text changed under the reader: %q", text)
	}
}
