//go:build browser

package browser

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/erwik/erwik/integration/internal/harness"
)

const runbook = "# Restart the pump\n\nClose the blue valve before you begin. Seals cost $5 and $10, and the flow is $Q = A v$.\n\n" +
	"```mermaid\nflowchart LR\n  A[Close valve] --> B{Dry?} -->|yes| C[Restart<br>pump]\n```\n\n$$\n\\Delta p\n=\n\\frac{\\rho v^2}{2}\n$$\n\n" +
	"| Pump | Limit |\n|---|---|\n| north | 4 bar |\n"

const figuresShown = `document.querySelector(".diagram img")?.naturalWidth > 200 && document.querySelectorAll(".text math").length === 2`

// TestBrowserRunbook needs a binary with the libraries of make web-libs.
func TestBrowserRunbook(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	n.MustPut("Runbook", runbook)
	n.MustPut("Faults", "$\\frac{1$\n\n```mermaid\nflowchart LR\n  A --> [\n```\n")
	b.visit(n, "/Runbook", "cost $5 and $10")
	b.await(figuresShown + ` && document.querySelector("iframe").contentDocument === null`)
	const shown = `[...document.querySelectorAll(".diagram img")].map((i) => i.checkVisibility()).join()` // light, dark
	b.await(shown + ` === "true,false"`)
	b.do(prefer("dark"))
	b.await(shown + ` === "false,true"`)
	b.editor(n, "Runbook")
	b.await(figuresShown)
	b.visit(n, "/Faults", `$\frac{1$`)
	b.await(`document.querySelectorAll(".unshown").length === 2 && document.querySelector("pre").innerText.includes("A --> [")`)

	n.MustPut("Macros", `$\newcommand{\R}{\mathbb R}\newcommand\twice[2][8]{#1#2#2}\DeclareMathOperator{\rank}{rank}\def\z{7}$`)
	n.MustPut("Water", "![[Macros]]\n\n"+`Water is \(\ce{H2O}\), and \[\rank\twice{\z}\twice[1]2\] costs $\$$.`)
	b.visit(n, "/Water", "Water is")
	b.await(`[...document.querySelectorAll(".text math")].map((m) => m.textContent.replace(/[^\w$]/g, "")).slice(2).join() === "rank877122,$"`)
	b.await(`!document.querySelector(".unshown") && document.querySelectorAll(".formula.alone").length === 1`)

	const preamble = "\\usepackage{amsmath}\r\n% \\def\\l{0}\r\n  \\renewcommand{\\l}{% nine\r\n9}\r\n\\newcommand{\\share}{5\\%}"
	for name, text := range map[string]string{"preamble.sty": `\def\l{1}`, "Maths/preamble.sty": preamble} {
		if _, _, err := n.Do("PUT", "/-/files/"+name, nil, strings.NewReader(text)); err != nil {
			t.Fatal(err)
		}
	}
	n.MustPut("Maths/Notes/Sums", `Both $\l+\share$ count, $\vdotswithin{=}$.`)
	b.visit(n, "/Maths/Notes/Sums", "Both")
	b.await(`document.querySelector(".text math")?.textContent === "9+5%" && !document.querySelector(".unshown")`)
	b.await(`document.querySelector(".formula").dataset.tex === "\\l+\\share"`)

	n.MustPut("Paper", runbook+"\n"+strings.Repeat("|something", 20)+"\n"+strings.Repeat("|-", 20)+"\n")
	b.visit(n, "/Paper", "something")
	b.do(chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
		_, err := cdp.Call(ctx, target, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Media: "print", Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: "dark"}},
		})
		return err
	}))
	b.await(shown + ` === "true,false"`)
	b.await(`[...document.querySelectorAll(".text table")].map((t) => t.scrollWidth <= t.clientWidth + 1).join() === "true,true"`)
}

// TestBrowserFirstView counts all bytes from the node, those for the offline copy included.
func TestBrowserFirstView(t *testing.T) {
	t.Parallel()
	n, b, bytes := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t), new(atomic.Int64)
	n.MustPut("Hours", shop[0][1])
	n.AwaitBody("/Hours", "Search 5 pages") // until its menu is complete, the page changes, and the worker would load it again
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: n.Address})
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	proxy.ModifyResponse = func(r *http.Response) error {
		header, err := httputil.DumpResponse(r, false)
		if bytes.Add(int64(len(header)) + r.ContentLength); r.ContentLength < 0 && !strings.HasSuffix(r.Request.URL.Path, "/changes") {
			t.Errorf("%s has no length", r.Request.URL)
		}
		return err
	}
	front := startServer(t, proxy)
	t.Cleanup(front.Close)
	b.do(chromedp.Navigate(front.URL + "/Hours"))
	b.awaitWorker(`state.pages.length === 1 && state.refreshed`)
	if t.Logf("%d bytes", bytes.Load()); bytes.Load() > 65_000 {
		t.Errorf("the first view takes %d bytes, want at most 65,000", bytes.Load())
	}
}

// awaitWorker waits for a condition on the state of the service worker.
func (b *browser) awaitWorker(condition string) {
	b.t.Helper()
	b.await(`(askWorker("state").then((s) => { window.state = s; }), window.state && ` + condition + `)`)
}

func (b *browser) say(form, text string) {
	b.t.Helper()
	b.do(chromedp.Focus(chromedp.CSS(form+" textarea")), chromedp.KeyEvent(text))
	b.script(fmt.Sprintf(`document.querySelector("%s button").click()`, form))
	b.awaitText(text)
}

// TestBrowserTeam: two people on two nodes comment, also while the nodes cannot reach each other, and edit at once.
func TestBrowserTeam(t *testing.T) {
	t.Parallel()
	nodes, ann, bob := harness.Mesh(t, "elm", "oak"), newBrowser(t), newBrowser(t)
	elm, oak := nodes[0], nodes[1]
	ann.signUp(elm, "ann")
	bob.signUp(elm, "bob")
	elm.MustPut("Runbook", runbook)
	harness.AwaitEqual(t, nodes...)
	bob.visit(oak, "/Runbook", "Comments")
	bob.click("[data-watch] button")
	bob.awaitText("Stop watching")
	ann.visit(elm, "/Runbook", "Comments")
	ann.await(figuresShown + ` && document.querySelector("[data-begin]")`)
	ann.script(`const words = document.querySelector(".text p").firstChild; getSelection().setBaseAndExtent(words, 10, words, 20)`)
	ann.click(".offer")
	ann.say("[data-begin]", "Is it <b>blue</b>, @bob?")
	bob.awaitText("Is it <b>blue</b>, @bob?")
	ann.do(chromedp.Focus(chromedp.CSS(".thread .say textarea")))
	bob.say(".thread .say", "Let me look.")
	ann.awaitText("Let me look.")
	ann.await(`document.activeElement.matches(".thread .say textarea")`) // or her next keys would be shortcuts

	oak.Stop()
	ann.say(".thread .say", "It was repainted.")
	elm.Stop()
	oak.Start()
	bob.say(".thread .say", "Red, I think.")
	elm.Start()
	oak.MustPut("Runbook", strings.Replace(runbook, "blue", "red", 1), "current")
	elm.MustPut("Templates/Check", "- [ ] done")
	harness.AwaitEqual(t, nodes...)
	for b, n := range map[*browser]*harness.Node{ann: elm, bob: oak} {
		b.visit(n, "/Runbook", "It was repainted.")
		b.awaitText("Red, I think.")
		b.await(`[...CSS.highlights.get("commented")].join() === "red valve"`)
	}

	ann.editor(elm, "Runbook")
	bob.awaitText("ann is editing")
	bob.inspect(oak, map[string]string{"runbook": "/Runbook", "comments": "/-/comments/Runbook", "inbox": "/-/inbox", "templates": "/Check?edit"})
	bob.editor(oak, "Runbook")
	ann.awaitText("bob is editing this page too")
	bob.visit(oak, "/-/inbox", "ann mentioned you on Restart the pump")
	ann.await(`document.querySelector("[data-editors]").hidden`)
}

func (b *browser) signUp(n *harness.Node, name string) {
	b.t.Helper()
	b.do(chromedp.Navigate(n.KeepOpen().Administer("user", "invite", name, "--role", "editor")))
	b.submit("My work", "password", harness.Password, "again", harness.Password)
	b.await(`location.pathname !== "/-/invitation" && document.readyState === "complete"`) // an earlier login shows the inbox too
}

func TestBrowserBlocks(t *testing.T) {
	t.Parallel()
	n, b := harness.NewNode(t, "elm").Start().AwaitReady(), newBrowser(t)
	b.editor(n, "New")
	paste := func(plain string) string {
		return fmt.Sprintf(`const clipboardData = new DataTransfer(); clipboardData.setData("text/plain", %q);
			text.dispatchEvent(new ClipboardEvent("paste", {clipboardData, bubbles: true, cancelable: true}))`, plain)
	}
	press := func(block string) string { return `document.querySelector("[data-block=` + block + `]").click()` }
	for _, c := range []struct{ before, script, keys, want string }{
		{"intro", press("table"), "Pump\tbar\tnorth\t4\t", "intro\n\n| Pump  | bar |\n| ----- | --- |\n| north | 4   |\n|       |     |\n"},
		{"|a|b|\n|-|-:|\n|[[P|x]]|船舶", press("table"), "", "| a        | b    |\n| -------- | ---: |\n| [[P\\|x]] | 船舶 |"},
		{"a\n- b", "text.select();" + press("numbers"), "", "1. a\n2. b"},
		{"a\nb", "text.select();" + press("code"), "", "```\na\nb\n```\n"},
		{"1. a\n2. b", "", "\t\tc", "1. a\n   1. bc"},
		{"- a\n  - b", `text.dispatchEvent(new KeyboardEvent("keydown", {key: "Tab", shiftKey: true, bubbles: true}))`, "", "- a\n- b"},
		{"- a\n- b", "", kb.Escape + "\tsummary", "- a\n- b"},
		{"", paste("a|b\t\r\n\"1\n2\"\t5\" *\r\n"), "", "| a\\|b   |       |\n| ------ | ----- |\n| 1<br>2 | 5\" \\* |\n"},
		{"code", paste("\tone\n\ttwo\n"), "", "code"}, // left to the browser
	} {
		b.script(fmt.Sprintf(`const text = document.querySelector("textarea"); text.value = %q; text.focus(); %s`, c.before, c.script))
		if b.do(chromedp.KeyEvent(c.keys)); b.written() != c.want {
			t.Errorf("%q became\n%s\nwant\n%s", c.before, b.written(), c.want)
		}
	}
}
