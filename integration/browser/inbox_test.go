//go:build browser

package browser

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// watchedByAnn returns a wiki, the browser of ann, who watches all of it, and a function by which bob saves a page.
func watchedByAnn(t *testing.T) (n *harness.Node, ann *browser, bobSaves func(name, text string)) {
	n, ann = harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	header := map[string]string{"Authorization": "Bearer " + n.AddUser("bob", "editor"), "Content-Type": "application/json"}
	ann.do(chromedp.Navigate(n.Administer("user", "invite", "ann", "--role", "editor", "--display-name", "Ann Lee")), chromedp.EmulateViewport(1280, 900))
	ann.submit("My work", "password", harness.Password, "again", harness.Password)
	ann.visit(n, "/-/inbox?watch=/", "Nothing yet")
	ann.click(`form:has([name=watch]) button`)
	ann.await(`document.querySelector("[name=unwatch]")`)
	return n, ann, func(name, text string) {
		body, err := json.Marshal(map[string]any{"text": text, "base": []string{"current"}})
		harness.NoError(t, err)
		status, answer, err := n.Do("PUT", "/-/api/v1/pages/"+name, header, strings.NewReader(string(body)))
		if err != nil || status/100 != 2 {
			t.Fatalf("save %s: got %d %s, %v; want it saved", name, status, answer, err)
		}
	}
}

// TestBrowserMentionLeadsToItsPassage: opening a mention shows its place in a long page, and leaves the change unread.
func TestBrowserMentionLeadsToItsPassage(t *testing.T) {
	t.Parallel()
	n, ann, bobSaves := watchedByAnn(t)
	filler := strings.Repeat("A paragraph about the harbour.\n\n", 150)
	bobSaves("Plan", filler)
	bobSaves("Plan", filler+"- [ ] Then @ann paints the hull 📅 2027-01-15\n\n"+filler)
	n.AwaitBody("/Plan.md", "paints")
	ann.awaitInbox(n, "mentioned you")
	ann.click(`button[value*=":~:"]`)
	ann.await(`(({ top, bottom }) => top >= 0 && bottom <= innerHeight)(document.querySelector(".text .mention")?.getBoundingClientRect() ?? {})`)

	ann.visit(n, "/-/work", "bob changed Plan")
	ann.await(`!document.querySelector("main").innerText.includes("mentioned you")`)
	ann.await(`document.querySelector(".tasks label").innerText.trim() === "Then @Ann Lee paints the hull"`)
	ann.inspectShown("work-with-a-task")
}

// awaitInbox reloads the inbox until it has a text.
func (b *browser) awaitInbox(n *harness.Node, text string) {
	b.t.Helper()
	b.visit(n, "/-/inbox", "You watch")
	b.await(`document.body.innerText.includes("` + text + `") || (location.reload(), false)`)
}

// TestBrowserMarkingAllReadsWhatIsShown: of a change that arrives while the inbox is open, only that stays unread.
func TestBrowserMarkingAllReadsWhatIsShown(t *testing.T) {
	t.Parallel()
	n, ann, bobSaves := watchedByAnn(t)
	bobSaves("Plan", "The old line.\n")
	ann.awaitInbox(n, "bob changed Plan")
	bobSaves("Plan", "The old line.\n\nThe new line.\n")
	ann.script(`document.body.dataset.stale = ""`)
	ann.click(`main form.acts button.go`)
	ann.await(`!("stale" in document.body.dataset) && document.querySelectorAll("main .badge.new").length === 1`)
	ann.click(`main button.link`)
	ann.await(`[...document.querySelectorAll("main ins")].map((added) => added.textContent.trim()).join() === "The new line."`)
}
