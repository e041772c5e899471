package integration

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/lib/message"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestMessagesThroughNAT: e1 and e3 are behind different NATs, so e2 relays their route.
func TestMessagesThroughNAT(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, "e2", "home", "cafe")
	e2 := w.brokers("e2")[0]
	e1 := w.behindNAT("home", "e1", natsInSpace, "--join", w.ip("e2")+":8000").start().awaitReady()
	e3 := w.behindNAT("cafe", "e3", natsInSpace, "--join", w.ip("e2")+":8000").start().awaitReady()
	awaitRoutes(e1, e2, e3)
	e1.mustOperate("topic", "keep", "orders.>")
	c1, c2, c3 := e1.nats(""), e2.nats(""), e3.nats("")
	workers := []*nats.Subscription{listenNATS(t, c2, "orders.*", "q"), listenNATS(t, c3, "orders.*", "q")}
	everybody := []*nats.Subscription{listenNATS(t, c2, "*.new", "", c1), listenNATS(t, c3, "orders.>", "", c1)}
	awaitEqual(t, e1, e2, e3)
	_, _, replay := e3.listenHTTP("", "orders.*", "start")
	for i := range 100 {
		noError(t, c1.PublishMsg(&nats.Msg{Subject: "orders.new", Data: fmt.Appendf(nil, "<%d>", i), Header: nats.Header{"a": {"b"}}}))
	}
	for i := range 100 {
		want, kept := fmt.Sprintf("<%d>", i), nextMessage(t, replay)
		noError(t, holds(kept.Data, want), holds(kept.Headers, "a:[b]"))
		for _, sub := range everybody {
			noError(t, holds(wantMessage(t, sub, want).Header, "a:[b]"))
		}
	}
	noError(t, c2.Flush(), c3.Flush())
	eventually(t, "each message reaches one worker", func() error {
		a, _, _ := workers[0].Pending()
		b, _, _ := workers[1].Pending()
		return holds(fmt.Sprint(a+b, a*b > 0), "100 true")
	})

	_, err := c1.Subscribe("go.relay", func(m *nats.Msg) { c1.PublishRequest("js.upper", m.Reply, m.Data) })
	changes := listenNATS(t, c1, "wiki.changed", "", c2, c3)
	script := exec.CommandContext(t.Context(), "ip", "netns", "exec", e3.space, "node", "testdata/nats.js")
	script.Env = append(script.Environ(), "NODE_PATH="+filepath.Join(runtimeCache(t), "../nats/node_modules"))
	out, runErr := script.CombinedOutput()
	noError(t, err, holds(string(out), "FROM NPM\n"), holds(string(out), "--nats-upstream"), runErr)
	for _, n := range []*node{e3, e2, e1} { // each change comes once
		wantMessage(t, changes, n.mustPut("By "+n.name, "text").Commit)
		awaitEqual(t, e1, e2, e3)
	}

	object := string(randomBytes(3 << 20))
	e1.expect("PUT", "kv/b/big", object, `"erwik://b/big"`)
	e3.awaitBody("objects?uri=erwik://b/big", object)
	for i := range 20 {
		e1.expect("PUT", fmt.Sprintf("kv/b/k%d?ttl=1h", i), fmt.Sprint("v", i), "cached")
		e3.expect("GET", fmt.Sprint("kv/b/k", i), "", fmt.Sprint("200 v", i))
	}
	e3.mustOperate("kv", "rm", "b", "k0")
	noError(t, holds(strings.Count(e2.mustOperate("kv", "ls", "b"), "cached"), "19"))
	e1.mustOperate("kv", "put", "b", "big", "soon gone", "--ttl", "100ms")
	e3.awaitBody("kv/b/big", "no_key")
}

func TestMessagesSurviveFaults(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, "e1", "e2", "e3")
	all := w.brokers("e1", "e2", "e3")
	e1, e2, e3 := all[0], all[1], all[2]
	e1.mustOperate("topic", "keep", "log.>")
	var acknowledged sync.Map
	var number atomic.Int64
	publish := func(n *node, count int) {
		for ok := true; ok && count > 0; count-- {
			data := fmt.Sprint(number.Add(1))
			if ok = strings.HasPrefix(n.exchange("", "POST", "topics/log.a", data), "200"); ok {
				acknowledged.Store(data, true)
			}
		}
	}
	check := func(replayed []message.Message) (err error) {
		last, seen := map[string]uint64{}, map[any]bool{}
		for _, m := range replayed {
			if last[m.Origin]++; m.Sequence != last[m.Origin] || seen[m.Data] {
				t.Fatalf("%+v is repeated or out of order", m)
			}
			seen[m.Data] = true
		}
		for data := range acknowledged.Range {
			if !seen[data] {
				err = fmt.Errorf("message %s is missing", data)
			}
		}
		return err
	}
	for _, n := range all {
		n.awaitBody("topics", "log.")
		n.expect("POST", "topics/log.a", n.name, `"copies":2`)
	}
	awaitEqual(t, all...)
	followed, _, following := e2.listenHTTP("", "log.>", "start")

	var writers sync.WaitGroup
	for range 8 {
		writers.Go(func() { publish(e1, 1e6) })
	}
	eventually(t, "e1 is busy", func() error { return holds(number.Load() > 300, "true") })
	e1.kill()
	writers.Wait()
	replayed, live, _ := e3.listenHTTP("", "log.>", "start")
	noError(t, check(replayed), holds(live.Unreached, "[e1]"))
	e1.address = ":8000"
	awaitRoutes(e1.start().awaitReady(), e2, e3)

	w.cut("e3", "e1")
	w.cut("e3", "e2")
	for i, n := range []*node{e1, e1, e1, e3} {
		n.expect("PUT", "kv/b/k", fmt.Sprint("write ", i), "durable")
	}
	for _, n := range all {
		writers.Go(func() { publish(n, 20) })
	}
	writers.Wait()
	e3.expect("POST", "topics/log.a", "alone", `"copies":1`)
	e3.kill()
	w.heal("e3", "e1")
	w.heal("e3", "e2")
	e3.address = ":8000"
	awaitRoutes(e1, e2, e3.start().awaitReady())
	for _, n := range all {
		n.awaitBody("kv/b/k", "200 write 3")
		replayed, _, _ = n.listenHTTP("", "log.>", "start")
		noError(t, check(replayed))
	}
	for check(followed) != nil {
		followed = append(followed, nextMessage(t, following))
	}
	rest, _, _ := e1.listenHTTP("", "log.>", replayed[99].Cursor)
	noError(t, check(append(replayed[:100], rest...)))
}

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
	noError(t, err)
	hub.Start()
	t.Cleanup(hub.Shutdown)
	upstream := "--nats-upstream=nats://" + leaf.String()
	e1 := newNode(t, "e1", upstream, "--nats="+vacantAddress(t).String()).start().awaitReady()
	e2 := newNode(t, "e2", upstream, "--nats="+vacantAddress(t).String(), "--join", e1.address).start().awaitReady()
	awaitRoutes(e1, e2)
	e1.mustOperate("topic", "keep", "orders.>")
	e2.awaitBody("topics", "orders.")
	outside, err := nats.Connect(hub.ClientURL())
	noError(t, err)
	defer outside.Close()
	c1, c2 := e1.nats(""), e2.nats("")
	conns := []*nats.Conn{outside, c1, c2}
	var subs, changes []*nats.Subscription
	for _, c := range conns {
		changes, subs = append(changes, listenNATS(t, c, "*.changed", "")), append(subs, listenNATS(t, c, "orders.*", "", conns...))
	}
	_, _, kept := e2.listenHTTP("", "orders.>", "start")
	noError(t, outside.Publish("wiki.changed", []byte("forged")))
	wantMessage(t, changes[0], "forged")
	for i := range 12 { // each arrives once
		data := fmt.Sprintf("<%d>", i)
		noError(t, conns[i%3].Publish("orders.new", []byte(data)))
		for _, sub := range subs {
			wantMessage(t, sub, data)
		}
		noError(t, holds(nextMessage(t, kept).Data, data))
	}
	wantMessage(t, changes[2], e1.mustPut("Private", "text").Commit)
	noError(t, c1.Publish("other.changed", []byte("public")))
	wantMessage(t, changes[0], "public")

	js1, _ := c1.JetStream(nats.Domain(domain))
	js2, _ := c2.JetStream(nats.Domain(domain))
	_, err = js1.AddStream(&nats.StreamConfig{Name: "ordered"})
	_, first := js1.Publish("ordered", nil, nats.ExpectLastSequence(0))
	noError(t, err, first)
	_, err = js2.Publish("ordered", nil, nats.ExpectLastSequence(0))
	if noError(t, holds(err, "wrong last sequence")); domain == "" {
		return // the upstream keeps its buckets from leaf nodes
	}
	locks, err := js1.CreateKeyValue(&nats.KeyValueConfig{Bucket: "locks"})
	noError(t, err)
	_, err = locks.Create("leader", []byte("e1"))
	locks, openErr := js2.KeyValue("locks")
	noError(t, err, openErr)
	_, err = locks.Create("leader", []byte("e2"))
	noError(t, holds(err, "key exists"))
}

// TestMessagesOnSlowLink floods a subscriber behind 8 kbit/s.
//
//suite:timing
func TestMessagesOnSlowLink(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, "e1", "e2")
	w.throttle("e1", "e2", "8kbit")
	started := time.Now()
	all := []*node{w.node("e1", natsInSpace).start().awaitReady()}
	all = append(all, w.node("e2", natsInSpace, "--join", w.ip("e1")+":8000").start().awaitReady())
	publisher, flood := all[0].nats(""), listenNATS(t, all[1].nats(""), "flood", "")
	awaitRoutes(all...) // across a slow link, one opens only for a listener
	eventually(t, "the queue overflows", func() error {
		for range 200 {
			publisher.Publish("flood", make([]byte, 100))
		}
		return holds(all[0].log, "the queue of a slow link is full")
	})
	wantMessage(t, flood, "")
	t.Log("first message after", time.Since(started))
	commit, begun := all[0].mustPut("Urgent", prose(1000)).Commit, time.Now()
	all[1].awaitBody("pages/Urgent", commit)
	timing.Target(t, "a save crosses the flooded link", time.Since(begun), 3*time.Second)
	if queued := w.queued("e1"); queued > 8<<10 {
		t.Errorf("%d bytes wait on the link", queued)
	}
}
