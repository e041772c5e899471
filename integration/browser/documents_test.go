//go:build browser

package browser

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/erwik/erwik/integration/internal/harness"
)

// enterOn presses Enter on an element, and waits for a text.
func (b *browser) enterOn(selector, text string) {
	b.t.Helper()
	b.await(`document.readyState === "complete"`)
	b.do(chromedp.Focus(chromedp.CSS(selector)), chromedp.KeyEvent(kb.Enter))
	b.awaitText(text)
}

// inspectWithAxe is inspectShown, and also asks axe-core.
func (b *browser) inspectWithAxe(name string) {
	b.t.Helper()
	b.await(`document.readyState === "complete"`)
	b.inspectShown(name)
	source, err := os.ReadFile("../../node_modules/axe-core/axe.min.js")
	if err != nil {
		b.t.Fatalf("%v; run make web-libs", err)
	}
	b.script(string(source) + `
		window.axeFound = undefined;
		axe.run().then(({violations}) => { window.axeFound = violations.map((v) => v.id + " " + v.nodes[0].html).join() })`)
	b.await(`window.axeFound !== undefined`)
	if found := evaluate[string](b, "window.axeFound"); found != "" {
		b.t.Errorf("%s: axe-core finds %s", name, found)
	}
}

func TestBrowserHandlesDocuments(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	b.do(chromedp.EmulateViewport(1280, 900))
	const text = "# Opening the shop\n\nUse the **green** door.\n\n1. Lights\n2. Till\n\n| Day | From |\n|-|-|\n| Monday | 9 |\n"
	n.MustPut("Shop/close", "# Closing the shop")
	n.MustPut("Shop/open", text)
	n.MustPut("Shop/open", strings.NewReplacer("green", "blue", "Till", "Till and radio", "9", "10").Replace(text), "current")
	if _, _, err := n.Do("PUT", "/-/files/Shop/open/keys.txt", nil, nil); err != nil {
		t.Fatal(err)
	}
	b.visit(n, "/Shop/open?diff=", "Changes in the source")
	b.enterOn("[data-source] summary", "**blue**")
	b.inspectWithAxe("formatted-diff")

	b.visit(n, "/Shop/open", "Closing the shop")
	b.enterOn("[data-more] summary", "New subpage")
	b.enterOn(`a[href$="?duplicate"]`, "The copy gets")
	b.inspectWithAxe("duplicate")
	b.enterOn("[name=title]", "Opening the shop (copy)")
	b.visit(n, "/-/files/Shop/Opening the shop (copy)/keys.txt?history", "New name")
	b.inspectWithAxe("rename-file")

	b.visit(n, "/Shop/open", "blue")
	b.dragBranch("Shop/close", "Shop/open", 0.5)
	b.await(`document.querySelector("[name=parent]")?.value === "Shop/open"`)
	for key, want := range map[string]string{kb.ArrowRight: "Shop/close", kb.ArrowLeft: "/"} {
		b.visit(n, "/Shop/open", "blue")
		b.do(chromedp.Focus(chromedp.CSS(branch("Shop/open"))), chromedp.KeyEvent(key, chromedp.KeyModifiers(kb.ModifierAlt, kb.ModifierShift)))
		b.await(`document.querySelector("[name=parent]")?.value === "` + want + `"`)
	}

	b.visit(n, "/Shop", "3 pages")
	b.enterOn("[data-more] summary", "Delete folder")
	b.enterOn(`a[href$="?delete-folder"]`, "This deletes 3 pages and 2 files")
	b.inspectWithAxe("delete-folder")
	b.enterOn("main .go", "can be restored")
	b.inspectWithAxe("deleted-folder")
	b.enterOn("main .go", "Closing the shop")
	b.renamesAndMoves(n)
}

// renamesAndMoves uses the picker with the keyboard alone.
func (b *browser) renamesAndMoves(n *harness.Node) {
	b.visit(n, "/Shop/close?rename", "Rename “Closing the shop”")
	b.inspectWithAxe("rename")
	b.submit("moved from Shop/close", "title", "Evening/night")
	b.await(`document.querySelector("h1").textContent === "Evening/night" && document.querySelector(".side-l [aria-current]").text === "Evening/night"`)
	b.enterOn("[data-more] summary", "New subpage")
	b.enterOn(`a[href$="?move"]`, "Parent")
	b.enterOn("[data-picker]", "Top level")
	b.inspectWithAxe("picker")
	b.enterOn(`dialog .at[href*="in=Shop"]`, "Top level /")
	b.do(chromedp.KeyEvent(kb.ArrowDown), chromedp.KeyEvent(kb.Enter))
	b.await(`document.querySelector("[data-chosen]").textContent === "Opening the shop" && document.activeElement.matches("[data-picker]")`)
	b.inspectWithAxe("move")
	b.enterOn("main .go", "moved from Shop/Evening-night")
	b.await(`location.pathname === "/Shop/open/Evening-night"`)
}

func TestBrowserImportsUpload(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	b.do(chromedp.Navigate(n.Administer("user", "invite", "ann", "--role", "admin")))
	b.submit("Administration", "password", harness.Password, "again", harness.Password)
	b.visit(n, "/-/admin/users", "Import")
	b.enterOn(`nav a[href$="/import"]`, "Choose a Word")
	b.inspectWithAxe("import")
	b.script(`const chosen = new DataTransfer(); chosen.items.add(new File(["# Tides\n\n![](gone.png)"], "tides.md"));
		document.querySelector("[name=file]").files = chosen.files`)
	b.submit("Nothing is written yet", "into", "Harbour")
	b.enterOn("main summary", "Links to missing pictures")
	b.awaitText("Harbour/tides")
	b.inspectWithAxe("import-preview")
	b.enterOn("[name=start]", "Imported from")
	b.inspectWithAxe("import-report")
	b.visit(n, "/Harbour/tides", "Tides")
	b.visit(n, "/Harbour/tides?history", "ann")
	if evaluate[bool](b, `document.body.innerText.includes("unverified")`) {
		t.Error("the history doubts the admin who imported the page")
	}
	b.visit(n, "/-/admin/audit", "imported the upload")

	folder := filepath.Join(t.TempDir(), "Notes")
	harness.NoError(t, os.MkdirAll(filepath.Join(folder, "Größe"), 0o755), os.WriteFile(filepath.Join(folder, "Größe", "Plan.md"), []byte("x\n"), 0o644))
	b.visit(n, "/-/admin/import", "Or a folder")
	b.inspectShown("import-form")
	b.do(chromedp.SetUploadFiles(chromedp.CSS("[name=folder]"), []string{folder}))
	b.await(`document.querySelector("[name=folder]").files.length === 1`)
	b.click(`form[enctype] button.go`)
	b.awaitText("Größe/Plan")
}

func TestBrowserFitsGermanVisitor(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	n.MustPut("Hours", "text")
	n.KeepOpen().Administer("user", "invite", "ann", "--role", "admin")
	b.visit(n, "/-/name", "Language")
	b.submit("Anmelden", "language", "de")
	b.visit(n, "/Hours", "Bearbeiten")
	b.inspectIn("german-visitor", "light")
}
