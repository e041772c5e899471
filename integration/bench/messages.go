//go:build linux

package main

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
)

const (
	messageSize, messageWindow, messageWriters = 128, 10_000, 64

	messagesMethod = "Messages of 128 bytes from one nats.go client to another, counted on arrival, beside one bare nats-server. " +
		"Kept messages go through erwik's HTTP API. The idle figures are differences between a pair of nodes with `--nats` and one without; " +
		"the 20 s of traffic miss a route's heartbeat, which is one byte each way in 2 minutes."
)

// serveNATS is a bare nats-server.
func serveNATS(jetStream bool, dir string) error {
	s, err := server.NewServer(&server.Options{Host: "127.0.0.1", Port: -1, JetStream: jetStream, SyncAlways: true, StoreDir: dir})
	if err != nil {
		return err
	}
	s.Start()
	fmt.Printf("listening on http://%s\n", s.Addr())
	s.WaitForShutdown()
	return nil
}

// messageRig starts processes. After the first error it does nothing.
type messageRig struct {
	*bench
	started []*process
	err     error
}

func (r *messageRig) run(start func() (*process, error)) *process {
	if r.err == nil {
		var p *process
		if p, r.err = start(); r.err == nil {
			r.started = append(r.started, p)
			return p
		}
	}
	return &process{}
}

func (r *messageRig) stop() {
	for _, p := range r.started {
		p.stop()
	}
}

func (r *messageRig) erwik(name string, args ...string) *process {
	return r.run(func() (*process, error) { return r.node(name, args...) })
}

func (r *messageRig) broker(name string, args ...string) (p *process, address string) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if r.err = cmp.Or(r.err, err); err == nil {
		address = listener.Addr().String()
		listener.Close()
	}
	return r.erwik(name, append(args, "--nats", address)...), address
}

// traffic returns the bytes that a node has exchanged with others.
func (r *messageRig) traffic(p *process) (sum float64) {
	text, err := fetch("http://"+p.address+"/-/metrics", "erwik_sync_bytes_total")
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "erwik_sync_bytes_total") {
			bytes, _ := strconv.ParseFloat(strings.Fields(line)[1], 64)
			sum += bytes
		}
	}
	r.err = cmp.Or(r.err, err)
	return sum
}

// messagesBench is the part that measures the broker.
type messagesBench struct{ *bench }

func (b messagesBench) messages() error {
	release, err := b.released()
	if err != nil {
		return err
	}
	r, old := &messageRig{bench: b.bench}, &messageRig{bench: release}
	defer r.stop()
	defer old.stop()
	idle, _ := r.broker("idle1")
	r.broker("idle2", "--join", idle.address)
	plain := r.erwik("none1")
	r.erwik("none2", "--join", plain.address)
	first, near := r.broker("near")
	_, far := r.broker("far", "--join", first.address)
	oldFirst, oldNear := old.broker("released-near")
	old.broker("released-far", "--join", oldFirst.address)
	single, _ := r.broker("single")
	bare := r.run(func() (*process, error) { return b.limit("nats") })
	stream := r.run(func() (*process, error) { return b.limit("jetstream") })
	if err := cmp.Or(r.err, old.err); err != nil {
		return err
	}
	err = cmp.Or(b.keptMessages(single, stream), b.messagesOnOneNode(near, oldNear, bare))
	memory := idle.anonymous() - plain.anonymous()
	begin, before := time.Now(), r.traffic(idle)-r.traffic(plain)
	err = cmp.Or(err, b.messagesAcrossNodes(near, far, bare))
	time.Sleep(20*time.Second - time.Since(begin)) // five heartbeats of the mesh
	b.bar("traffic that a broker adds to an idle link", (r.traffic(idle)-r.traffic(plain)-before)/time.Since(begin).Seconds(), 5, "B/s", false)
	b.bar("anonymous memory that an idle broker adds", float64(memory)/(1<<20), 10, "MiB", false)
	return cmp.Or(err, r.err)
}

func (b messagesBench) messagesOnOneNode(ours, released string, bare *process) error {
	through := func(broker string) func() (result, error) {
		return func() (result, error) { return b.publishing(broker, broker) }
	}
	got, err := b.guardedRates(through(ours), through(released), through(bare.address))
	if err == nil {
		b.add(got.row("live messages on one node", "nats-server").inPlaceOf("a ratio ≥ 0.9"))
	}
	return err
}

func (b messagesBench) messagesAcrossNodes(from, to string, bare *process) error {
	return b.compareRates("live messages across nodes", "nats-server", 0.5,
		func() (result, error) { return b.publishing(from, to) },
		func() (result, error) { return b.publishing(bare.address, bare.address) })
}

// publishing keeps a few windows of messages in flight, and fails if one is lost.
func (b messagesBench) publishing(from, to string) (result, error) {
	publisher, err := nats.Connect(from)
	subscriber, subscriberErr := nats.Connect(to)
	defer publisher.Close()
	defer subscriber.Close()
	if err := cmp.Or(err, subscriberErr); err != nil {
		return result{}, err
	}
	received, windows, payload := 0, make(chan struct{}, 4), make([]byte, messageSize)
	subscriber.Subscribe("load", func(m *nats.Msg) {
		if m.Reply != "" {
			m.Respond(nil)
		} else if received++; received%messageWindow == 0 {
			<-windows
		}
	})
	for range 100 {
		if _, err := publisher.Request("load", nil, time.Second); err == nil {
			break
		}
		time.Sleep(20 * time.Millisecond)
	}
	begin, sent := time.Now(), 0
	for ; time.Since(begin) < b.length; sent += messageWindow {
		select {
		case windows <- struct{}{}:
		case <-time.After(10 * time.Second):
			return result{}, errors.New("no messages arrive")
		}
		for range messageWindow {
			publisher.Publish("load", payload)
		}
	}
	if _, err = publisher.Request("load", nil, 10*time.Second); len(windows) > 0 {
		err = errors.New("messages were lost")
	}
	return result{rate: float64(sent) / time.Since(begin).Seconds()}, err
}

func (b messagesBench) keptMessages(node, stream *process) error {
	admin := b.operatorOf(node, "single")
	admin.send(http.MethodPut, "retention/kept", "{}")
	post := func(_, i int, buf []byte) []byte {
		return fmt.Appendf(buf, "POST /-/api/v1/topics/kept HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%*d", messageSize, messageSize, i)
	}
	if admin.err != nil {
		return admin.err
	}
	streaming := func() (result, error) { return b.streaming(stream.address) }
	return b.compareRates("kept messages, 64 writers", "JetStream with `SyncAlways`", 1, b.loading(node, messageWriters, post), streaming)
}

func (b messagesBench) streaming(address string) (result, error) {
	conn, err := nats.Connect(address)
	if err != nil {
		return result{}, err
	}
	defer conn.Close()
	js, _ := conn.JetStream() // only options can fail
	if _, err := js.AddStream(&nats.StreamConfig{Name: "kept"}); err != nil {
		return result{}, err
	}
	var writers sync.WaitGroup
	var count atomic.Int64
	begin, errs, payload := time.Now(), make([]error, messageWriters), make([]byte, messageSize)
	for i := range errs {
		writers.Go(func() {
			for ; errs[i] == nil && time.Since(begin) < b.length; count.Add(1) {
				_, errs[i] = js.Publish("kept", payload)
			}
		})
	}
	writers.Wait()
	return result{rate: float64(count.Load()) / time.Since(begin).Seconds()}, cmp.Or(errs...)
}
