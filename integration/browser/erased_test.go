//go:build browser

package browser

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

func TestBrowserDoesNotBringErasedTextBack(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		const password = "zqx7hunter2"
		copiesHaveIt := func() bool {
			b.script(`window.kept = null; caches.open("copies").then((copies) => copies.matchAll())
				.then((all) => Promise.all(all.map((copy) => copy.text()))).then((texts) => { kept = texts.join(); })`)
			b.await("kept !== null")
			return evaluate[bool](b, `kept.includes("`+password+`")`)
		}
		n := harness.NewNode(t, "elm").Start().AwaitReady()
		n.MustPut("Router", "The key is "+password+".\n\nIt stands in the hall.\n")
		b.visit(n, "/Router", password)
		b.awaitWorker(`state.refreshed && state.pages.length === 1`)
		if !copiesHaveIt() {
			t.Fatal("the browser has no copy")
		}
		b.editor(n, "Router")
		b.write("hall", "cellar")

		erase := exec.Command(n.Executable(), "erase", "text", "--yes", "--node", "http://"+n.Address, "--data", n.Dir)
		erase.Stdin = strings.NewReader(password)
		if out, err := erase.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		b.script(`document.querySelector("button[value=save]").click()`)
		b.awaitText("Your text may hold what was erased")
		if !strings.Contains(b.written(), "cellar") || strings.Contains(n.RawText("Router"), password) {
			t.Errorf("the editor has %q, and the page %q", b.written(), n.RawText("Router"))
		}
		b.visit(n, "/-/pages", "Router")
		b.awaitWorker(`state.refreshed && state.pages.length === 1`)
		if copiesHaveIt() {
			t.Error("an offline copy still has the text")
		}
	})
}
