package integration

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	cdpnetwork "github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"
)

// keepOffline visits a page, and waits until the browser has its copy and the offline editor.
func (b *browser) keepOffline(n *node, page, text string) {
	b.t.Helper()
	b.visit(n, "/"+page, text)
	b.awaitWorker(fmt.Sprintf(`state.refreshed && state.pages.some((p) => p.name === %q)`, page))
}

func (b *browser) awaitWritten(want string) {
	b.t.Helper()
	b.await(fmt.Sprintf(`document.querySelector("textarea")?.value === %q`, want))
}

func (n *node) wantText(page, want string) {
	n.t.Helper()
	if got := n.rawText(page); got != want {
		n.t.Errorf("%s is %q, want %q", page, got, want)
	}
}

// TestBrowserOfflineDraft: both editors share their drafts, also of a page that is new.
func TestBrowserOfflineDraft(t *testing.T) {
	t.Parallel()
	n, b := newNode(t, "e1").start().awaitReady(), newBrowser(t)
	n.mustPut("Page", "one\n\ntwo\n")
	b.keepOffline(n, "Page", "two")
	b.editor(n, "New")
	b.do(chromedp.SendKeys("textarea", "begun"))
	b.editor(n, "Page")
	b.write("one", "ONE")
	n.kill()
	b.click(saveButton)
	b.awaitText("Your text is safe in this browser")

	b.draft(n, "New", "begun")
	b.draft(n, "Page", "ONE\n\ntwo\n")
	b.write("two", "two from A")
	b.draft(n, "Page", "ONE\n\ntwo from A\n")
	b.script(`document.querySelector("main button.go").click()`)
	b.awaitText("1 edit waits in this browser")

	// A draft that continues this edit builds on it once the node has it, and does not double its words.
	b.draft(n, "Page", "ONE\n\ntwo from A\n")
	b.write("two", "two A alone")
	b.visit(n, "/Page", "1 edit waits in this browser")
	n.start()
	b.awaitText("Your edits are saved")
	n.wantText("Page", "ONE\n\ntwo from A\n")
	b.draft(n, "Page", "ONE\n\ntwo A alone from A\n")
	b.click(saveButton)
	b.await(pageSaved)
	n.wantText("Page", "ONE\n\ntwo A alone from A\n")
}

// TestBrowserOfflineEditNeedsLogin: an edit is not called saved while it waits for its user.
func TestBrowserOfflineEditNeedsLogin(t *testing.T) {
	t.Parallel()
	for _, readers := range []string{"everyone", "users"} {
		t.Run(readers, func(t *testing.T) {
			t.Parallel()
			n, b := newNode(t, "e1").start().awaitReady(), newBrowser(t)
			n.mustPut("Page", "one\n")
			b.signUp(n, "ann")
			n.restrict("/", readers, "users")
			b.keepOffline(n, "Page", "one")
			n.kill()
			b.editOffline(n, "Page", "one", "two")
			b.do(chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
				_, err := cdp.Call(ctx, target, cdpnetwork.ClearBrowserCookies, cdp.Empty{})
				return err
			}))
			n.start()
			b.awaitText("Log in to send 1 edit")
			if banner := evaluate[string](b, `document.querySelector(".bar").innerText`); strings.Contains(banner, "saved") {
				t.Errorf("the banner says %q", banner)
			}
			b.click(".bar a")
			b.awaitText("Password")
			b.submit("Your edits are saved", "name", "ann", "password", testPassword)
			b.visit(n, "/Page", "two")
		})
	}
}

// TestBrowserDraftSurvivesLoginElsewhere: "Continue on" leads to the other node's URL, which asks for a login of its own.
func TestBrowserDraftSurvivesLoginElsewhere(t *testing.T) {
	t.Parallel()
	provider, port := freePort(t), freePort(t)
	public := "http://localhost:" + port
	elm := newNode(t, "elm").start().awaitReady()
	oak := newNode(t, "oak", "--listen", "127.0.0.1:"+port, "--url", public, "--join", elm.address,
		"--oidc-issuer", "http://127.0.0.1:"+provider, "--oidc-client-id", "wiki", "--oidc-secret-file", secretFile(t, "client secret")).start().awaitReady()
	module := filepath.Join(wikiPackage(t), "../../../oidc/node_modules/oidc-provider/lib/index.js")
	startProgram(t, exec.Command("node", "testdata/oidc-provider.mjs", module, provider, public+"/-/login/oidc/callback"))
	elm.mustPut("Ops/Größe", "one\n")
	elm.awaitPage("/Home?edit", `href="`+public+`/Home?edit"`)
	elm.awaitPage("/-/offline", `href="`+public+`/"`)
	password, sso := newBrowser(t), newBrowser(t)
	password.signUp(elm, "ann")
	sso.signUp(elm, "bob")
	elm.restrict("/", "users", "users")
	awaitEqual(t, elm, oak)
	for _, b := range []*browser{password, sso} {
		b.editor(elm, "Ops/Größe")
		b.write("one", "50% more")
	}
	elm.kill()
	for _, b := range []*browser{password, sso} {
		b.click(saveButton)
		b.click("[data-elsewhere] a")
		b.awaitText("single sign-on")
	}
	password.script(fmt.Sprintf(`const form = document.querySelector("form.narrow");
		form.elements.name.value = "ann"; form.elements.password.value = %q; form.submit()`, testPassword))
	oak.address = "localhost:" + port         // single sign-on begins only at the public URL
	oak.awaitStatus(200, "/-/login/oidc", "") // the provider is up
	sso.click("main a.go")
	sso.await(`document.readyState === "complete" && document.querySelector("#login")`)
	sso.click("#login")
	for _, b := range []*browser{password, sso} {
		b.awaitWritten("50% more\n")
		b.await(`location.origin === "` + public + `"`)
	}
}

// TestBrowserCommentDraft: a comment that is not sent says why, and outlasts the page.
func TestBrowserCommentDraft(t *testing.T) {
	t.Parallel()
	n, b := newNode(t, "e1").start().awaitReady(), newBrowser(t)
	const send = `document.querySelector("[data-begin] button").click()`
	n.mustPut("Page", "The valve is blue.\n")
	b.visit(n, "/Page", "Comments")
	b.await(`document.querySelector("[data-begin]")`)
	b.script(`const words = document.querySelector(".text p").firstChild; getSelection().setBaseAndExtent(words, 4, words, 9)`)
	b.click(".offer")
	b.do(chromedp.KeyEvent("Which one?"))
	if got := b.editor(n, "Page"); got != "The valve is blue.\n" {
		t.Errorf("the editor holds %q", got)
	}
	b.visit(n, "/Page", "Comments")
	b.awaitWritten("Which one?")
	b.await(`document.querySelector("[data-begin] q").innerText === "valve"`)
	if out, err := run("page", "mv", "Page", "Valve", "--node", "http://"+n.address); err != nil {
		t.Fatal(out)
	}
	b.script(send)
	b.awaitText("Not saved: this page has been renamed")
	b.visit(n, "/Page", "Comments")
	b.awaitWritten("Which one?")
	n.kill()
	b.script(send)
	b.awaitText("Not saved: no answer from this node")
	n.start().awaitReady()
	b.script(`document.querySelector("textarea").value = "x".repeat(10001);` + send)
	b.await(`/10,?000/.test(document.querySelector("[data-problem]")?.innerText)`)
	b.script(`document.querySelector("textarea").value = "Which one?";` + send)
	b.await(`document.querySelector(".thread")?.innerText.includes("Which one?") && document.querySelector(".thread q").innerText === "valve"`)
	b.await(`(drafts.of(drafts.commentsOf("Valve")).then((all) => { window.left = all.length; }), window.left === 0)`)
}

// TestBrowserTemplateAfterTyping: the template that was asked for is shown, and the draft stays in reach.
func TestBrowserTemplateAfterTyping(t *testing.T) {
	t.Parallel()
	n, b := newNode(t, "e1").start().awaitReady(), newBrowser(t)
	n.mustPut("Templates/Day", "Agenda\n")
	b.editor(n, "Monday")
	b.do(chromedp.SendKeys("textarea", "typed"))
	b.click(`a[href*="template=Day"]`)
	b.awaitText("is kept, too")
	b.write("Agenda", "Plan")
	b.do(chromedp.Reload())
	b.awaitText("is back")
	b.awaitWritten("Plan\n")
	b.visit(n, "/Monday?edit&template=Day", "is kept, too")
	b.awaitWritten("Agenda\n")
	b.click("[data-restored] button")
	b.awaitWritten("Plan\n")
}
