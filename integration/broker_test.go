package integration

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/internal/lib/message"
	"github.com/erwik/erwik/internal/route"
)

// This file has the helpers of the tests of messages and buckets.

// natsInSpace is the flag of a node that has a network namespace to itself.
const natsInSpace = "--nats=127.0.0.1:4222"

func vacantAddress(t testing.TB) *net.TCPAddr {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	noError(t, err)
	defer listener.Close()
	return listener.Addr().(*net.TCPAddr)
}

func noError(t testing.TB, errs ...error) {
	t.Helper()
	if err := cmp.Or(errs...); err != nil {
		t.Fatal(err)
	}
}

// holds returns an error unless the text of got contains want.
func holds(got any, want string) error {
	if !strings.Contains(fmt.Sprint(got), want) {
		return fmt.Errorf("got %.600q, want %q in it", fmt.Sprint(got), want)
	}
	return nil
}

// brokers starts a node with a broker on each host.
func (w *network) brokers(hosts ...string) (all []*node) {
	for i, host := range hosts {
		n := w.node(host, natsInSpace)
		if i > 0 {
			n.args = append(n.args, "--join", w.ip(hosts[0])+":8000")
		}
		all = append(all, n.start().awaitReady())
	}
	awaitRoutes(all...)
	return all
}

func awaitRoutes(nodes ...*node) {
	for _, n := range nodes {
		n.awaitBody("/-/metrics", fmt.Sprintf("\nerwik_broker_routes %d\n", len(nodes)-1))
	}
}

// exchange returns the status and body of a response. A relative path is below the API.
func (n *node) exchange(token, method, path, body string) string {
	if path[0] != '/' {
		path = route.V1 + path
	}
	header := map[string]string{"Content-Type": "application/json"}
	if token != "" {
		header["Authorization"] = "Bearer " + token
	}
	status, response, err := n.do(method, path, header, strings.NewReader(body))
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint(status, " ", string(response))
}

func (n *node) expect(method, path, body, want string) {
	n.t.Helper()
	noError(n.t, holds(n.exchange("", method, path, body), want))
}

func (n *node) awaitBody(path, want string) {
	n.t.Helper()
	eventually(n.t, n.name+" "+path, func() error { return holds(n.exchange("", "GET", path, ""), want) })
}

// Dial implements nats.CustomDialer.
func (n *node) Dial(network, address string) (net.Conn, error) {
	if n.space == "" {
		return net.Dial(network, address)
	}
	return dialIn(context.Background(), n.space, address)
}

func (n *node) dialNATS(token string) (*nats.Conn, error) {
	flag := n.args[slices.IndexFunc(n.args, func(arg string) bool { return strings.HasPrefix(arg, "--nats=") })]
	conn, err := nats.Connect(strings.TrimPrefix(flag, "--nats="), nats.SetCustomDialer(n), nats.Token(token), nats.NoReconnect(),
		nats.Timeout(patience), nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {}))
	n.t.Cleanup(conn.Close)
	return conn, err
}

func (n *node) nats(token string) *nats.Conn {
	n.t.Helper()
	conn, err := n.dialNATS(token)
	noError(n.t, err)
	return conn
}

// listenNATS subscribes, and waits until the servers of the publishers know of it.
func listenNATS(t testing.TB, conn *nats.Conn, pattern, queue string, publishers ...*nats.Conn) *nats.Subscription {
	t.Helper()
	sub, err := conn.QueueSubscribeSync(pattern, queue)
	noError(t, err, conn.Flush())
	for _, publisher := range publishers {
		probe, err := conn.Subscribe(nats.NewInbox(), func(m *nats.Msg) { m.Respond(nil) })
		noError(t, err)
		eventually(t, "the subscription spreads", func() error {
			_, err := publisher.Request(probe.Subject, nil, 2*time.Second)
			return err
		})
	}
	return sub
}

func wantMessage(t testing.TB, sub *nats.Subscription, want string) *nats.Msg {
	t.Helper()
	m, err := sub.NextMsg(patience)
	noError(t, err)
	noError(t, holds(string(m.Data), want))
	return m
}

// listenHTTP returns what a subscription delivers before it is live, and its further events.
func (n *node) listenHTTP(token, pattern, from string) (replayed []message.Message, live message.Notice, events message.Events) {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 2*patience)
	n.t.Cleanup(cancel)
	r, _ := http.NewRequestWithContext(ctx, "GET", "http://"+n.address+route.V1+"topics/"+url.PathEscape(pattern)+"?from="+from, nil)
	if r.Host = "localhost"; token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := n.client.Do(r)
	noError(n.t, err)
	for events = message.ReadEvents(response.Body); ; {
		e, err := events.Next()
		if noError(n.t, holds(response.Status, "200"), err); e.Name == "live" {
			return replayed, e.Notice, events
		} else if e.Name == "message" {
			replayed = append(replayed, e.Message)
		}
	}
}

// replay returns the payloads of the kept messages that a node can reach now.
func (n *node) replay(token, pattern string) (payloads []string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	address := "http://" + n.address + route.V1 + "topics/" + url.PathEscape(pattern) + "?from=start"
	r, err := http.NewRequestWithContext(ctx, "GET", address, nil)
	if err != nil {
		return nil, err
	}
	r.Header.Set("Authorization", "Bearer "+token)
	response, err := n.client.Do(r)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("replay: %s", response.Status)
	}
	events := message.ReadEvents(response.Body)
	for {
		e, err := events.Next()
		if err != nil || e.Name == "live" {
			return payloads, err
		}
		if e.Name == "message" {
			payloads = append(payloads, e.Data)
		}
	}
}

func nextMessage(t testing.TB, events message.Events) message.Message {
	t.Helper()
	for {
		e, err := events.Next()
		if noError(t, err); e.Name == "message" {
			return e.Message
		}
	}
}

func endOf(events message.Events) (err error) {
	for err == nil {
		_, err = events.Next()
	}
	return err
}
