//go:build browser

package browser

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// keepEditor waits until the browser has its editor for offline use. It keeps the visual one only for those who have
// used it, which this stands in for.
func (b *browser) keepEditor() {
	b.t.Helper()
	if b.choice == "visual" {
		b.await(`typeof askWorker === "function"`)
		b.script(`askWorker("keepVisual")`)
		b.awaitWorker(`state.shellParts.some((part) => part.endsWith("visual.js"))`)
	}
}

func (b *browser) editOffline(n *harness.Node, page, old, new string) {
	b.t.Helper()
	b.visit(n, "/"+page+"?edit", "merged when the node is back")
	b.write(old, new)
	b.script(`document.querySelector("main button.go").click()`) // the banner may yet move the button
	b.await(`location.search === ""`)
	b.awaitText("in this browser, and will show")
}

func TestBrowserOutlivesItsNode(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		nodes := harness.Mesh(t, "elm", "oak")
		elm, oak := nodes[0], nodes[1]
		if _, _, err := elm.Do("PUT", "/-/files/Ops/map.png", nil, bytes.NewReader(b.picture())); err != nil {
			t.Fatal(err)
		}
		elm.MustPut("Ops/Runbook", runbook+"\n![[map.png|60]]\n")
		if _, _, err := elm.Do("PUT", "/-/files/preamble.sty", nil, strings.NewReader(`\def\rho{77}`)); err != nil {
			t.Fatal(err)
		}
		elm.MustPut("Phones", "Call 100.\n")
		harness.AwaitEqual(t, nodes...)
		b.visit(elm, "/Phones", "Call")
		b.awaitWorker(`state.pages.length === 1`)
		b.visit(elm, "/Ops", "Keep this folder offline")
		b.click("[data-keep] input")
		b.awaitText("Kept in this browser")
		b.awaitWorker(`state.pages.length === 2`)
		b.keepEditor()
		elm.Kill()
		oak.MustPut("Ops/Runbook", strings.Replace(oak.RawText("Ops/Runbook"), "4 bar", "5 bar", 1), "current")
		oak.MustPut("Phones", "Call 200.\n", "current")
		oak.Kill()

		b.visit(elm, "/-/search?q=PUMP", "Restart the pump")
		b.visit(elm, "/Unknown", "no such copy")
		b.visit(elm, "/Ops/Runbook", "Open on oak")
		b.await(figuresShown + ` && document.querySelector("img[src*=png]").naturalWidth > 0`)
		b.await(`document.querySelector(".formula.alone").textContent.includes("77")`)
		b.editOffline(elm, "Phones", "100", "300")
		b.inspect(elm, map[string]string{"offline-page": "/Ops/Runbook", "offline-list": "/-/offline", "offline-editor": "/Phones?edit"})
		b.editOffline(elm, "Ops/Runbook", "blue", "red")
		b.editOffline(elm, "Ops/Runbook", "Seals", "Gaskets")

		oak.Start()
		elm.Start()
		b.awaitText("Your edit of Phones conflicts with another one")
		for _, n := range nodes {
			n.AwaitBody("/Ops/Runbook.md", "red valve before you begin. Gaskets")
			n.AwaitBody("/Ops/Runbook.md", "5 bar")
			n.AwaitBody("/-/api/v1/pages/Phones", "Call 200")
			n.AwaitBody("/-/api/v1/pages/Phones", "Call 300")
		}
		if banner := evaluate[string](b, `document.querySelector(".bar").innerText`); strings.Contains(banner, "are saved") {
			t.Errorf("the banner calls a conflict saved: %s", banner)
		}
		b.visit(elm, "/Home", "Resolve the conflict") // it stays until it is dismissed
		b.await(`document.querySelector(".bar a").pathname === "/Phones"`)
		b.click(".bar button")
		b.await(`document.querySelector(".bar").hidden`)
		b.awaitWorker(`state.notes.length === 0`)
	})
}

func TestBrowserCopiesBelongToOneUser(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "elm").Start().AwaitReady()
		wantStored := func(text string, want bool) {
			t.Helper()
			b.script(fmt.Sprintf(`window.found = null; Promise.all(["copies", "state"].map((name) => caches.open(name).then((c) => c.matchAll())))
			.then((all) => Promise.all(all.flat().map((r) => r.text()))).then((texts) => { found = texts.join().includes(%q); })`, text))
			if b.await("found !== null"); evaluate[bool](b, "found") != want {
				t.Errorf("the browser keeps %q: want %v", text, want)
			}
		}
		n.MustPut("Pay", "Salaries\n")
		n.MustPut("Diary", "Thoughts\n\n![[Pay]]\n")
		b.signUp(n, "ann")
		n.Restrict("Diary", "ann", "ann")
		b.visit(n, "/Diary", "Salaries")
		b.awaitWorker(`state.pages.some((p) => p.name === "Diary")`)
		wantStored("Salaries", true)
		n.Restrict("Pay", "admins", "admins")
		b.visit(n, "/Pay", "There is no page")
		b.awaitWorker(`state.refreshed && state.pages.some((p) => p.name === "Diary")`)
		wantStored("Salaries", false)

		b.keepEditor()
		n.Restrict("Diary", "ann", "admins") // so that the edit stays unsent
		n.Kill()
		b.editOffline(n, "Diary", "Thoughts", "Secrets")
		n.Start()
		b.signUp(n, "bob")
		b.awaitWorker(`state.refreshed && state.edits.length === 0`)
		wantStored("Thoughts", false)
		b.visit(n, "/-/login?next=/-/profile", "Password")
		b.submit("1 edit waits", "name", "ann", "password", harness.Password)
		b.script(`window.confirm = (question) => { sessionStorage.asked = question; return true; }`)
		b.click("main [data-logout] button")
		b.await(`location.pathname === "/" && sessionStorage.asked.includes("unsent edits of: Diary")`)
		wantStored("Secrets", false)
	})
}

// TestBrowserContinuesMergedOfflineEdit: the draft changes an item that the offline edit has added. Merged on the old
// base, the page would get both forms of it.
func TestBrowserContinuesMergedOfflineEdit(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	n.MustPut("List", "Monday\n\n- milk\n")
	b.keepOffline(n, "List", "milk")
	b.do(chromedp.Navigate("about:blank"))
	n.MustPut("List", "Friday\n\n- milk\n", "current")
	n.Stop()
	b.editOffline(n, "List", "milk", "milk\n- bread")
	b.visit(n, "/List?edit", "merged when the node is back")
	b.write("bread", "six rolls")
	b.awaitText("Draft kept")
	n.Start().AwaitReady()
	b.awaitText("Your edits are saved")
	b.draft(n, "List", "Monday\n\n- milk\n- six rolls\n")
	b.click(saveButton)
	b.await(pageSaved)
	wantPageText(n, "List", "Friday\n\n- milk\n- six rolls\n")
}
