//go:build browser

package browser

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/erwik/erwik/integration/internal/harness"
)

// letReadersComment switches the setting on, as an admin.
func (b *browser) letReadersComment(n *harness.Node) {
	b.t.Helper()
	b.visit(n, "/-/settings", "Settings of the wiki")
	b.click("[name=readers_comment]")
	b.submit("Saved.")
}

// openComments opens a page, and waits for the form of a new comment.
func (b *browser) openComments(n *harness.Node, page string) {
	b.t.Helper()
	b.do(chromedp.Navigate("http://" + n.Address + "/" + page))
	b.await(`document.querySelector("[data-begin]")`)
}

// selectPassage begins a comment on some words, which must have no markup in them.
func (b *browser) selectPassage(words string) {
	b.t.Helper()
	b.script(fmt.Sprintf(`const words = %q, walker = document.createTreeWalker(document.querySelector(".text"), NodeFilter.SHOW_TEXT);
		while (walker.nextNode() && !walker.currentNode.data.includes(words));
		const text = walker.currentNode, at = text.data.indexOf(words);
		getSelection().setBaseAndExtent(text, at, text, at + words.length)`, words))
	b.click(".offer")
	b.await(`document.activeElement.matches("[data-begin] textarea")`)
}

// typeMention types text that ends in the beginning of a mention, and takes the first offer once it has a label.
func (b *browser) typeMention(text, label string) {
	b.t.Helper()
	b.do(chromedp.KeyEvent(text))
	b.await(fmt.Sprintf(`[...document.querySelectorAll("[role=option][aria-selected=true]")].some((o) => o.checkVisibility() && o.innerText.includes(%q))`, label))
	b.do(chromedp.KeyEvent(kb.Enter))
}

// sendForm presses the first button of the form that has the focus.
func (b *browser) sendForm() {
	b.t.Helper()
	b.script(`document.activeElement.form.querySelector("button").click()`)
}

// awaitReport waits until the writer is told something about notifications.
func (b *browser) awaitReport(text string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`document.querySelector("[data-notified]")?.innerText.includes(%q)`, text))
}

// editComment replaces the text of the reader's first comment.
func (b *browser) editComment(text string) {
	b.t.Helper()
	// A pointer could miss: after a new comment, the thread is replaced and moves into the margin.
	b.script(`document.querySelector(".change summary").click()`)
	b.await(`document.activeElement.matches(".change[open] .redo textarea")`)
	b.script(`document.activeElement.select()`)
	b.do(chromedp.KeyEvent(text))
	b.sendForm()
	b.await(`document.querySelector("[data-edited]") && !document.querySelector(".change[open]")`)
}

// resolveThread resolves the first thread.
func (b *browser) resolveThread() {
	b.t.Helper()
	b.script(`document.querySelector(".thread [name=resolve]").click()`)
	b.await(`document.querySelector(".thread:not([open]) summary .badge")`)
}

const threadBesidePassage = `(() => {
	const passage = [...CSS.highlights.get("commented")][0]?.getBoundingClientRect(), thread = document.querySelector(".thread").getBoundingClientRect();
	return passage && Math.abs(passage.top - thread.top) < 20 && thread.left >= document.querySelector(".text").getBoundingClientRect().right;
})()`

// TestBrowserReview: Ann asks for a review in a page. Bob, who may only read, comments on it, and she resolves that.
func TestBrowserReview(t *testing.T) {
	t.Parallel()
	n, ann, bob := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t), newDefaultBrowser(t)
	for b, user := range map[*browser][2]string{ann: {"ann", "admin"}, bob: {"bob", "editor"}} {
		b.do(chromedp.Navigate(n.Administer("user", "invite", user[0], "--role", user[1])), chromedp.EmulateViewport(1280, 900))
		b.submit("My work", "password", harness.Password, "again", harness.Password)
	}
	n.Restrict("Offer", "users", "ann")
	ann.letReadersComment(n)

	ann.editor(n, "Offer")
	ann.do(chromedp.Focus(chromedp.CSS("textarea")))
	ann.typeMention("# Offer\n\nWe deliver in May.\n\nThe price is 500 EUR.\n\n@typo and @b", "bob")
	ann.do(chromedp.KeyEvent("please check."))
	ann.click(`button.go[value=save]`)
	ann.awaitReport("Notified: bob.")
	ann.awaitReport("Nobody was notified by @typo.")

	bob.visit(n, "/-/inbox", "ann mentioned you on Offer")
	bob.openComments(n, "Offer")
	bob.selectPassage("500 EUR")
	bob.typeMention("Too much, @a", "ann")
	bob.sendForm()
	bob.awaitReport("Notified: ann.")
	bob.editComment("@ann See [[Home]] and https://example.org/prices.")
	bob.await(threadBesidePassage + ` && document.querySelectorAll(".said p a").length === 2 && document.querySelector(".said .mention")`)
	for _, language := range []string{"de", "zh-Hans", "en"} {
		bob.script(`document.cookie = "erwik_language=` + language + `; path=/"`)
		if language != "en" {
			bob.openComments(n, "Offer")
			bob.inspectShown("review-" + language)
		}
	}

	ann.visit(n, "/-/inbox", "bob mentioned you on Offer")
	ann.openComments(n, "Offer")
	ann.resolveThread()
	ann.await(`!document.querySelector(".beside, .margin")`)

	bob.do(chromedp.Navigate("http://"+n.Address+"/Notes?edit"), chromedp.WaitVisible(chromedp.CSS(".cm-content")), chromedp.Focus(chromedp.CSS(".cm-content")))
	bob.typeMention("Thanks, @a", "ann")
	bob.click(`button.go[value=save]`)
	bob.awaitReport("Notified: ann.")
}

func TestBrowserCommentsOnAConflict(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	base := n.MustPut("Offer", "We deliver in May.\n\n500 EUR\n").Commit
	n.MustPut("Offer", "We deliver in May.\n\n400 EUR\n", base)
	edit := fmt.Sprintf(`{"text": "We deliver in May.\n\n600 EUR\n", "base": [%q], "keep_both": true}`, base)
	if _, _, err := n.Do("PUT", "/-/api/v1/pages/Offer", map[string]string{"Content-Type": "application/json"}, strings.NewReader(edit)); err != nil {
		t.Fatal(err)
	}
	b.openComments(n, "Offer")
	b.selectPassage("in May")
	b.do(chromedp.KeyEvent("June?"))
	b.sendForm()
	b.await(`document.querySelector(".sides") && document.querySelector(".thread") && [...CSS.highlights.get("commented")].join() === "in May,in May"`)
}
