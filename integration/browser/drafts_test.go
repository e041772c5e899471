//go:build browser

package browser

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	cdpnetwork "github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// keepOffline visits a page, and waits until the browser has its copy and the offline editor.
func (b *browser) keepOffline(n *harness.Node, page, text string) {
	b.t.Helper()
	b.visit(n, "/"+page, text)
	b.awaitWorker(fmt.Sprintf(`state.refreshed && state.pages.some((p) => p.name === %q)`, page))
}

func wantPageText(n *harness.Node, page, want string) {
	n.T.Helper()
	if got := n.RawText(page); got != want {
		n.T.Errorf("%s is %q, want %q", page, got, want)
	}
}

// TestBrowserOfflineDraft: the online and the offline editor share their drafts, also of a page that is new.
func TestBrowserOfflineDraft(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "e1").Start().AwaitReady()
		n.MustPut("Page", "one\n\ntwo\n")
		b.keepOffline(n, "Page", "two")
		b.keepEditor()
		b.editor(n, "New")
		b.typeText("begun")
		b.editor(n, "Page")
		b.write("one", "ONE")
		n.Kill()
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
		n.Start()
		b.awaitText("Your edits are saved")
		wantPageText(n, "Page", "ONE\n\ntwo from A\n")
		b.draft(n, "Page", "ONE\n\ntwo A alone from A\n")
		b.click(saveButton)
		b.await(pageSaved)
		wantPageText(n, "Page", "ONE\n\ntwo A alone from A\n")
	})
}

// TestBrowserOfflineEditNeedsLogin: an edit is not called saved while it waits for its user.
func TestBrowserOfflineEditNeedsLogin(t *testing.T) {
	t.Parallel()
	for _, readers := range []string{"everyone", "users"} {
		t.Run(readers, func(t *testing.T) {
			t.Parallel()
			inBothEditors(t, func(t *testing.T, b *browser) {
				n := harness.NewNode(t, "e1").Start().AwaitReady()
				n.MustPut("Page", "one\n")
				b.signUp(n, "ann")
				n.Restrict("/", readers, "users")
				b.keepOffline(n, "Page", "one")
				b.keepEditor()
				n.Kill()
				b.editOffline(n, "Page", "one", "two")
				b.do(chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
					_, err := cdp.Call(ctx, target, cdpnetwork.ClearBrowserCookies, cdp.Empty{})
					return err
				}))
				n.Start()
				b.awaitText("Log in to send 1 edit")
				if banner := evaluate[string](b, `document.querySelector(".bar").innerText`); strings.Contains(banner, "saved") {
					t.Errorf("the banner says %q", banner)
				}
				b.click(".bar a")
				b.awaitText("Password")
				b.submit("Your edits are saved", "name", "ann", "password", harness.Password)
				b.visit(n, "/Page", "two")
			})
		})
	}
}

// TestBrowserDraftSurvivesLoginElsewhere: "Continue on" leads to the other node's URL, which asks for a login of its own.
func TestBrowserDraftSurvivesLoginElsewhere(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		provider, port := harness.FreePort(t), harness.FreePort(t)
		public := "http://localhost:" + port
		elm := harness.NewNode(t, "elm").Start().AwaitReady()
		oak := harness.NewNode(t, "oak", "--listen", "127.0.0.1:"+port, "--url", public, "--join", elm.Address,
			"--oidc-issuer", "http://127.0.0.1:"+provider, "--oidc-client-id", "wiki", "--oidc-secret-file", harness.SecretFile(t, "client secret")).Start().AwaitReady()
		module := harness.Cached(t, "oidc/node_modules/oidc-provider/lib/index.js")
		harness.StartProgram(t, exec.Command("node", "testdata/oidc-provider.mjs", module, provider, public+"/-/login/oidc/callback"))
		elm.MustPut("Ops/Größe", "one\n")
		elm.AwaitBody("/Home?edit", `href="`+public+`/Home?edit"`)
		elm.AwaitBody("/-/offline", `href="`+public+`/"`)
		password, sso := b, newBrowserWith(t, b.choice)
		password.signUp(elm, "ann")
		sso.signUp(elm, "bob")
		elm.Restrict("/", "users", "users")
		harness.AwaitEqual(t, elm, oak)
		for _, b := range []*browser{password, sso} {
			b.editor(elm, "Ops/Größe")
			b.write("one", "50% more")
		}
		elm.Kill()
		for _, b := range []*browser{password, sso} {
			b.click(saveButton)
			b.click("[data-elsewhere] a")
			b.awaitText("single sign-on")
		}
		password.script(fmt.Sprintf(`const form = document.querySelector("form.narrow");
		form.elements.name.value = "ann"; form.elements.password.value = %q; form.submit()`, harness.Password))
		oak.Address = "localhost:" + port         // single sign-on begins only at the public URL
		oak.AwaitStatus(200, "/-/login/oidc", "") // the provider is up
		sso.click("main a.go")
		sso.await(`document.readyState === "complete" && document.querySelector("#login")`)
		sso.click("#login")
		for _, b := range []*browser{password, sso} {
			b.awaitWritten("50% more\n")
			b.await(`location.origin === "` + public + `"`)
		}
	})
}

// TestBrowserCommentDraft: a comment that is not sent says why, and outlasts the page.
func TestBrowserCommentDraft(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "e1").Start().AwaitReady(), newBrowser(t)
	const send = `document.querySelector("[data-begin] button").click()`
	n.MustPut("Page", "The valve is blue.\n")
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
	if out, err := harness.Run("page", "mv", "Page", "Valve", "--node", "http://"+n.Address); err != nil {
		t.Fatal(out)
	}
	b.script(send)
	b.awaitText("Not saved: this page has been renamed")
	b.visit(n, "/Page", "Comments")
	b.awaitWritten("Which one?")
	n.Kill()
	b.script(send)
	b.awaitText("Not saved: no answer from this node")
	n.Start().AwaitReady()
	b.script(`document.querySelector("textarea").value = "x".repeat(10001);` + send)
	b.await(`/10,?000/.test(document.querySelector("[data-problem]")?.innerText)`)
	b.script(`document.querySelector("textarea").value = "Which one?";` + send)
	b.await(`document.querySelector(".thread")?.innerText.includes("Which one?") && document.querySelector(".thread q").innerText === "valve"`)
	b.await(`(drafts.of(drafts.commentsOf("Valve")).then((all) => { window.left = all.length; }), window.left === 0)`)
}

// TestBrowserTemplateAfterTyping: the template that was asked for is shown, and the draft stays in reach.
func TestBrowserTemplateAfterTyping(t *testing.T) {
	t.Parallel()
	inBothEditors(t, func(t *testing.T, b *browser) {
		n := harness.NewNode(t, "e1").Start().AwaitReady()
		n.MustPut("Templates/Day", "Agenda\n")
		b.editor(n, "Monday")
		b.typeText("typed")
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
	})
}
