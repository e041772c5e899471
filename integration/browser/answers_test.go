//go:build browser

package browser

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

const replyBox = ".thread .say textarea"

// awaitSaid waits until the comments that are shown have some texts, joined by "|".
func (b *browser) awaitSaid(texts string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`Array.from(document.querySelectorAll(".said > p"), (p) => p.textContent).join("|") === %q`, texts))
}

func (b *browser) typeInto(selector, text string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`((field) => field && (field.focus(), document.activeElement === field))(document.querySelector(%q))`, selector))
	b.keys(text)
}

// TestBrowserAnswersAndResolves: Resolve and Open again post what the box has, below a page and beside the editor.
func TestBrowserAnswersAndResolves(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newDefaultBrowser(t)
	n.MustPut("Page", "The valve is blue.\n")
	n.Send("", "POST", "comments/Page", `{"text": "Which one?"}`)
	b.openComments(n, "Page")
	b.typeInto(replyBox, "The left one.")
	b.resolveThread()
	b.awaitSaid("Which one?|The left one.")
	b.click(".thread > summary")
	b.typeInto(replyBox, "Or not?")
	b.click(".thread [name=resolve]")
	b.awaitSaid("Which one?|The left one.|Or not?")
	b.await(`!document.querySelector(".thread .badge") && document.querySelector("` + replyBox + `").value === ""`)

	b.do(chromedp.EmulateViewport(1280, 900))
	b.editor(n, "Page")
	b.typeInto(replyBox, "It")
	n.Send("", "POST", "comments/Page", `{"text": "And the red?"}`) // the threads are replaced while she types
	b.awaitSaid("Which one?|The left one.|Or not?|And the red?")
	b.keys(" is.")
	b.resolveThread()
	b.awaitSaid("Which one?|The left one.|Or not?|It is.|And the red?")
	b.await(`(drafts.of().then((all) => { window.left = all.length; }), window.left === 0)`)
}

// TestBrowserCommentsAtFrozenNode: what is typed while a comment is on its way stays in the box.
func TestBrowserCommentsAtFrozenNode(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	n.MustPut("Page", "The valve is blue.\n")
	b.signUp(n, "ann")
	b.openComments(n, "Page")
	b.typeInto("[data-begin] textarea", "Which one?")
	thaw := freeze(n)
	b.sendForm()
	b.awaitText("Saving …")
	b.keys("And wh")
	thaw()
	b.awaitText("What you have typed since is not sent yet")
	b.keys("y?")
	b.inspectShown("comment-rest")
	b.sendForm()
	b.awaitSaid("Which one?|And why?")

	b.script(`document.querySelector(".change summary").click()`)
	b.await(`document.activeElement.matches(".change[open] .redo textarea")`)
	b.script(`document.activeElement.select()`)
	b.keys("Which")
	thaw = freeze(n)
	b.sendForm()
	b.awaitText("Saving …")
	b.keys(" valve?")
	thaw()
	b.awaitText("What you have typed since is not sent yet")
	b.sendForm()
	b.awaitSaid("Which valve?|And why?")
}

// TestBrowserLostAnswerOfComment: the page says that the comment waits, and sending it again does not double it.
func TestBrowserLostAnswerOfComment(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	n.MustPut("Page", "The valve is blue.\n")
	var fault atomic.Int32
	through := &harness.Node{Address: proxyTo(t, n, &fault)}
	b.openComments(through, "Page")
	b.typeInto("[data-begin] textarea", "Which one?")
	fault.Store(loseAnswer)
	b.sendForm()
	b.awaitText("Not saved: no answer from this node")
	fault.Store(passSaves)
	b.visit(through, "/Page", "Your comment on Page waits in this browser")
	b.await(`document.querySelector("[data-begin] textarea")?.value === "Which one?"`)
	b.click(`.bar a[href*="#ui:"]`)
	b.click("[data-begin] button")
	b.await(`document.querySelector("[data-begin] textarea").value === "" && !document.body.innerText.includes("waits in this browser")`)
	b.awaitSaid("Which one?")
}

// TestBrowserOpensReplyInResolvedThread: the inbox leads to the reply, which stays in view when other comments arrive.
func TestBrowserOpensReplyInResolvedThread(t *testing.T) {
	t.Parallel()
	n, ann, cara := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t), newBrowser(t)
	n.MustPut("Page", strings.Repeat("The valve is blue.\n\n", 100))
	ann.signUp(n, "ann")
	cara.signUp(n, "cara")
	ann.openComments(n, "Page")
	ann.say("[data-begin]", "Which one?")
	ann.do(chromedp.Navigate("about:blank"))
	cara.openComments(n, "Page")
	cara.typeInto(replyBox, "The left one.")
	cara.click(".thread [name=resolve]")
	cara.awaitText("Resolved")

	ann.visit(n, "/-/inbox", "cara replied")
	ann.script(`[...document.querySelectorAll("main a, main button")].find((a) => a.textContent.includes("cara replied")).click()`)
	const isInView = `((reply) => reply?.checkVisibility() && reply.getBoundingClientRect().top >= 0 && reply.getBoundingClientRect().bottom <= innerHeight)(
		[...document.querySelectorAll(".said > p")].find((p) => p.textContent === "The left one."))`
	ann.await(isInView)
	cara.say("[data-begin]", "Something else")
	ann.awaitText("Something else")
	ann.await(isInView)
}
