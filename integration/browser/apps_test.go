//go:build browser

package browser

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/erwik/erwik/integration/internal/harness"
)

// reach tries every way in which a script can use an address, and sets window.reached to the ways that have worked. Forms
// and requests without CORS show their success only at the other end.
const reach = `window.reached = undefined;
	const loads = (tag) => new Promise((resolve, reject) =>
		document.body.append(Object.assign(document.createElement(tag), {src: target + "?" + tag, onload: resolve, onerror: reject})));
	const succeeds = async (response) => { if (!(await response).ok) throw new Error("refused"); };
	const ways = {
		read: succeeds(fetch(target + "?read", {credentials: "include"})),
		write: succeeds(fetch(target + "?write", {credentials: "include", method: "POST", body: "text=planted"})),
		script: loads("script"),
		socket: new Promise((resolve, reject) => Object.assign(new WebSocket(target.replace("http", "ws") + "?socket"), {onopen: resolve, onerror: reject})),
	};
	const blind = [
		fetch(target + "?blind", {credentials: "include", mode: "no-cors", method: "POST", body: new URLSearchParams({text: "planted", action: "save"})}),
		loads("iframe"),
	];
	Promise.allSettled([...Object.values(ways), ...blind]).then((results) => {
		window.reached = Object.keys(ways).filter((_, i) => results[i].status === "fulfilled").join();
	})`

func (b *browser) reach(target string) string {
	b.t.Helper()
	b.script(fmt.Sprintf("const target = %q; %s", target, reach))
	b.await(`window.reached !== undefined`)
	return evaluate[string](b, "window.reached")
}

// plainDomain leads to loopback too, but the browser does not know that. So it sends no Sec-Fetch headers there, as
// to any name without HTTPS.
const plainDomain = "team.test"

func TestBrowserAppsBehindTheLogin(t *testing.T) {
	t.Parallel()
	checkApps(t, harness.Domain, "")
}

func TestBrowserAppsWithoutHTTPS(t *testing.T) {
	t.Parallel()
	checkApps(t, plainDomain, "iframe,script")
}

// checkApps logs in to two apps at two nodes. unseen are the ways by which one can cause a GET of the other.
func checkApps(t *testing.T, domain, unseen string) {
	e1, e2 := harness.AppHosts(t, domain)
	e1.Administer("user", "add", "ann", "--role", "editor", "--password-file", harness.SecretFile(t, harness.Password))
	e1.RestrictLogins("--second-factor", "all")
	for app, node := range map[string]string{"paste": "e1", "board": "e2"} {
		e1.AwaitCommand("is ready", harness.RunReporter(t, app, "--host", app+"."+domain, "--prefer", "node="+node)...)
	}
	harness.AwaitEqual(t, e1, e2)
	paste, board, wiki := "http://"+e1.HostIn(domain, "paste"), "http://"+e2.HostIn(domain, "board"), "http://"+e1.HostIn(domain, "wiki")

	b := newBrowser(t)
	b.do(chromedp.Navigate(paste + "/notes/7?raw=1#/line%201"))
	b.awaitText("forgot the password")
	b.submit("Set up a second factor for ann", "name", "ann", "password", harness.Password)
	b.submit("Keep these recovery codes", "code", appCode(t, b.shownSecret(), 0))
	b.click("main a.go")
	b.awaitText("GET /notes/7?raw=1")
	b.await(`location.hash === "#/line%201"`)
	b.do(chromedp.Navigate(board + "/cards#second")) // at the other node, without a further login
	b.awaitText("Remote-User: ann")
	b.await(`location.hash === "#second"`)
	b.do(chromedp.Reload())
	b.awaitText("Cookie: own=1")
	b.await(`!document.body.innerText.includes("erwik_") && document.cookie === "own=1"`)

	if got, want := b.reach(board+"/own"), "read,write,script,socket"; got != want {
		t.Errorf("an app reaches itself by %q, want %q", got, want)
	}
	for _, target := range []string{paste + "/foreign", wiki + "/-/call/paste/foreign", wiki + "/Planted", wiki + "/-/api/v1/pages/Home"} {
		if got := b.reach(target); got != "" {
			t.Errorf("another app reaches %s by %q, want no way", target, got)
		}
	}
	b.do(chromedp.Navigate(paste + "/seen"))
	b.awaitText("ann:/notes/7")
	var arrived []string
	for call := range strings.FieldsSeq(evaluate[string](b, "document.body.innerText")) {
		if _, way, isForeign := strings.Cut(call, "/foreign?"); isForeign {
			arrived = append(arrived, way)
		}
	}
	slices.Sort(arrived)
	if got := strings.Join(slices.Compact(arrived), ","); got != unseen {
		t.Errorf("the calls of another app have arrived by %q, want %q", got, unseen)
	}
	b.do(chromedp.Navigate(wiki + "/-/pages"))
	b.await(`document.readyState === "complete" && !document.body.innerText.includes("Planted")`)

	b.click(`nav [href="/-/apps"]`)
	b.awaitText("board." + domain)
	b.inspectShown("apps")
	b.click("main li a")
	b.awaitText("Remote-User: ann")
	b.do(chromedp.Navigate(wiki + "/"))
	b.script(`document.querySelector("nav [data-logout] button").click()`)
	b.awaitText("forgot the password")
	harness.AwaitEqual(t, e1, e2)
	b.do(chromedp.Navigate(board + "/cards"))
	b.awaitText("forgot the password")
}

// TestBrowserAppOfAnExternalUser: with no page shared, the wiki has no menu.
func TestBrowserAppOfAnExternalUser(t *testing.T) {
	t.Parallel()
	n, _ := harness.AppHosts(t, harness.Domain)
	n.Administer("user", "add", "root", "--role", "admin")
	n.Administer("user", "add", "carl", "--role", "reader", "--external", "--yes", "--password-file", harness.SecretFile(t, harness.Password))
	n.AwaitCommand("is ready", harness.RunReporter(t, "tickets", "--host", "tickets."+harness.Domain, "--allow", "carl")...)
	b := newBrowser(t)
	b.do(chromedp.Navigate("http://" + n.Host("wiki") + "/"))
	b.awaitText("forgot the password")
	b.submit("Apps", "name", "carl", "password", harness.Password)
	b.inspectShown("only-apps")
	b.click(`header [href="/-/apps"]`)
	b.awaitText("tickets." + harness.Domain)
	b.click("main li a")
	b.awaitText("Remote-User: carl")
}

func TestBrowserAppBySingleSignOn(t *testing.T) {
	t.Parallel()
	provider := harness.FreePort(t)
	n := harness.NewNode(t, "e1", "--runtime", "process", "--oidc-issuer", "http://127.0.0.1:"+provider, "--oidc-client-id", "wiki",
		"--oidc-secret-file", harness.SecretFile(t, "client secret"), "--oidc-scope", "teams", "--oidc-groups-claim", "teams")
	n.Address = "127.0.0.1:" + harness.FreePort(t)
	n.Start("--url", "http://"+n.Address).AwaitReady()
	module := harness.Cached(t, "oidc/node_modules/oidc-provider/lib/index.js")
	harness.StartProgram(t, exec.Command("node", "testdata/oidc-provider.mjs", module, provider, "http://"+n.Address+"/-/login/oidc/callback"))
	n.Administer("user", "add", "root", "--role", "admin")
	n.Administer("group", "add", "board")
	n.MustOperate(harness.RunReporter(t, "pay", "--host", "pay."+harness.Domain, "--allow", "@board")...)
	n.AwaitStatus(200, "/-/login/oidc", "")

	b := newBrowser(t)
	b.do(chromedp.Navigate("http://" + n.Host("pay") + "/2027?all#march"))
	b.awaitText("single sign-on")
	b.click("main a.go")
	b.await(`document.readyState === "complete" && document.querySelector("#login")`)
	b.click("#login")
	b.awaitText("GET /2027?all")
	b.await(`location.hash === "#march"`)
	harness.WantText(t, evaluate[string](b, "document.body.innerText"), "Remote-User: ann", "Remote-Email: ann@example.org", "Remote-Groups: board")
}
