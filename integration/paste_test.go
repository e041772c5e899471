package integration

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
)

// TestBrowserPaste pastes what other programs put on the clipboard.
func TestBrowserPaste(t *testing.T) {
	n := newNode(t, "e1").start().awaitReady()
	b := newBrowser(t)
	b.do(chromedp.Navigate("http://"+n.address+"/Page?edit"), chromedp.WaitVisible("[data-tools]"))
	// paste reports whether the browser is left to paste the words.
	paste := func(html, plain string) bool {
		t.Helper()
		return evaluate[bool](b, fmt.Sprintf(`(() => {
			const text = document.querySelector("textarea"), data = new DataTransfer();
			data.setData("text/html", %q);
			data.setData("text/plain", %q);
			text.focus();
			text.select();
			return text.dispatchEvent(new ClipboardEvent("paste", { clipboardData: data, bubbles: true, cancelable: true }));
		})()`, html, plain))
	}
	awaitText := func(want string) {
		t.Helper()
		b.await(fmt.Sprintf(`document.querySelector("textarea").value === %q`, want))
	}
	evaluate[bool](b, `(window.timeout = AbortSignal.timeout, AbortSignal.timeout = () => undefined, true)`) // the machine may be busy
	b.do(chromedp.SendKeys("textarea", "old"))
	if paste("<meta charset='utf-8'><h2>Ropes</h2><ul><li>See <a href='https://example.org/'>more</a></li></ul>", "Ropes\nSee more") {
		t.Error("the browser pastes the words, too")
	}
	awaitText("## Ropes\n\n- See [more](https://example.org/)")
	evaluate[bool](b, `document.execCommand("undo")`)
	awaitText("old")
	// Chromium copies a formula with the styles of its page, and without its source.
	paste(`<span class="katex" style="font-weight: 400"><math><msup><mi>x</mi><mn>2</mn></msup></math></span>`, "x2")
	awaitText("$x^2$")
	for name, html := range map[string]string{
		"VS Code":   `<meta charset='utf-8'><div style="color:#000;font-family:Menlo, Monaco, 'Courier New', monospace;white-space:pre;"><div><span style="font-weight:bold;">func</span> main()</div></div>`,
		"JetBrains": `<html><body><pre style="color:#a9b7c6;font-family:'JetBrains Mono',monospace;"><span style="color:#cc7832;">func </span>main()</pre></body></html>`,
		"words":     `<meta charset='utf-8'><span style="color: rgb(0, 0, 0); font-weight: 400;">func main()</span>`,
		"nothing":   "",
	} {
		if !paste(html, "func main()") {
			t.Errorf("%s: the browser does not paste the words", name)
		}
	}
	// If the node does not answer in time, the words are pasted.
	evaluate[bool](b, `(AbortSignal.timeout = window.timeout, true)`)
	evaluate[bool](b, `(window.fetch = (_, options) => new Promise((_, fail) => options.signal.addEventListener("abort", fail)), true)`)
	paste("<b>Ropes</b>", "Ropes")
	awaitText("Ropes")
}
