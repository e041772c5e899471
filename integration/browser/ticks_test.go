//go:build browser

package browser

import (
	"fmt"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

func taskBox(position int) string {
	return fmt.Sprintf("[data-tasks] li:nth-child(%d) input", position)
}

// awaitTicks waits until the tasks are shown in some states, such as "true,false".
func (b *browser) awaitTicks(states string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`Array.from(document.querySelectorAll("[data-tasks] input:enabled"), (box) => box.checked).join() === %q`, states))
}

// TestBrowserTicksAndUnticks: the last click counts, also if somebody has edited the page and the node is slow.
func TestBrowserTicksAndUnticks(t *testing.T) {
	t.Parallel()
	for name, intro := range map[string]string{"alone": "", "after an edit": "An introduction.\n\n"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
			n.MustPut("Todo", "- [ ] milk\n- [ ] bread\n")
			b.visit(n, "/Todo", "bread")
			b.awaitTicks("false,false")
			b.script(`document.querySelector("` + taskBox(1) + `").focus()`) // so the shown text stays
			n.MustPut("Todo", intro+"- [ ] milk\n- [ ] bread\n", "current")
			thaw := freeze(n)
			b.click(taskBox(1))
			b.click(taskBox(1))
			b.click(taskBox(2))
			b.awaitText("Not saved yet: no answer from this node")
			thaw()
			n.AwaitBody("/Todo.md", "- [x] bread")
			wantPageText(n, "Todo", intro+"- [ ] milk\n- [x] bread\n")
			b.await(`!document.body.innerText.includes("Not saved")`)
			b.awaitTicks("false,true")
		})
	}
}

func TestBrowserShowsTicksOfOthers(t *testing.T) {
	t.Parallel()
	n, ann, bob := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t), newBrowser(t)
	n.MustPut("Todo", "- [ ] milk\n- [ ] bread\n")
	for _, b := range []*browser{ann, bob} {
		b.visit(n, "/Todo", "bread")
		b.awaitTicks("false,false")
	}
	ann.click(taskBox(1))
	bob.click(taskBox(2))
	ann.awaitTicks("true,true")
	bob.awaitTicks("true,true")
	bob.click(taskBox(1))
	ann.awaitTicks("false,true")
	wantPageText(n, "Todo", "- [ ] milk\n- [x] bread\n")
	for _, b := range []*browser{ann, bob} {
		b.await(`document.querySelector("[data-news]").hidden && document.activeElement.matches("[data-tasks] input")`)
	}
}
