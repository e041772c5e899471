//go:build browser

package browser

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestBrowserPastesEveryBlock shows all that the menu behind / writes, and takes it through the real clipboard.
func TestBrowserPastesEveryBlock(t *testing.T) {
	t.Parallel()
	var blocks map[string]string
	if err := json.Unmarshal([]byte(runVisual(t, "menu.mjs")), &blocks); err != nil || len(blocks) < 20 {
		t.Fatalf("the menu has %v: %v", blocks, err)
	}
	delete(blocks, "Table of pages") // see TestBrowserPastesTableOfPages
	blocks["Table that readers can sort"] = "| a | b |\n| :-- | --: |\n| c | 1 |\n| d | 2 |\n| e | 3 |"
	var parts []string
	for _, label := range slices.Sorted(maps.Keys(blocks)) {
		parts = append(parts, label, blocks[label])
	}
	want := strings.Join(parts, "\n\n") + "\n\nThe end"
	n, b := harness.NewNode(t, "e1").Start().AwaitReady(), newDefaultBrowser(t)
	n.MustPut("Page", "Embedded words\n")
	n.PutFile("a.excalidraw.svg", []byte(`<svg xmlns="http://www.w3.org/2000/svg" width="40" height="30"/>`))
	b.visit(n, "/Page", "Embedded words")
	n.PutFile("a.png", b.picture())
	n.MustPut("Blocks", want+"\n")
	b.visit(n, "/Blocks", "Embedded words")
	b.awaitDiagrams(1)
	b.await(`document.querySelectorAll(".text math").length >= 2`)
	b.script(`getSelection().selectAllChildren(document.querySelector("article .text"))`)
	b.command("copy")

	b.editor(n, "Copy")
	b.do(chromedp.Focus(".cm-content"))
	b.command("paste")
	b.awaitWrittenPart("The end")
	if got := strings.TrimSpace(b.written()); got != want {
		t.Errorf("pasted:\n%s\n\nwant:\n%s", got, want)
	}
	if evaluate[bool](b, `document.body.innerText.includes("Left out")`) {
		t.Error("the editor says that something was left out")
	}
}

// command runs one of the browser's own editing commands.
func (b *browser) command(name string) {
	b.t.Helper()
	b.do(chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
		_, err := cdp.Call(ctx, target, input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: "keyDown", Commands: []string{name}})
		return err
	}))
}

func TestBrowserPastesListIntoCell(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "e1").Start().AwaitReady(), newDefaultBrowser(t)
	for kind, list := range map[string]string{
		"html":  "<ol><li>a<ul><li><input type=checkbox checked>b</ul></ol>",
		"plain": "1. a\n   - [x] b",
	} {
		n.MustPut(kind, "| Steps |\n|---|\n|  |\n")
		b.editor(n, kind)
		b.click(".cm-content td")
		b.await(`document.activeElement.closest("td") !== null`)
		b.paste("text/"+kind, list)
		b.awaitWrittenPart(". a<br>&emsp;☑ b |")
		b.awaitText("they were pasted as lines of text")
		b.click(saveButton)
		b.await(pageSaved)
	}
}
