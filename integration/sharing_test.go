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

	"github.com/erwik/erwik/integration/internal/harness"
)

func putExample(n *harness.Node, name string) harness.Saved {
	text, err := os.ReadFile("../examples/" + name + ".md")
	if err != nil {
		n.T.Fatal(err)
	}
	return n.MustPut(name, string(text))
}

func putScript(n *harness.Node, name, script string) harness.Saved {
	return n.MustPut(name, "```js\n"+script+"\n```")
}

func TestSharedNetwork(t *testing.T) {
	t.Parallel()
	nodes := harness.HostMesh(t, "js", "js", "")
	nodes[0].AwaitCommand("enabled", "credit", "enable")
	payForCalls(nodes)
	payForReplies(t, nodes[0])
	payNothingByAccident(t, nodes[0])
	transportText(nodes[0])
	changePolicy(nodes)
}

func payForCalls(nodes []*harness.Node) {
	e1, e3 := nodes[0], nodes[2]
	e1.AdmitEveryone().MustOperate("user", "invite", "ann", "--role", "reader")
	e1.MustOperate("user", "invite", "bob", "--role", "reader")
	e1.MustOperate("credit", "grant", "ann", "21")
	ann := map[string]string{"Authorization": "Bearer " + strings.TrimSpace(e1.MustOperate("user", "token", "ann", "--spend", "50"))}
	putScript(e1, "Paid", `function handle(r) { return r.headers["erwik-caller"] }`)
	e1.MustOperate("run", "wiki:Paid", "--price", "2", "--owner", "bob", "--prefer", "node=e1", "--external")
	e1.MustOperate("run", "wiki:Paid", "--price", "2", "--prefer", "node=e1", "--external") // it stays bob's
	e3.AwaitCommand("ann has 21\n", "credit", "balance", "ann")
	for range 10 {
		e3.AwaitHTTP(200, "spiffe://erwik/user/", "GET", "/-/call/paid/", "", ann)
	}
	for _, n := range nodes {
		n.AwaitCommand("bob has 20\n", "credit", "balance", "bob")
		n.AwaitHTTP(402, `"price":2,"balance":1}`, "GET", "/-/call/paid/", "", ann)
	}
	e3.Kill()
	e3.Start().AwaitReady()
	e3.AwaitCommand(`calls +bob +-20 +paid`, "credit", "statement", "ann")

	putScript(e1, "Relay", `function handle() { return call("paid", "/").body }`)
	e1.MustOperate("credit", "grant", "e1", "2")
	e1.MustOperate("run", "wiki:Relay")
	e1.AwaitHTTP(200, "spiffe://erwik/service/relay", "GET", "/-/call/relay/", "", nil)
	e1.AwaitCommand("node:e1 has 0\n", "credit", "balance")
	e1.AwaitCommand("service:paid scores.*latency", "trust", "show", "paid")
	e1.AwaitHTTP(200, `"backbone":true`, "GET", "/-/api/v1/network/nodes", "", nil)

	out, _ := harness.Run("id", "token", "--node", "http://"+e1.Address, "--key", filepath.Join(e1.T.TempDir(), "key.pem"))
	stranger := map[string]string{"Authorization": "Bearer " + regexp.MustCompile(`erwu_\S+`).FindString(out)}
	e3.AwaitHTTP(402, "no_credit", "GET", "/-/call/paid/", "", stranger)
}

// payForReplies checks that of two asynchronous calls, only the one whose response fits into a message is paid.
func payForReplies(t *testing.T, n *harness.Node) {
	putScript(n, "Sized", `function handle(r) { return "x".repeat(r.query.size) }`)
	n.MustOperate("run", "wiki:Sized", "--price", "3")
	n.AwaitHTTP(200, `"deployed":true`, "GET", "/-/api/v1/services/sized", "", nil)
	n.MustOperate("user", "add", "cy", "--role", "editor")
	n.MustOperate("credit", "grant", "cy", "10")
	token := strings.TrimSpace(n.MustOperate("user", "token", "cy", "--spend", "10"))
	_, _, replies := n.ListenHTTP("", "replies", "")
	const largest = 1<<20 - 1024
	for size, want := range map[int]string{largest + 1: "too large", 3: "xxx"} {
		n.WantCall(fmt.Sprint("sized/?size=", size), http.StatusAccepted, "", "Erwik-Reply-To", "replies", "Authorization", "Bearer "+token)
		harness.NoError(t, harness.Holds(harness.NextMessage(t, replies).Data, want))
	}
	harness.NoError(t, harness.Holds(n.MustOperate("credit", "balance", "cy"), "cy has 7\n"))
}

// payNothingByAccident checks preflights, redirects, a service's cap and the credits of a removed user.
func payNothingByAccident(t *testing.T, n *harness.Node) {
	putScript(n, "Shop", `export default (r) => r.path === "/old" ? {status: 307, headers: {location: "new"}}
		: {headers: {"access-control-allow-origin": "*", "x-goods": "goods"}, body: "goods"}`)
	putScript(n, "Front", `export default () => fetch("http://shop.service.erwik/")`)
	n.MustOperate("user", "add", "dee", "--role", "editor")
	n.MustOperate("credit", "grant", "dee", "200")
	harness.NoError(t, harness.Holds(n.MustOperate("credit", "revoke", "dee", "180"), "dee has 20\n"))
	n.WantRefusal("has only 20", "credit", "revoke", "dee", "21")
	n.MustOperate("run", "wiki:Shop", "--price", "3", "--external")
	n.MustOperate("run", "wiki:Front", "--owner", "dee", "--spend", "4", "--external", "--prefer", "node=e1", "--max", "1")
	dee := map[string]string{"Authorization": "Bearer " + strings.TrimSpace(n.MustOperate("user", "token", "dee", "--spend", "10"))}
	n.AwaitHTTP(200, "goods", "GET", "/-/call/shop/old", "", dee)
	preflight := map[string]string{"Origin": "https://shop.example", "Access-Control-Request-Method": "POST"}
	if status, body, err := n.Do("OPTIONS", "/-/call/shop/", preflight, nil); status != 200 || len(body) > 0 {
		t.Errorf("a preflight gets %d %q, %v", status, body, err)
	}
	n.AwaitHTTP(200, "goods", "GET", "/-/call/front/", "", nil)
	n.AwaitHTTP(402, "may spend 1 more today", "GET", "/-/call/front/", "", nil)
	harness.NoError(t, harness.Holds(n.MustOperate("redeploy", "front", "--spend", "5"), "spend: 4 → 5"))
	harness.NoError(t, harness.Holds(n.MustOperate("user", "rm", "dee"), "dee had 14 credits"))
	n.AwaitHTTP(402, "was removed", "GET", "/-/call/front/", "", nil)
	n.MustOperate("stop", "front")
	findings, _ := n.Operate("doctor")
	account := regexp.MustCompile(`still have credits: (user:\w+)`).FindStringSubmatch(findings)
	if account == nil {
		t.Fatalf("doctor names no account:\n%s", findings)
	}
	harness.NoError(t, harness.Holds(n.MustOperate("credit", "revoke", account[1], "14"), "has 0\n"))
}

// transportText sends what a browser sends for Federated Wiki's Transport plugin.
func transportText(n *harness.Node) {
	putExample(n, "Transporter")
	n.MustOperate("run", "wiki:Transporter", "--external")
	for method, want := range map[string]string{"OPTIONS": "ready", "POST": `"text":"two"`} {
		r, _ := http.NewRequest(method, "http://"+n.Address+"/-/call/transporter/", strings.NewReader(`{"text": "one\n\ntwo"}`))
		r.Header = http.Header{"Origin": {"http://fed.example"}, "Sec-Fetch-Site": {"cross-site"}, "Content-Type": {"application/json"}}
		response, err := http.DefaultClient.Do(r)
		if err != nil {
			n.T.Fatal(err)
		}
		body, _ := io.ReadAll(response.Body)
		response.Body.Close()
		if !strings.Contains(string(body), want) || fmt.Sprint(response.Header["Access-Control-Allow-Origin"]) != "[*]" {
			n.T.Errorf("%s: %v %s", method, response.Header, body)
		}
	}
}

func changePolicy(nodes []*harness.Node) {
	e1, e2, e3 := nodes[0], nodes[1], nodes[2]
	adopt := func(page string, revision harness.Saved, voters ...*harness.Node) {
		e1.MustOperate("policy", "propose", page)
		for _, n := range voters {
			e1.AwaitCommand("proposed: "+page, "policy", "show")
			n.AwaitCommand(page, "policy", "approve", revision.Commit)
		}
		for _, n := range nodes {
			n.AwaitCommand("adopted: "+page, "policy", "show")
		}
	}
	adopt("Policy", putExample(e1, "Policy"), e1, e2, e3)
	e3.AwaitCommand("price: +0 ", "credit", "rate")
	e3.AwaitCommand("e1, e2.*the same result", "policy", "explain", "paid")
	e3.AwaitCommand("tier new: 5 calls", "trust", "show", "key:"+strings.Repeat("ab", 32))

	adopt("Dear", putScript(e1, "Dear", "const rank = (_, hosts) => hosts.reverse(), price = () => 36000"), e2, e3)
	e3.AwaitCommand("e2, e1.*the same result", "policy", "explain", "paid")
	e3.AwaitCommand(`capacity +node:e. +-\d+ +paid`, "credit", "statement", "bob")

	adopt("Loop", putScript(e1, "Loop", "function rank() { for (;;); }"), e1, e3)
	e1.AwaitCommand("alarm: rank", "policy", "show")
	putExample(e1, "Greeter")
	e1.MustOperate("run", "wiki:Greeter")
	e3.AwaitHTTP(200, "Hello", "GET", "/-/call/greeter/", "", nil)
	e3.AwaitHTTP(200, "ready", "GET", "/-/call/transporter/", "", nil)
}
