//go:build browser

package browser

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// cursorInList holds once the editor has read a tap into a list, which is later than the browser moves its selection.
const cursorInList = `document.querySelector(".v-editor [aria-label=List]").ariaPressed === "true"`

// newPhone returns a browser with a narrow touch screen, which has never chosen an editor.
func newPhone(t *testing.T, width int64) *browser {
	b := newDefaultBrowser(t)
	b.do(chromedp.EmulateViewport(width, 740, chromedp.EmulateTouch))
	return b
}

// tap touches the middle of an element, without scrolling to it.
func (b *browser) tap(selector string) {
	b.t.Helper()
	b.await(fmt.Sprintf(standsStill, selector))
	const middle = `((box) => [box.x + box.width / 2, box.y + box.height / 2])(document.querySelector(%q).getBoundingClientRect())`
	at := evaluate[[]float64](b, fmt.Sprintf(middle, selector))
	b.do(chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
		down := input.DispatchTouchEventParams{Type: "touchStart", TouchPoints: []*input.TouchPoint{{X: at[0], Y: at[1]}}}
		if _, err := cdp.Call(ctx, target, input.DispatchTouchEvent, down); err != nil {
			return err
		}
		up := input.DispatchTouchEventParams{Type: "touchEnd", TouchPoints: []*input.TouchPoint{}}
		_, err := cdp.Call(ctx, target, input.DispatchTouchEvent, up)
		return err
	}))
}

// composeWord enters a word as Android's keyboards do, letter by letter, and leaves it unfinished.
func (b *browser) composeWord(word string) {
	b.t.Helper()
	for end := range len(word) {
		b.compose(word[:end+1])
	}
}

// seeOnly tells the page that a keyboard leaves a part of the window. Chromium cannot emulate one.
func (b *browser) seeOnly(top, height int) {
	b.t.Helper()
	b.script(fmt.Sprintf(`for (const [name, value] of Object.entries({ offsetTop: %d, height: %d })) {
			Object.defineProperty(visualViewport, name, { value, configurable: true });
		}
		visualViewport.dispatchEvent(new Event("resize"))`, top, height))
}

// TestBrowserEditorOnPhone: a touch device gets the visual editor until the writer chooses Markdown, whose tools all fit the screen.
func TestBrowserEditorOnPhone(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "e1").Start().AwaitReady(), newPhone(t, 360)
	b.visit(n, "/Page?edit", "Visual")
	b.await(showsVisual + ` && !document.querySelector("[popovertarget='ui:menu']")`)
	b.await(`document.querySelector(".v-editor [aria-label^='Insert a picture']").getBoundingClientRect().right <= innerWidth`)
	b.tap("[data-use=markdown]")
	b.await(showsMarkdown)
	b.visit(n, "/Other?edit", "Visual")
	b.await(showsMarkdown)
	b.await(`((box) => box.right <= innerWidth && box.height < 30)(document.querySelector("[data-tools] .end").getBoundingClientRect())`)
	b.inspectShown("editor-touch")
	b.use("visual")
}

// TestBrowserWritesOnPhone: the buttons work in the middle of a composed word, and leave the keyboard open.
func TestBrowserWritesOnPhone(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "e1").Start().AwaitReady(), newPhone(t, 390)
	n.MustPut("List", "- fruit\n")
	b.visit(n, "/List?edit", "fruit")
	b.await(showsVisual)
	b.tap(".v-item")
	b.await(cursorInList)
	b.keys("\r")
	b.composeWord("pear")
	b.tap("[aria-label=Indent]")
	b.awaitWritten("- fruit\n  - pear\n")
	b.keys("\r")
	b.composeWord("bred")
	b.insertText("bread") // the keyboard corrects it
	b.tap("[aria-label=Outdent]")
	b.awaitWritten("- fruit\n  - pear\n- bread\n")
	b.keys(" ")
	b.composeWord("roll")
	b.tap(saveButton)
	b.await(pageSaved)
	wantPageText(n, "List", "- fruit\n  - pear\n- bread roll\n")
}

func TestBrowserToolbarRestsOnKeyboard(t *testing.T) {
	t.Parallel()
	const (
		box     = `document.querySelector(%q).getBoundingClientRect()`
		toolbar = ".v-editor .tools"
	)
	n, b := harness.NewNode(t, "e1").Start().AwaitReady(), newPhone(t, 390)
	n.MustPut("Long", strings.Repeat("A line.\n\n", 8)+"- last\n\n"+strings.Repeat("More.\n\n", 30))
	b.visit(n, "/Long?edit", "last")
	b.await(showsVisual)
	b.tap(".v-item")
	b.await(cursorInList)
	for _, seen := range []struct{ top, height int }{{0, 400}, {200, 360}} { // iOS also pushes the page up
		b.seeOnly(seen.top, seen.height)
		b.await(fmt.Sprintf(`Math.round(`+box+`.bottom) === %d && `+box+`.top >= %d`, toolbar, seen.top+seen.height, saveButton, seen.top))
		b.await(fmt.Sprintf(box+`.bottom <= `+box+`.top`, ".v-item", toolbar))
	}
	b.tap(".v-style")
	b.await(fmt.Sprintf(`((menu) => menu.height > 100 && menu.top >= 200 && menu.bottom <= 560)(`+box+`)`, ".v-menu"))
	b.tap(".v-menu li:nth-child(2)")
	b.await(`document.querySelector("textarea").value.includes("## last")`)
	b.seeOnly(0, 740)
	b.await(fmt.Sprintf(box+`.top < 200`, toolbar))
	b.inspectWithAxe("visual-touch")
}

func TestBrowserMenuButtonCountsUnread(t *testing.T) {
	t.Parallel()
	const count = `document.querySelector(".top [popovertarget='ui:menu'] .badge")`
	n, b := harness.NewNode(t, "e1").Start().AwaitReady(), newDefaultBrowser(t)
	n.MustPut("Plan", "Words")
	bob := map[string]string{"Authorization": "Bearer " + n.AddUser("bob", "admin"), "Content-Type": "application/json"}
	b.signUp(n, "ann")
	b.do(chromedp.EmulateViewport(390, 740, chromedp.EmulateTouch))
	b.visit(n, "/Plan", "Words")
	b.await(`document.querySelector("[data-watch] button") && !` + count + `.checkVisibility()`)
	_, _, err := n.Do("POST", "/-/api/v1/comments/Plan", bob, strings.NewReader(`{"text": "Look, @ann"}`))
	harness.NoError(t, err)
	b.visit(n, "/Plan", "Words")
	b.await(count + `.checkVisibility() && ` + count + `.textContent === "1"`)
	b.inspectWithAxe("unread")
}
