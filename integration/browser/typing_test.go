//go:build browser

package browser

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/erwik/erwik/integration/internal/harness"
)

// inBothEditors runs a test once with each editor. The methods in this file work in the one that the browser has
// chosen, and fail if the page shows the other.
func inBothEditors(t *testing.T, test func(t *testing.T, b *browser)) {
	for _, editor := range []string{"markdown", "visual"} {
		t.Run(editor, func(t *testing.T) {
			t.Parallel()
			test(t, newBrowserWith(t, editor))
		})
	}
}

func newBrowserWith(t *testing.T, editor string) *browser {
	if editor == "visual" {
		return newDefaultBrowser(t)
	}
	return newBrowser(t)
}

// field is the selector of the element that takes the keys.
func (b *browser) field() string {
	if b.choice == "visual" {
		return ".is-visual .visual .cm-content"
	}
	return "textarea"
}

func (b *browser) awaitEditor() {
	b.t.Helper()
	b.await(fmt.Sprintf(`document.readyState === "complete" && document.querySelector(%q)?.checkVisibility()`, b.field()))
}

// editor opens the editor of a page and returns the text in it.
func (b *browser) editor(n *harness.Node, page string) string {
	b.t.Helper()
	b.do(chromedp.Navigate("http://" + n.Address + "/" + page + "?edit"))
	b.awaitEditor()
	return b.written()
}

// draft opens the editor of a page and waits until it has a text, which must be without markup.
func (b *browser) draft(n *harness.Node, page, want string) {
	b.t.Helper()
	b.editor(n, page)
	b.awaitWritten(want)
	if b.choice == "visual" {
		words := strings.Join(strings.Fields(want), " ")
		b.await(fmt.Sprintf(`document.querySelector(%q).innerText.trim().replace(/\s+/g, " ") === %q`, b.field(), words))
	}
}

// written returns the text of the textarea. The visual editor copies its text there only after a pause in typing.
func (b *browser) written() string {
	b.t.Helper()
	return evaluate[string](b, `document.querySelector("textarea").value`)
}

func (b *browser) awaitWritten(want string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`document.querySelector("textarea")?.value === %q`, want))
}

// typeText types at the cursor.
func (b *browser) typeText(text string) {
	b.t.Helper()
	b.awaitEditor()
	b.script(fmt.Sprintf(`document.querySelector(%q).focus()`, b.field()))
	if b.choice == "visual" {
		text = strings.ReplaceAll(text, "\n\n", "\n") // Enter begins a paragraph
	}
	for _, character := range strings.ReplaceAll(text, "\n", "\r") {
		b.do(keystroke(character))
	}
}

// keystroke presses one key. chromedp.KeyEvent sends its character as an event of its own, which arrives even if the
// editor has handled the key.
func keystroke(character rune) chromedp.Action[chromedp.Void] {
	events := kb.Encode(character)
	if len(events) == 3 { // down, character, up
		events[0].Text = events[1].Text
		events = slices.Delete(events, 1, 2)
	}
	return chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
		for _, event := range events {
			if _, err := cdp.Call(ctx, target, input.DispatchKeyEvent, *event); err != nil {
				return err
			}
		}
		return nil
	})
}

// selectInField is a function that selects words in an editor, as a mouse does. It returns whether it has found them.
const selectInField = `(field, words) => {
	field.focus();
	if (field.matches("textarea")) {
		const at = field.value.indexOf(words);
		field.setSelectionRange(at, at + words.length);
		return at >= 0;
	}
	const texts = document.createTreeWalker(field, NodeFilter.SHOW_TEXT);
	while (texts.nextNode()) {
		const text = texts.currentNode, at = text.data.indexOf(words);
		if (at < 0) continue;
		getSelection().setBaseAndExtent(text, at, text, at + words.length);
		document.dispatchEvent(new Event("selectionchange")); // the browser's own event may come after the first key
		return getSelection().toString() === words;
	}
	return false;
}`

// write replaces a part of the text in the editor, as typing does.
func (b *browser) write(old, new string) {
	b.t.Helper()
	b.awaitEditor()
	b.await(fmt.Sprintf(`(%s)(document.querySelector(%q), %q)`, selectInField, b.field(), old))
	b.typeText(cmp.Or(new, "\b"))
}
