//go:build browser

package browser

import (
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// breakOnce makes the next call of a function of the page throw.
func (b *browser) breakOnce(function string) {
	b.t.Helper()
	b.script(`{ const whole = ` + function + `; ` + function + ` = () => { ` + function + ` = whole; throw new Error("planted"); }; }`)
}

func TestBrowserSaveSurvivesException(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newDefaultBrowser(t)
	n.MustPut("List", "milk\n")
	b.editor(n, "List")
	b.breakOnce("AbortSignal.timeout")
	b.click(saveButton)
	b.awaitText("Error: planted")
	b.write("milk", "bread")
	b.click(saveButton)
	b.await(pageSaved)
	wantPageText(n, "List", "bread\n")
}

// TestBrowserOfflineSaveSurvivesException also lacks navigator.storage, as WebKitGTK does.
func TestBrowserOfflineSaveSurvivesException(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	b.beforeEachPage(`delete Navigator.prototype.storage`)
	n.MustPut("Shop/List", "milk\n")
	b.keepOffline(n, "Shop/List", "milk")
	b.visit(n, "/Shop", "Keep this folder offline")
	b.click("[data-keep] input")
	b.awaitText("Kept in this browser")
	n.Kill()
	b.visit(n, "/Shop/List?edit", "merged when the node is back")
	const save = `document.querySelector("main button.go").click()`
	b.breakOnce("persistStorage")
	b.script(save)
	b.awaitText("Error: planted")
	b.write("milk", "bread")
	b.script(save)
	b.awaitText("1 edit waits")
	b.awaitWorker(`state.edits[0]?.text === "bread\n"`)

	// The worker answers even if it cannot read its state.
	b.visit(n, "/Shop/List?edit", "merged when the node is back")
	b.script(`caches.open("state").then(async (all) => { await all.put((await all.keys())[0], new Response("{")); ` + save + ` })`)
	b.awaitText("Not kept:")
	b.write("bread", "rolls")
	b.awaitWritten("rolls\n")
}

func TestBrowserSessionSurvivesException(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	n.MustPut("List", "milk\n")
	b.editor(n, "List")
	b.breakOnce("AbortSignal.timeout")
	b.click(shareButton)
	b.awaitText("Error: planted")
	b.click(shareButton)
	b.awaitText("You are writing together")
}
