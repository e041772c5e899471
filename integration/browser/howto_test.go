//go:build browser

package browser

import (
	"fmt"
	"regexp"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// press types into whatever has the focus.
func (b *browser) press(keys string) {
	b.t.Helper()
	for _, key := range keys {
		b.do(keystroke(key))
	}
}

// pasteScreenshot pastes a picture that is 900 px wide.
func (b *browser) pasteScreenshot() {
	b.t.Helper()
	b.script(`const canvas = Object.assign(document.createElement("canvas"), {width: 900, height: 400});
		Object.assign(canvas.getContext("2d"), {fillStyle: "steelblue"}).fillRect(0, 0, 900, 400);
		canvas.toBlob((blob) => {
			const clipboardData = new DataTransfer();
			clipboardData.items.add(new File([blob], "image.png", {type: "image/png"}));
			document.activeElement.dispatchEvent(new ClipboardEvent("paste", {clipboardData, bubbles: true, cancelable: true}));
		})`)
}

const howToText = "# Print/scan setup\n\n" +
	"1. Switch the copier on\n" +
	"2. Open a terminal\n" +
	"3. Add the copier\n\n   ```\n   lpadmin office\n   ```\n" +
	"4. Check the dialog\n\n   ![[SCREENSHOT|The dialog|240]]\n" +
	"5. Send a test page\n\n" +
	"- [ ] @ann orders paper\n"

// writeHowTo writes howToText with the keyboard alone and without one Markdown character, and saves it.
func (b *browser) writeHowTo() {
	b.press("n")
	b.awaitEditor()
	b.await(`document.activeElement.name === "title" && document.activeElement.value === ""`)
	b.press("Print/scan setup\r/numb\rOpen a terminal\rAdd the printer\r/code\rlpadmin office\r\r\rCheck the dialog\r\b")
	b.pasteScreenshot()
	b.await(`document.querySelector(".v-figure img")?.naturalWidth === 900`)
	b.do(chromedp.KeyEvent(kb.ArrowLeft, chromedp.KeyModifiers(kb.ModifierShift)))
	b.press("\r\r\t\t\t\tThe dialog\r") // to the picture's bar, Narrow, and on to the description
	b.press("\rSend a test page\rSwitch the printer on\r\r/task\r@ann orders paper")
	b.await(`document.querySelector(".v-text .mention")?.textContent === "@Ann Müller"`)
	b.press(kb.ArrowUp)
	for range 4 {
		b.do(chromedp.KeyEvent(kb.ArrowUp, chromedp.KeyModifiers(kb.ModifierAlt)))
	}
	b.do(chromedp.KeyEvent("f", chromedp.KeyModifiers(kb.ModifierCtrl)))
	b.press("printer\tcopier\t\t\r")
	b.awaitText("Replaced: 2.")
	b.inspectShown("howto")
	b.do(chromedp.KeyEvent("s", chromedp.KeyModifiers(kb.ModifierCtrl)))
	b.await(pageSaved)
}

func TestHowToWithoutMarkdown(t *testing.T) {
	t.Parallel()
	nodes := harness.Mesh(t, "elm", "oak")
	elm, b := nodes[0], newDefaultBrowser(t)
	b.do(chromedp.Navigate(elm.SetupLink()))
	b.submit("Invite your team", "name", "ann", "display", "Ann Müller", "password", harness.Password, "again", harness.Password)
	b.visit(elm, "/", "New page")

	b.writeHowTo()
	b.await(`location.pathname === "/Print-scan%20setup" && document.querySelector("h1").textContent === "Print/scan setup"`)
	b.await(`document.querySelectorAll(".text > ol > li").length === 5 && document.querySelector(".text li img").width === 240`)
	b.await(`document.querySelector(".text li img").src.includes("/-/files/Print-scan%20setup/")`)
	b.await(`document.querySelector(".text .mention")?.dataset.called === "@Ann Müller"`)
	b.inspectShown("howto-saved")
	saved := regexp.MustCompile(`[^\[]*\.png`).ReplaceAllString(b.editor(elm, "Print-scan setup"), "SCREENSHOT")
	if saved != howToText {
		t.Errorf("saved:\n%s\nwant:\n%s", saved, howToText)
	}

	b.visit(elm, "/Print-scan%20setup", "Stop watching")
	b.enterOn("[data-more] summary", "Duplicate")
	b.enterOn(`a[href$="?duplicate"]`, "The copy gets")
	b.enterOn("[name=title]", "orders paper")
	newDefaultBrowser(t).tickCopiedTask(nodes[1])
}

// tickCopiedTask finds the task of the copy under My work, and ticks it with the keyboard.
func (b *browser) tickCopiedTask(n *harness.Node) {
	const copied = `.tasks li:has(a[href*="copy"])`
	b.visit(n, "/-/login", "forgot the password")
	b.submit("My work", "name", "ann", "password", harness.Password)
	timing.Eventually(b.t, "both tasks", func() error {
		b.visit(n, "/-/work", "Open tasks")
		if count := evaluate[int](b, `document.querySelectorAll(".tasks li").length`); count != 2 {
			return fmt.Errorf("%d are listed", count)
		}
		return nil
	})
	b.do(chromedp.EmulateViewport(1280, 900))
	b.press("n")
	b.awaitEditor()
	b.press("Toner\rHalf a thought")
	b.await(`(drafts.of().then((all) => { window.kept = all[0]?.text }), window.kept?.includes("thought") === true)`)
	b.visit(n, "/", "My work")
	b.enterOn(`nav a[href="/-/work"]`, "Drafts in this browser")
	b.do(chromedp.Focus(chromedp.CSS(copied + " [name=done]")))
	b.press(" ")
	b.await(`document.querySelector('` + copied + ` form').dataset.task === "done"`)
	b.inspectWithAxe("work")

	b.visit(n, "/-/inbox", "Watch the pages that I create")
	b.enterOn("[data-picker]", "Find a page")
	b.enterOn(`[data-value="/"]`, "The whole wiki ×")
	b.inspectWithAxe("inbox-created")
	b.visit(n, "/-/work", "Toner")
	b.await(`document.querySelectorAll(".tasks li").length === 1 && !document.querySelector('` + copied + `')`)
	b.enterOn("[data-drafts] a", "Half a thought")
}
