package integration

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// awaitCommand repeats an operator's command until it succeeds and prints a pattern.
func (n *node) awaitCommand(pattern string, args ...string) {
	n.t.Helper()
	eventually(n.t, fmt.Sprint(n.name, args), func() error {
		if out, err := n.operate(args...); err != nil || !regexp.MustCompile("(?s)"+pattern).MatchString(out) {
			return fmt.Errorf("%v, want %q:\n%s", err, pattern, out)
		}
		return nil
	})
}

// awaitHTTP repeats a request until its response has a status and a text.
func (n *node) awaitHTTP(status int, text, method, path, body string, header map[string]string) {
	n.t.Helper()
	eventually(n.t, method+" "+path, func() error {
		got, response, err := n.do(method, path, header, strings.NewReader(body))
		if err != nil || got != status || !strings.Contains(string(response), text) {
			return fmt.Errorf("%v, status %d, want %d and %q: %.500s", err, got, status, text, response)
		}
		return nil
	})
}

func (n *node) putExample(name string) saved {
	text, err := os.ReadFile("../examples/" + name + ".md")
	if err != nil {
		n.t.Fatal(err)
	}
	return n.mustPut(name, string(text))
}

func (n *node) putScript(name, script string) saved { return n.mustPut(name, "```js\n"+script+"\n```") }

func TestSharedNetwork(t *testing.T) {
	t.Parallel()
	nodes := hostMesh(t, "js", "js", "")
	nodes[0].awaitCommand("enabled", "credit", "enable")
	payForCalls(nodes)
	payForReplies(t, nodes[0])
	payNothingByAccident(t, nodes[0])
	transportText(nodes[0])
	changePolicy(nodes)
}

func payForCalls(nodes []*node) {
	e1, e3 := nodes[0], nodes[2]
	e1.mustOperate("user", "invite", "ann", "--role", "reader")
	e1.mustOperate("user", "invite", "bob", "--role", "reader")
	e1.mustOperate("credit", "grant", "ann", "21")
	ann := map[string]string{"Authorization": "Bearer " + strings.TrimSpace(e1.mustOperate("user", "token", "ann", "--spend", "50"))}
	e1.putScript("Paid", `function handle(r) { return r.headers["erwik-caller"] }`)
	e1.mustOperate("run", "wiki:Paid", "--price", "2", "--owner", "bob", "--prefer", "node=e1", "--external")
	e1.mustOperate("run", "wiki:Paid", "--price", "2", "--prefer", "node=e1", "--external") // it stays bob's
	e3.awaitCommand("ann has 21\n", "credit", "balance", "ann")
	for range 10 {
		e3.awaitHTTP(200, "spiffe://erwik/user/", "GET", "/-/call/paid/", "", ann)
	}
	for _, n := range nodes {
		n.awaitCommand("bob has 20\n", "credit", "balance", "bob")
		n.awaitHTTP(402, `"price":2,"balance":1}`, "GET", "/-/call/paid/", "", ann)
	}
	e3.kill()
	e3.start().awaitReady()
	e3.awaitCommand(`calls +bob +-20 +paid`, "credit", "statement", "ann")

	e1.putScript("Relay", `function handle() { return call("paid", "/").body }`)
	e1.mustOperate("credit", "grant", "e1", "2")
	e1.mustOperate("run", "wiki:Relay")
	e1.awaitHTTP(200, "spiffe://erwik/service/relay", "GET", "/-/call/relay/", "", nil)
	e1.awaitCommand("node:e1 has 0\n", "credit", "balance")
	e1.awaitCommand("service:paid scores.*latency", "trust", "show", "paid")
	e1.awaitHTTP(200, `"backbone":true`, "GET", "/-/api/v1/network/nodes", "", nil)

	out, _ := run("id", "token", "--node", "http://"+e1.address, "--key", filepath.Join(e1.t.TempDir(), "key.pem"))
	stranger := map[string]string{"Authorization": "Bearer " + regexp.MustCompile(`erwu_\S+`).FindString(out)}
	e3.awaitHTTP(402, "no_credit", "GET", "/-/call/paid/", "", stranger)
}

// payForReplies checks that of two asynchronous calls, only the one whose response fits into a message is paid.
func payForReplies(t *testing.T, n *node) {
	n.putScript("Sized", `function handle(r) { return "x".repeat(r.query.size) }`)
	n.mustOperate("run", "wiki:Sized", "--price", "3")
	n.awaitHTTP(200, `"deployed":true`, "GET", "/-/api/v1/services/sized", "", nil)
	n.mustOperate("user", "add", "cy", "--role", "editor")
	n.mustOperate("credit", "grant", "cy", "10")
	token := strings.TrimSpace(n.mustOperate("user", "token", "cy", "--spend", "10"))
	_, _, replies := n.listenHTTP("", "replies", "")
	const largest = 1<<20 - 1024
	for size, want := range map[int]string{largest + 1: "too large", 3: "xxx"} {
		n.wantCall(fmt.Sprint("sized/?size=", size), http.StatusAccepted, "", "Erwik-Reply-To", "replies", "Authorization", "Bearer "+token)
		noError(t, holds(nextMessage(t, replies).Data, want))
	}
	noError(t, holds(n.mustOperate("credit", "balance", "cy"), "cy has 7\n"))
}

// payNothingByAccident checks preflights, redirects, a service's cap and the credits of a removed user.
func payNothingByAccident(t *testing.T, n *node) {
	n.putScript("Shop", `export default (r) => r.path === "/old" ? {status: 307, headers: {location: "new"}}
		: {headers: {"access-control-allow-origin": "*", "x-goods": "goods"}, body: "goods"}`)
	n.putScript("Front", `export default () => fetch("http://shop.service.erwik/")`)
	n.mustOperate("user", "add", "dee", "--role", "editor")
	n.mustOperate("credit", "grant", "dee", "200")
	noError(t, holds(n.mustOperate("credit", "revoke", "dee", "180"), "dee has 20\n"))
	n.wantRefusal("has only 20", "credit", "revoke", "dee", "21")
	n.mustOperate("run", "wiki:Shop", "--price", "3", "--external")
	n.mustOperate("run", "wiki:Front", "--owner", "dee", "--spend", "4", "--external", "--prefer", "node=e1", "--max", "1")
	dee := map[string]string{"Authorization": "Bearer " + strings.TrimSpace(n.mustOperate("user", "token", "dee", "--spend", "10"))}
	n.awaitHTTP(200, "goods", "GET", "/-/call/shop/old", "", dee)
	preflight := map[string]string{"Origin": "https://shop.example", "Access-Control-Request-Method": "POST"}
	if status, body, err := n.do("OPTIONS", "/-/call/shop/", preflight, nil); status != 200 || len(body) > 0 {
		t.Errorf("a preflight gets %d %q, %v", status, body, err)
	}
	n.awaitHTTP(200, "goods", "GET", "/-/call/front/", "", nil)
	n.awaitHTTP(402, "may spend 1 more today", "GET", "/-/call/front/", "", nil)
	noError(t, holds(n.mustOperate("redeploy", "front", "--spend", "5"), "spend: 4 → 5"))
	noError(t, holds(n.mustOperate("user", "rm", "dee"), "dee had 14 credits"))
	n.awaitHTTP(402, "was removed", "GET", "/-/call/front/", "", nil)
	n.mustOperate("stop", "front")
	findings, _ := n.operate("doctor")
	account := regexp.MustCompile(`still have credits: (user:\w+)`).FindStringSubmatch(findings)
	if account == nil {
		t.Fatalf("doctor names no account:\n%s", findings)
	}
	noError(t, holds(n.mustOperate("credit", "revoke", account[1], "14"), "has 0\n"))
}

// transportText sends what a browser sends for Federated Wiki's Transport plugin.
func transportText(n *node) {
	n.putExample("Transporter")
	n.mustOperate("run", "wiki:Transporter", "--external")
	for method, want := range map[string]string{"OPTIONS": "ready", "POST": `"text":"two"`} {
		r, _ := http.NewRequest(method, "http://"+n.address+"/-/call/transporter/", strings.NewReader(`{"text": "one\n\ntwo"}`))
		r.Header = http.Header{"Origin": {"http://fed.example"}, "Sec-Fetch-Site": {"cross-site"}, "Content-Type": {"application/json"}}
		response, err := http.DefaultClient.Do(r)
		if err != nil {
			n.t.Fatal(err)
		}
		body, _ := io.ReadAll(response.Body)
		response.Body.Close()
		if !strings.Contains(string(body), want) || fmt.Sprint(response.Header["Access-Control-Allow-Origin"]) != "[*]" {
			n.t.Errorf("%s: %v %s", method, response.Header, body)
		}
	}
}

func changePolicy(nodes []*node) {
	e1, e2, e3 := nodes[0], nodes[1], nodes[2]
	adopt := func(page string, revision saved, voters ...*node) {
		e1.mustOperate("policy", "propose", page)
		for _, n := range voters {
			e1.awaitCommand("proposed: "+page, "policy", "show")
			n.awaitCommand(page, "policy", "approve", revision.Commit)
		}
		for _, n := range nodes {
			n.awaitCommand("adopted: "+page, "policy", "show")
		}
	}
	adopt("Policy", e1.putExample("Policy"), e1, e2, e3)
	e3.awaitCommand("price: +0 ", "credit", "rate")
	e3.awaitCommand("e1, e2.*the same result", "policy", "explain", "paid")
	e3.awaitCommand("tier new: 5 calls", "trust", "show", "key:"+strings.Repeat("ab", 32))

	adopt("Dear", e1.putScript("Dear", "const rank = (_, hosts) => hosts.reverse(), price = () => 36000"), e2, e3)
	e3.awaitCommand("e2, e1.*the same result", "policy", "explain", "paid")
	e3.awaitCommand(`capacity +node:e. +-\d+ +paid`, "credit", "statement", "bob")

	adopt("Loop", e1.putScript("Loop", "function rank() { for (;;); }"), e1, e3)
	e1.awaitCommand("alarm: rank", "policy", "show")
	e1.putExample("Greeter")
	e1.mustOperate("run", "wiki:Greeter")
	e3.awaitHTTP(200, "Hello", "GET", "/-/call/greeter/", "", nil)
	e3.awaitHTTP(200, "ready", "GET", "/-/call/transporter/", "", nil)
}

func TestBrowserCredits(t *testing.T) {
	n, b := newNode(t, "elm").start().awaitReady(), newBrowser(t)
	b.signUp(n, "ann")
	b.await(`!document.querySelector("nav [href$=credits]")`)
	n.awaitCommand("enabled", "credit", "enable")
	n.mustOperate("credit", "grant", "ann", "120")
	b.visit(n, "/", "Credits")
	b.click("nav [href$=credits]")
	b.awaitText("120")
	b.inspect(n, map[string]string{"credits": "/-/credits"})
}
