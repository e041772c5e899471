//go:build compat

package compat

import (
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// checkMessages: brokers and buckets work beside a node of the old release, which has the keys after its upgrade.
func checkMessages(t *testing.T, old release) {
	w := harness.NewNetwork(t, "a", "b", "c")
	brokers := w.Brokers("a", "c")
	a, c := brokers[0], brokers[1]
	b := restartAs(w.Node("b", "--join", w.IP("a")+":8000"), old.binary)
	b.AwaitNodes(3)
	a.Expect("PUT", "retention/orders", "{}", "200 ")
	a.Expect("PUT", "kv/shop/k", "value", "durable")
	a.Expect("POST", "topics/orders", "tea", `"copies":2`)
	a.MustPut("After", "text")
	harness.AwaitEqual(t, a, b, c)
	c.AwaitBody("topics", "orders")
	c.Expect("GET", "kv/shop", "", "durable")
	replayed, live, _ := c.ListenHTTP("", "orders", "start")
	harness.NoError(t, harness.Holds(replayed, "tea"), harness.Holds(live.Unreached, "[]"))
	restartAs(b, "").AwaitBody("kv/shop/k", "200 value")
}
