package harness

import (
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
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/route"
)

// NATSFlag is the flag of a node that has a network namespace to itself.
const NATSFlag = "--nats=127.0.0.1:4222"

// Brokers starts a node with a broker on each host.
func (w *Network) Brokers(hosts ...string) (all []*Node) {
	for i, host := range hosts {
		n := w.Node(host, NATSFlag)
		if i > 0 {
			n.Args = append(n.Args, "--join", w.IP(hosts[0])+":8000")
		}
		all = append(all, n.Start().AwaitReady())
	}
	AwaitRoutes(all...)
	return all
}

// AwaitRoutes waits until the broker of each node is connected to those of all others.
func AwaitRoutes(nodes ...*Node) {
	for _, n := range nodes {
		n.AwaitBody("/-/metrics", fmt.Sprintf("\nerwik_broker_routes %d\n", len(nodes)-1))
	}
}

// Dial implements nats.CustomDialer.
func (n *Node) Dial(network, address string) (net.Conn, error) {
	if n.Namespace == "" {
		return net.Dial(network, address)
	}
	return DialIn(context.Background(), n.Namespace, address)
}

// DialNATS connects to the address of the node's --nats flag.
func (n *Node) DialNATS(token string) (*nats.Conn, error) {
	flag := n.Args[slices.IndexFunc(n.Args, func(arg string) bool { return strings.HasPrefix(arg, "--nats=") })]
	conn, err := nats.Connect(strings.TrimPrefix(flag, "--nats="), nats.SetCustomDialer(n), nats.Token(token), nats.NoReconnect(),
		nats.Timeout(timing.Patience), nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {}))
	n.T.Cleanup(conn.Close)
	return conn, err
}

// NATS is DialNATS for a connection that has to succeed.
func (n *Node) NATS(token string) *nats.Conn {
	n.T.Helper()
	conn, err := n.DialNATS(token)
	NoError(n.T, err)
	return conn
}

// ListenNATS subscribes, and waits until the servers of the publishers know of it.
func ListenNATS(t testing.TB, conn *nats.Conn, pattern, queue string, publishers ...*nats.Conn) *nats.Subscription {
	t.Helper()
	sub, err := conn.QueueSubscribeSync(pattern, queue)
	NoError(t, err, conn.Flush())
	for _, publisher := range publishers {
		probe, err := conn.Subscribe(nats.NewInbox(), func(m *nats.Msg) { m.Respond(nil) })
		NoError(t, err)
		timing.Eventually(t, "the subscription spreads", func() error {
			_, err := publisher.Request(probe.Subject, nil, 2*time.Second)
			return err
		})
	}
	return sub
}

// WantMessage demands that the next message has a text.
func WantMessage(t testing.TB, sub *nats.Subscription, want string) *nats.Msg {
	t.Helper()
	m, err := sub.NextMsg(timing.Patience)
	NoError(t, err)
	NoError(t, Holds(string(m.Data), want))
	return m
}

// ListenHTTP returns what a subscription delivers before it is live, and its further events.
func (n *Node) ListenHTTP(token, pattern, from string) (replayed []message.Message, live message.Notice, events message.Events) {
	n.T.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 2*timing.Patience)
	n.T.Cleanup(cancel)
	r, _ := http.NewRequestWithContext(ctx, "GET", "http://"+n.Address+route.V1+"topics/"+url.PathEscape(pattern)+"?from="+from, nil)
	if r.Host = "localhost"; token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := n.Client.Do(r)
	NoError(n.T, err)
	for events = message.ReadEvents(response.Body); ; {
		e, err := events.Next()
		if NoError(n.T, Holds(response.Status, "200"), err); e.Name == "live" {
			return replayed, e.Notice, events
		} else if e.Name == "message" {
			replayed = append(replayed, e.Message)
		}
	}
}

// NextMessage skips the events that are not messages.
func NextMessage(t testing.TB, events message.Events) message.Message {
	t.Helper()
	for {
		e, err := events.Next()
		if NoError(t, err); e.Name == "message" {
			return e.Message
		}
	}
}
