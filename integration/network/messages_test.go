//go:build network

package network

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/message"
	"github.com/erwik/erwik/internal/lib/timing"
)

func TestMessagesSurviveFaults(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "e1", "e2", "e3")
	all := w.Brokers("e1", "e2", "e3")
	e1, e2, e3 := all[0], all[1], all[2]
	e1.MustOperate("topic", "keep", "log.>")
	var acknowledged sync.Map
	var number atomic.Int64
	publish := func(n *harness.Node, count int) {
		for ok := true; ok && count > 0; count-- {
			data := fmt.Sprint(number.Add(1))
			if ok = strings.HasPrefix(n.Exchange("", "POST", "topics/log.a", data), "200"); ok {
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
		n.AwaitBody("topics", "log.")
		n.Expect("POST", "topics/log.a", n.Name, `"copies":2`)
	}
	harness.AwaitEqual(t, all...)
	followed, _, following := e2.ListenHTTP("", "log.>", "start")

	var writers sync.WaitGroup
	for range 8 {
		writers.Go(func() { publish(e1, 1e6) })
	}
	timing.Eventually(t, "e1 is busy", func() error { return harness.Holds(number.Load() > 300, "true") })
	e1.Kill()
	writers.Wait()
	replayed, live, _ := e3.ListenHTTP("", "log.>", "start")
	harness.NoError(t, check(replayed), harness.Holds(live.Unreached, "[e1]"))
	e1.Address = ":8000"
	harness.AwaitRoutes(e1.Start().AwaitReady(), e2, e3)

	w.Cut("e3", "e1")
	w.Cut("e3", "e2")
	for i, n := range []*harness.Node{e1, e1, e1, e3} {
		n.Expect("PUT", "kv/b/k", fmt.Sprint("write ", i), "durable")
	}
	for _, n := range all {
		writers.Go(func() { publish(n, 20) })
	}
	writers.Wait()
	e3.Expect("POST", "topics/log.a", "alone", `"copies":1`)
	e3.Kill()
	w.Heal("e3", "e1")
	w.Heal("e3", "e2")
	e3.Address = ":8000"
	harness.AwaitRoutes(e1, e2, e3.Start().AwaitReady())
	for _, n := range all {
		n.AwaitBody("kv/b/k", "200 write 3")
		replayed, _, _ = n.ListenHTTP("", "log.>", "start")
		harness.NoError(t, check(replayed))
	}
	for check(followed) != nil {
		followed = append(followed, harness.NextMessage(t, following))
	}
	rest, _, _ := e1.ListenHTTP("", "log.>", replayed[99].Cursor)
	harness.NoError(t, check(append(replayed[:100], rest...)))
}

// TestMessagesOnSlowLink floods a subscriber behind 8 kbit/s.
//
//suite:timing
func TestMessagesOnSlowLink(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "e1", "e2")
	w.Throttle("e1", "e2", "8kbit")
	started := time.Now()
	all := []*harness.Node{w.Node("e1", harness.NATSFlag).Start().AwaitReady()}
	all = append(all, w.Node("e2", harness.NATSFlag, "--join", w.IP("e1")+":8000").Start().AwaitReady())
	publisher, flood := all[0].NATS(""), harness.ListenNATS(t, all[1].NATS(""), "flood", "")
	harness.AwaitRoutes(all...) // across a slow link, one opens only for a listener
	timing.Eventually(t, "the queue overflows", func() error {
		for range 200 {
			publisher.Publish("flood", make([]byte, 100))
		}
		return harness.Holds(all[0].Log, "the queue of a slow link is full")
	})
	harness.WantMessage(t, flood, "")
	t.Log("first message after", time.Since(started))
	commit, begun := all[0].MustPut("Urgent", harness.Prose(1000)).Commit, time.Now()
	all[1].AwaitBody("pages/Urgent", commit)
	timing.Target(t, "a save crosses the flooded link", time.Since(begun), 3*time.Second)
	if queued := w.Queued("e1"); queued > 8<<10 {
		t.Errorf("%d bytes wait on the link", queued)
	}
	wantGit(t, "", all...)
}

func endOf(events message.Events) (err error) {
	for err == nil {
		_, err = events.Next()
	}
	return err
}
