//go:build foreign

package foreign

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestMessagesThroughNAT: e1 and e3 are behind different NATs, so e2 relays their route.
func TestMessagesThroughNAT(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "e2", "home", "cafe")
	e2 := w.Brokers("e2")[0]
	e1 := w.BehindNAT("home", "e1", harness.NATSFlag, "--join", w.IP("e2")+":8000").Start().AwaitReady()
	e3 := w.BehindNAT("cafe", "e3", harness.NATSFlag, "--join", w.IP("e2")+":8000").Start().AwaitReady()
	harness.AwaitRoutes(e1, e2, e3)
	e1.MustOperate("topic", "keep", "orders.>")
	c1, c2, c3 := e1.NATS(""), e2.NATS(""), e3.NATS("")
	workers := []*nats.Subscription{harness.ListenNATS(t, c2, "orders.*", "q"), harness.ListenNATS(t, c3, "orders.*", "q")}
	everybody := []*nats.Subscription{harness.ListenNATS(t, c2, "*.new", "", c1), harness.ListenNATS(t, c3, "orders.>", "", c1)}
	harness.AwaitEqual(t, e1, e2, e3)
	_, _, replay := e3.ListenHTTP("", "orders.*", "start")
	for i := range 100 {
		harness.NoError(t, c1.PublishMsg(&nats.Msg{Subject: "orders.new", Data: fmt.Appendf(nil, "<%d>", i), Header: nats.Header{"a": {"b"}}}))
	}
	for i := range 100 {
		want, kept := fmt.Sprintf("<%d>", i), harness.NextMessage(t, replay)
		harness.NoError(t, harness.Holds(kept.Data, want), harness.Holds(kept.Headers, "a:[b]"))
		for _, sub := range everybody {
			harness.NoError(t, harness.Holds(harness.WantMessage(t, sub, want).Header, "a:[b]"))
		}
	}
	harness.NoError(t, c2.Flush(), c3.Flush())
	timing.Eventually(t, "each message reaches one worker", func() error {
		a, _, _ := workers[0].Pending()
		b, _, _ := workers[1].Pending()
		return harness.Holds(fmt.Sprint(a+b, a*b > 0), "100 true")
	})

	_, err := c1.Subscribe("go.relay", func(m *nats.Msg) { c1.PublishRequest("js.upper", m.Reply, m.Data) })
	changes := harness.ListenNATS(t, c1, "wiki.changed", "", c2, c3)
	script := exec.CommandContext(t.Context(), "ip", "netns", "exec", e3.Namespace, "node", "testdata/nats.js")
	script.Env = append(script.Environ(), "NODE_PATH="+harness.Cached(t, "nats/node_modules"))
	out, runErr := script.CombinedOutput()
	harness.NoError(t, err, harness.Holds(string(out), "FROM NPM\n"), harness.Holds(string(out), "--nats-upstream"), runErr)
	for _, n := range []*harness.Node{e3, e2, e1} { // each change comes once
		harness.WantMessage(t, changes, n.MustPut("By "+n.Name, "text").Commit)
		harness.AwaitEqual(t, e1, e2, e3)
	}

	object := string(harness.RandomBytes(3 << 20))
	e1.Expect("PUT", "kv/b/big", object, `"erwik://b/big"`)
	e3.AwaitBody("objects?uri=erwik://b/big", object)
	for i := range 20 {
		e1.Expect("PUT", fmt.Sprintf("kv/b/k%d?ttl=1h", i), fmt.Sprint("v", i), "cached")
		e3.Expect("GET", fmt.Sprint("kv/b/k", i), "", fmt.Sprint("200 v", i))
	}
	e3.MustOperate("kv", "rm", "b", "k0")
	harness.NoError(t, harness.Holds(strings.Count(e2.MustOperate("kv", "ls", "b"), "cached"), "19"))
	e1.MustOperate("kv", "put", "b", "big", "soon gone", "--ttl", "100ms")
	e3.AwaitBody("kv/b/big", "no_key")
}
