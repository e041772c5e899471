package link

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/erwik/erwik/storage/format"
)

const (
	// MaxFrame is the largest frame in bytes.
	MaxFrame = 64 << 10
	// queueLength bounds the frames that wait for one link. The core sends one frame
	// at a time, so a full queue means a stalled connection. The link is then closed.
	queueLength = 64
	// handshakeTime is long, because the handshake of NATS waits three times in the
	// queue of a slow line.
	handshakeTime = 2 * time.Minute
	// writeTime bounds one write.
	writeTime = 5 * time.Minute
	// maxSubs bounds the subscriptions of one connection. Each needs two.
	maxSubs = 4
	// raceTime is the age up to which an existing link may come from a dial at the
	// same time. It grows with three times the duration of the dial. An older link is
	// left over from before a restart.
	raceTime  = 5 * time.Second
	tokenSize = 13
	localUser = "local"
)

// ErrClosed means that the hub or the link is closed.
var ErrClosed = errors.New("link: closed")

// Handler receives the events of links. Calls for one link are in order and do not
// overlap.
type Handler interface {
	Up(peer format.NodeID, rtt time.Duration, remote string)
	Frame(peer format.NodeID, frame []byte) // the handler owns the slice
	Down(peer format.NodeID, reason error)
	// Signal gets a short message about the connections between two neighbors. Signals travel beside the frames, and
	// in no order with them. It must not block, and owns the slice.
	Signal(peer format.NodeID, message []byte)
}

// Hub holds the links of this node.
type Hub struct {
	self    format.NodeID
	handler Handler
	log     *slog.Logger
	server  any // see serverOf
	local   *nats.Conn

	mu     sync.Mutex
	links  map[format.NodeID]*Link
	tokens map[string]format.NodeID // tokens of accepted links
	passes map[string]string        // password → user; for a single CONNECT
	closed bool
	wg     sync.WaitGroup
}

// token returns the part of the NATS subjects that identifies the dialer.
func token(id format.NodeID) string { return id.String()[:tokenSize] }

// Open starts the embedded server.
func Open(self format.NodeID, handler Handler, log *slog.Logger) (*Hub, error) {
	h := &Hub{
		self: self, handler: handler, log: log,
		links: make(map[format.NodeID]*Link), tokens: make(map[string]format.NodeID), passes: make(map[string]string),
	}
	srv, err := server.NewServer(&server.Options{
		ServerName: "erwik", DontListen: true, NoSigs: true, NoLog: true, NoSystemAccount: true,
		AuthTimeout: handshakeTime.Seconds(), WriteDeadline: writeTime,
		PingInterval: time.Hour, MaxPingsOut: 5, DisableShortFirstPing: true,
		MaxPending: 4 << 20, MaxPayload: MaxFrame, MaxControlLine: 1024, MaxSubs: maxSubs,
		CustomClientAuthentication: authenticator{h},
	})
	if err != nil {
		return nil, fmt.Errorf("start link server: %w", err)
	}
	h.server = srv
	srv.Start()
	h.local, err = nats.Connect("", nats.InProcessServer(srv), nats.UserInfo(localUser, h.pass(localUser)),
		nats.NoReconnect(), nats.Timeout(handshakeTime), nats.PingInterval(time.Hour))
	if err == nil {
		_, err = h.local.Subscribe("e.*", h.fromDialers)
	}
	if err == nil {
		_, err = h.local.Subscribe(signalToAcceptor+"*", h.signalFromDialer)
	}
	if err == nil { // otherwise the first message of a dialer could be lost
		err = h.local.FlushTimeout(handshakeTime)
	}
	if err != nil {
		srv.Shutdown()
		return nil, fmt.Errorf("connect to link server: %w", err)
	}
	return h, nil
}

// fromDialers receives frames of accepted links.
func (h *Hub) fromDialers(m *nats.Msg) {
	h.mu.Lock()
	peer, known := h.tokens[m.Subject[2:]]
	l := h.links[peer]
	h.mu.Unlock()
	if !known || l == nil {
		return
	}
	if len(m.Data) == 0 {
		l.up(0)
		return
	}
	l.frame(m.Data)
}

// pass returns a password for a single CONNECT of user.
func (h *Hub) pass(user string) string {
	pass := rand.Text()
	h.mu.Lock()
	defer h.mu.Unlock()
	h.passes[pass] = user
	return pass
}

// usePass deletes a password, and returns its user.
func (h *Hub) usePass(pass string) (user string, ok bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	user, ok = h.passes[pass]
	delete(h.passes, pass)
	return user, ok
}

// authenticator authenticates NATS connections. Each has a password that works only once,
// because a neighbor could send a second CONNECT.
type authenticator struct{ h *Hub }

func (a authenticator) Check(c server.ClientAuthentication) bool {
	user, ok := a.h.usePass(c.GetOpts().Password)
	if !ok {
		return false
	}
	if user == localUser {
		c.RegisterUser(&server.User{Username: localUser})
		return true
	}
	c.RegisterUser(&server.User{Username: user, Permissions: &server.Permissions{
		Publish:   &server.SubjectPermission{Allow: []string{"e." + user, signalToAcceptor + user}},
		Subscribe: &server.SubjectPermission{Allow: []string{"t." + user, signalToDialer + user}},
	}})
	return true
}

// add registers l, and closes an older link to the same peer. If both ends dialled at
// the same time, the link of the lower id stays, unless it has failed.
func (h *Hub) add(l *Link) error {
	h.mu.Lock()
	old := h.links[l.peer]
	if h.closed {
		h.mu.Unlock()
		return ErrClosed
	}
	if old != nil && old.working() && old.dialer().Compare(l.dialer()) < 0 && time.Since(old.born) < raceTime+3*old.took {
		h.mu.Unlock()
		return fmt.Errorf("%w: the peer has opened the link", ErrClosed)
	}
	l.took = time.Since(l.born)
	h.links[l.peer] = l
	if l.accepted {
		h.tokens[token(l.peer)] = l.peer
	}
	h.wg.Add(1)
	h.mu.Unlock()
	if old != nil {
		old.fail(fmt.Errorf("%w: replaced by a newer connection", ErrClosed))
		<-old.done
	}
	return nil
}

func (h *Hub) remove(l *Link) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.links[l.peer] == l {
		delete(h.links, l.peer)
		if l.accepted {
			delete(h.tokens, token(l.peer))
		}
	}
	h.wg.Done()
}

// Send sends a frame to peer, or drops it without a link. The caller must not change
// the frame afterwards. Calls must not overlap.
func (h *Hub) Send(peer format.NodeID, frame []byte) {
	if l := h.link(peer); l != nil {
		l.send(frame)
	}
}

// UpSince returns when the current link to peer was started.
func (h *Hub) UpSince(peer format.NodeID) (at time.Time, ok bool) {
	l := h.link(peer)
	if l == nil {
		return at, false
	}
	return l.born, true
}

// Drop closes the link to peer.
func (h *Hub) Drop(peer format.NodeID, reason string) {
	if l := h.link(peer); l != nil {
		l.fail(errors.New(reason))
	}
}

// Dial makes conn a link to peer. The caller has verified that peer is at the far
// end. If ctx ends before the link is up, conn is closed.
func (h *Hub) Dial(ctx context.Context, peer format.NodeID, conn net.Conn) error {
	l := newLink(h, peer, conn, false)
	defer context.AfterFunc(ctx, l.conn.abort)()
	down := make(chan struct{})
	nc, err := nats.Connect("nats://"+peer.String()[:8], nats.SetCustomDialer(onlyDialer{l.conn}), nats.NoReconnect(),
		nats.Timeout(handshakeTime), nats.FlusherTimeout(writeTime), nats.ReconnectOnFlusherError(),
		nats.PingInterval(time.Hour), nats.MaxPingsOutstanding(5), nats.IgnoreDiscoveredServers(), nats.SkipHostLookup(),
		nats.ClosedHandler(func(*nats.Conn) { close(down) }),
		nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) {
			h.log.Debug("link", "node", peer.Short(), "err", err)
		})) // else stderr
	if err != nil {
		conn.Close()
		return fmt.Errorf("start NATS with %s: %w", peer, err)
	}
	// The far end may have needed time before its first byte. So the round trip
	// starts with that byte.
	rtt := time.Since(l.born) - time.Duration(l.conn.firstByte.Load())
	if err := h.add(l); err != nil {
		l.conn.abort()
		nc.Close()
		return err
	}
	l.publish = func(frame []byte) error { return nc.Publish("e."+token(h.self), frame) }
	l.publishSignal = func(message []byte) error { return nc.Publish(signalToAcceptor+token(h.self), message) }
	l.stop = nc.Close
	l.up(rtt)
	_, err = nc.Subscribe("t."+token(h.self), func(m *nats.Msg) { l.frame(m.Data) })
	if err == nil {
		_, err = nc.Subscribe(signalToDialer+token(h.self), func(m *nats.Msg) { h.handler.Signal(peer, m.Data) })
	}
	if err == nil {
		err = l.publish(nil)
	}
	if err != nil {
		l.fail(err)
	}
	h.wg.Go(func() {
		select {
		case <-down:
			l.fail(net.ErrClosed)
		case <-l.done:
		}
	})
	go l.run()
	return nil
}

// Close closes all links, and waits until the handler knows.
func (h *Hub) Close() {
	h.mu.Lock()
	h.closed = true
	all := slices.Collect(maps.Values(h.links))
	h.mu.Unlock()
	for _, l := range all {
		l.fail(ErrClosed)
	}
	h.wg.Wait()
	h.local.Close()
	serverOf(h).Shutdown()
	serverOf(h).WaitForShutdown()
}

// onlyDialer passes an existing connection to nats.go.
type onlyDialer struct{ conn net.Conn }

func (d onlyDialer) Dial(string, string) (net.Conn, error) { return d.conn, nil }

// serverOf returns the NATS server. If a field or method named its type, each package that uses a Hub would compile
// the generic types of NATS again.
func serverOf(h *Hub) *server.Server { return h.server.(*server.Server) }
