//go:build compat

package integration

import "testing"

// checkMessages: brokers and buckets work beside a node of the old release, which has the keys after its upgrade.
func checkMessages(t *testing.T, old release) {
	w := newNetwork(t, "a", "b", "c")
	brokers := w.brokers("a", "c")
	a, c := brokers[0], brokers[1]
	b := w.node("b", "--join", w.ip("a")+":8000").restartAs(old.binary)
	b.awaitNodes(3)
	a.expect("PUT", "retention/orders", "{}", "200 ")
	a.expect("PUT", "kv/shop/k", "value", "durable")
	a.expect("POST", "topics/orders", "tea", `"copies":2`)
	a.mustPut("After", "text")
	awaitEqual(t, a, b, c)
	c.awaitBody("topics", "orders")
	c.expect("GET", "kv/shop", "", "durable")
	replayed, live, _ := c.listenHTTP("", "orders", "start")
	noError(t, holds(replayed, "tea"), holds(live.Unreached, "[]"))
	b.restartAs("").awaitBody("kv/shop/k", "200 value")
}
