package integration

import (
	"fmt"
	"net"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/integration/internal/harness"
)

func TestMessagesUpstream(t *testing.T) {
	t.Parallel()
	t.Run("domain", func(t *testing.T) { testUpstream(t, "hub") })
	t.Run("plain", func(t *testing.T) { testUpstream(t, "") })
}

func testUpstream(t *testing.T, domain string) {
	t.Parallel()
	leaf := vacantAddress(t)
	hub, err := server.NewServer(&server.Options{
		Host: "127.0.0.1", Port: -1, NoSigs: true, JetStream: true, JetStreamDomain: domain, StoreDir: t.TempDir(),
		LeafNode: server.LeafNodeOpts{Host: "127.0.0.1", Port: leaf.Port},
	})
	harness.NoError(t, err)
	hub.Start()
	t.Cleanup(hub.Shutdown)
	upstream := "--nats-upstream=nats://" + leaf.String()
	e1 := harness.NewNode(t, "e1", upstream, "--nats="+vacantAddress(t).String()).Start().AwaitReady()
	e2 := harness.NewNode(t, "e2", upstream, "--nats="+vacantAddress(t).String(), "--join", e1.Address).Start().AwaitReady()
	harness.AwaitRoutes(e1, e2)
	e1.MustOperate("topic", "keep", "orders.>")
	e2.AwaitBody("topics", "orders.")
	outside, err := nats.Connect(hub.ClientURL())
	harness.NoError(t, err)
	defer outside.Close()
	c1, c2 := e1.NATS(""), e2.NATS("")
	conns := []*nats.Conn{outside, c1, c2}
	var subs, changes []*nats.Subscription
	for _, c := range conns {
		changes, subs = append(changes, harness.ListenNATS(t, c, "*.changed", "")), append(subs, harness.ListenNATS(t, c, "orders.*", "", conns...))
	}
	_, _, kept := e2.ListenHTTP("", "orders.>", "start")
	harness.NoError(t, outside.Publish("wiki.changed", []byte("forged")))
	harness.WantMessage(t, changes[0], "forged")
	for i := range 12 { // each arrives once
		data := fmt.Sprintf("<%d>", i)
		harness.NoError(t, conns[i%3].Publish("orders.new", []byte(data)))
		for _, sub := range subs {
			harness.WantMessage(t, sub, data)
		}
		harness.NoError(t, harness.Holds(harness.NextMessage(t, kept).Data, data))
	}
	harness.WantMessage(t, changes[2], e1.MustPut("Private", "text").Commit)
	harness.NoError(t, c1.Publish("other.changed", []byte("public")))
	harness.WantMessage(t, changes[0], "public")

	js1, _ := c1.JetStream(nats.Domain(domain))
	js2, _ := c2.JetStream(nats.Domain(domain))
	_, err = js1.AddStream(&nats.StreamConfig{Name: "ordered"})
	_, first := js1.Publish("ordered", nil, nats.ExpectLastSequence(0))
	harness.NoError(t, err, first)
	_, err = js2.Publish("ordered", nil, nats.ExpectLastSequence(0))
	if harness.NoError(t, harness.Holds(err, "wrong last sequence")); domain == "" {
		return // the upstream keeps its buckets from leaf nodes
	}
	locks, err := js1.CreateKeyValue(&nats.KeyValueConfig{Bucket: "locks"})
	harness.NoError(t, err)
	_, err = locks.Create("leader", []byte("e1"))
	locks, openErr := js2.KeyValue("locks")
	harness.NoError(t, err, openErr)
	_, err = locks.Create("leader", []byte("e2"))
	harness.NoError(t, harness.Holds(err, "key exists"))
}

func vacantAddress(t testing.TB) *net.TCPAddr {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	harness.NoError(t, err)
	defer listener.Close()
	return listener.Addr().(*net.TCPAddr)
}
