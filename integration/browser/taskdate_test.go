//go:build browser

package browser

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

func TestBrowserMarksOverdueTasks(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	const tasks = "- [ ] late 📅 2001-01-15\n- [x] done 📅 2001-01-15\n- [ ] early 📅 2999-01-15\n"
	n.MustPut("Plan", tasks)
	n.MustPut("Old", "---\narchived: true\n---\n"+tasks)
	const dates = `Array.from(document.querySelectorAll(".text time"), (time) => time.textContent + ":" + time.dataset.due).join("|")`
	b := newBrowser(t)
	b.do(chromedp.Navigate("http://" + n.Address + "/Plan"))
	b.await(dates + ` === "Jan 15, 2001:Overdue|Jan 15, 2001:|Jan 15, 2999:"`)
	b.click(".text input")
	b.await(dates + ` === "Jan 15, 2001:|Jan 15, 2001:|Jan 15, 2999:"`)
	n.AwaitResponse("/Plan.md", "[x] late")
	b.do(chromedp.Navigate("http://" + n.Address + "/Old"))
	b.await(dates + ` === "Jan 15, 2001:|Jan 15, 2001:|Jan 15, 2999:"`)
}
