package node

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/services/identity"
)

func (c *contract) sharing() {
	c.do(409, "GET", "credit/balance", "")
	c.do(204, "POST", "credit/enable", "")
	c.do(200, "POST", "credit/grants", `{"account": "e1", "amount": 9, "key": "k"}`)
	c.do(200, "POST", "credit/transfers", `{"account": "e2", "amount": 2}`)
	c.do(200, "POST", "credit/grants", `{"account": "node:e2", "amount": 50}`)
	c.do(200, "POST", "credit/revocations", `{"account": "node:e2", "amount": 50}`)
	c.do(200, "POST", "credit/bills", `{"account": "node:e2", "amount": 3, "memo": "m"}`)
	c.do(200, "POST", "identity/token", freshProof())
	c.do(201, "PUT", "pages/Policy", "{\"text\": \"```js\\nconst price = () => 2\\n```\"}")
	proposal := decoded[api.Proposal](c.T, string(c.do(200, "POST", "policy/proposals", `{"page": "Policy"}`)))
	c.do(200, "POST", "policy/approvals", `{"revision": "`+proposal.Revision+`"}`)
	for _, path := range []string{
		"credit/balance?account=e2", "credit/statement", "credit/statement.csv", "credit/rate", "/-/credits",
		"identity", "trust?name=e2", "policy", "policy/explain/deployed",
	} {
		c.do(200, "GET", path, "")
	}
}

func freshProof() string {
	_, key, _ := ed25519.GenerateKey(nil)
	text, _ := json.Marshal(identity.Prove(key, "localhost", time.Now(), 5))
	return string(text)
}

// offer registers an instance with further JSON fields, and waits until it is healthy.
func (c caller) offer(service, id, fields string, handler http.HandlerFunc) {
	c.t.Helper()
	server := httptest.NewServer(handler)
	c.t.Cleanup(server.Close)
	c.want(200, "PUT", "services/"+service+"/"+id, fmt.Sprintf(`{"address": %q, %s}`, server.Listener.Addr(), fields))
	c.await("services/"+service+"?healthy=1", `"id":"`+id+`"`)
}

func tellCaller(w http.ResponseWriter, r *http.Request) {
	h := r.Header
	fmt.Fprint(w, h[api.CallerHeader], h[api.CallerNameHeader], h["Erwik_caller"], h["Authorization"])
}

func TestOnlySuccessIsCharged(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	operator.want(409, "PUT", "services/paid/a", `{"address": ":1", "price": 2}`, "credits_off")
	operator.want(204, "POST", "credit/enable", "")
	operator.want(400, "PUT", "services/paid/a", `{"address": ":1", "price": -2}`, "price")
	bob, uncapped := operator.addUser("bob", api.RoleEditor), operator.addUser("ann", api.RoleReader)
	ann := operator.node.bearer(t, decoded[api.Token](t, operator.want(200, "POST", "users/ann/tokens", `{"spend": 5}`)).Secret)
	var tries atomic.Int32
	for _, id := range []string{"a", "b"} {
		bob.offer("paid", id, `"price": 2`, func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.URL.Path == "/fail":
				w.WriteHeader(http.StatusInternalServerError)
			case r.URL.Path == "/cut":
				w.Header().Set("Content-Length", "9999")
			case r.URL.Path == "/retry" && tries.Add(1) == 1:
				w.WriteHeader(http.StatusServiceUnavailable)
			}
			tellCaller(w, r)
		})
	}
	ann.want(402, "GET", "/-/call/paid/", "", `"price":2,"balance":0`)
	for range 2 {
		operator.want(200, "POST", "credit/grants", `{"account": "ann", "amount": 10, "key": "invoice"}`, `"balance":10`)
	}
	operator.want(409, "POST", "credit/grants", `{"account": "bob", "amount": 10, "key": "invoice"}`)
	ann.want(403, "POST", "credit/grants", `{"account": "ann", "amount": 1}`)
	uncapped.want(402, "GET", "/-/call/paid/", "", "spend_cap")

	operator.want(200, "PATCH", "users/ann", `{"password": "long enough words"}`)
	login := caller{t, operator.node, nil}.send("POST", "/-/login/password", "name=ann&password=long+enough+words")
	browser := caller{t, operator.node, http.Header{"Cookie": login.Header()["Set-Cookie"]}}
	browser.want(402, "GET", "/-/call/paid/", "", "no_payer", `"balance":10`)
	browser.want(402, "POST", "credit/transfers", `{"account": "bob", "amount": 1}`)

	ann.want(500, "GET", "/-/call/paid/fail", "")
	ann.send("GET", "/-/call/paid/cut", "")
	ann.want(200, "GET", "/-/call/paid/retry", "", "[spiffe://erwik/user/", "] [ann] [] []")
	ann.want(200, "POST", "credit/transfers", `{"account": "bob", "amount": 2, "memo": "=1"}`, `"balance":6`)
	ann.want(402, "GET", "/-/call/paid/", "", "spend_cap")
	bob.want(200, "GET", "credit/statement.csv", "", "calls,ann,paid,1,2", "transfer,ann,'=1,0,2")
	bob.want(403, "GET", "credit/statement?account=ann", "")
	browser.want(200, "GET", "/-/credits?account=bob", "", `<td class="num">4<td class="num">2<td class="num">0`)
}

func TestStrangers(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	n := operator.node
	visitor := caller{t, n, http.Header{
		api.CallerHeader: {"x"}, api.CallerNameHeader: {"x"}, "Erwik_caller": {"x"}, "Connection": {api.CallerHeader},
	}}
	visitor.want(409, "POST", "identity/token", freshProof())
	operator.want(204, "POST", "credit/enable", "")
	operator.offer("open", "a", `"external": true`, tellCaller)
	operator.offer("inner", "a", `"external": false`, tellCaller)
	visitor.want(200, "GET", "/-/call/open/", "", "[spiffe://erwik/anonymous] [] [] []")
	site := caller{t, n, http.Header{"Origin": {"https://other.example"}, "Authorization": operator.header["Authorization"]}}
	site.want(200, "POST", "/-/call/open/", "{}", "anonymous")
	site.want(403, "POST", "/-/call/open/", "a=form")
	site.want(403, "POST", "/-/call/inner/", "{}")

	fresh := func() api.KeyToken {
		return decoded[api.KeyToken](t, visitor.want(200, "POST", "identity/token", freshProof()))
	}
	key := fresh()
	known := n.bearer(t, key.Token)
	operator.want(200, "POST", "credit/grants", `{"account": "`+key.ID+`", "amount": 100}`)
	known.want(200, "GET", "credit/balance", "", `"balance":100`)
	known.want(403, "GET", "/-/call/inner/", "")
	known.want(401, "GET", "pages", "")
	n.bearer(t, key.Token[:len(key.Token)-4]).want(401, "GET", "/-/call/open/", "")
	begun, served := time.Now(), 0
	for i := range 1000 {
		if n.bearer(t, fresh().Token).send("GET", "/-/call/open/", "").Code != http.StatusTooManyRequests {
			served++
		}
		if i%10 == 0 {
			known.want(200, "GET", "/-/call/open/", "", "["+key.ID+"]")
		}
	}
	if allowed := 20 + 10*time.Since(begun).Seconds(); served < 19 || float64(served) > allowed {
		t.Errorf("fresh keys got %d calls, and one would get %.0f", served, allowed)
	}
	operator.want(200, "GET", "trust?name="+key.ID, "", `"tier":"known"`)
}
