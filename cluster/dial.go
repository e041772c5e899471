package cluster

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/storage"
)

const (
	// handshakeTime is long, because a TLS handshake takes 13 s on a link of 2,000
	// bit/s.
	handshakeTime = 60 * time.Second
	// redialAfter is the time until a second connection attempt starts beside the
	// first. The time doubles with each further attempt.
	redialAfter = 3 * time.Second
	// If a dial waits longer than giveWayFrom for its first answer, it gives the
	// other end the time giveWay to open the link. It checks this every giveWayLook.
	giveWayFrom = 500 * time.Millisecond
	giveWay     = 1500 * time.Millisecond // shorter than firstByteTime, for the first byte on a slow link
	giveWayLook = 100 * time.Millisecond
	// meshKeepAlive is the interval of TCP keep-alive probes. Heartbeats detect dead
	// links sooner. The probes only keep address translators from dropping idle pull
	// connections, so they are rare.
	meshKeepAlive = 5 * time.Minute
	// callKeepAlive is that interval for a call to a service, on a link without cost.
	callKeepAlive = 10 * time.Second
)

var errLinked = errors.New("cluster: link already established")

type sparingKey struct{}

// sparing returns a context in which a dial opens one socket for each address, because it may cross a slow line.
func sparing(ctx context.Context) context.Context { return context.WithValue(ctx, sparingKey{}, true) }

// dialTCP connects to address. If the first attempt gets no answer for redialAfter,
// it starts more attempts beside it, and takes the first that succeeds. The reason is
// TCP: it repeats an unanswered first packet only after 1, 3, 7, 15 and 31 s. No
// attempt is cancelled, because an answer can take a minute on a busy slow link.
func dialTCP(ctx context.Context, address string) (net.Conn, error) {
	if ctx.Value(sparingKey{}) != nil {
		return (&net.Dialer{KeepAlive: meshKeepAlive}).DialContext(ctx, "tcp", address)
	}
	ctx, cancel := context.WithCancel(ctx)
	var tries sync.WaitGroup
	defer tries.Wait()
	defer cancel()
	type result struct {
		conn net.Conn
		err  error
	}
	done := make(chan result)
	running := 0
	try := func() {
		running++
		tries.Go(func() {
			conn, err := (&net.Dialer{KeepAlive: meshKeepAlive}).DialContext(ctx, "tcp", address)
			select {
			case done <- result{conn, err}:
			case <-ctx.Done():
				if conn != nil {
					conn.Close()
				}
			}
		})
	}
	wait := redialAfter
	again := time.NewTimer(wait)
	defer again.Stop()
	try()
	for {
		select {
		case r := <-done:
			running--
			if r.err == nil || running == 0 || !timedOut(r.err) {
				return r.conn, r.err
			}
		case <-again.C:
			try()
			wait *= 2
			again.Reset(wait)
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

func timedOut(err error) bool {
	var slow net.Error
	return errors.As(err, &slow) && slow.Timeout()
}

// dialTLS connects to address and verifies the keys of both ends.
func (n *Node) dialTLS(ctx context.Context, address, proto string, want storage.NodeID) (*tls.Conn, error) {
	return n.dialAddress(ctx, address, proto, want, func(time.Duration) {})
}

// dialAddress is dialTLS, and calls connected before the TLS handshake.
func (n *Node) dialAddress(ctx context.Context, address, proto string, want storage.NodeID, connected func(took time.Duration)) (*tls.Conn, error) {
	connecting, cancel := context.WithTimeout(ctx, handshakeTime)
	defer cancel()
	began := time.Now()
	conn, err := n.cfg.Dial(connecting, address)
	if err != nil {
		return nil, fmt.Errorf("dial %s: %w", address, err)
	}
	connected(time.Since(began))
	ctx, cancel = context.WithTimeout(ctx, handshakeTime+time.Since(began)) // it waits in the same queue
	defer cancel()
	if tcp, ok := conn.(*net.TCPConn); ok { // the kernel must not repeat the packets of an abandoned handshake
		tcp.SetLinger(0)
		defer tcp.SetLinger(-1)
	}
	if proto == protoLink && n.yieldToPeer(ctx, want, time.Since(began)) {
		conn.Close()
		return nil, errLinked
	}
	counted := &countedConn{Conn: conn, segments: segmentsOf(conn)}
	secure := tls.Client(counted, n.clientTLS(proto, want))
	if err := secure.HandshakeContext(ctx); err != nil {
		conn.Close()
		n.hintAddress(address, err)
		return nil, cause.Mark(fmt.Errorf("verify key of %s: %w", address, err), cause.ErrHandshake)
	}
	if peer, err := peerKey(secure.ConnectionState()); err == nil {
		counted.belongs(n.health.peer(peer))
	}
	n.sawOwn(conn.LocalAddr())
	if proto == protoLink {
		n.rememberOwn()
	}
	return secure, nil
}

// yieldToPeer reports whether the far end has opened the link in the meantime. After a
// network failure both ends dial at the same time, and one link would be discarded.
// So the node with the higher id waits for the other one.
func (n *Node) yieldToPeer(ctx context.Context, peer storage.NodeID, waited time.Duration) bool {
	_, up := n.hub.UpSince(peer)
	if up || waited < giveWayFrom || n.self.Compare(peer) < 0 {
		return up
	}
	look := time.NewTicker(giveWayLook)
	defer look.Stop()
	for end := time.Now().Add(giveWay); !up && time.Now().Before(end); _, up = n.hub.UpSince(peer) {
		select {
		case <-look.C:
		case <-ctx.Done():
			return false
		}
	}
	return up
}

// dialAny tries all addresses of a node. It calls connected when one of them responds. It opens one socket for
// each, because a link that looks fast may have just become slow.
func (n *Node) dialAny(ctx context.Context, id storage.NodeID, advertised []string, proto string, connected func()) (*tls.Conn, error) {
	return n.dialInTurn(sparing(ctx), id, advertised, proto, redialAfter, func(time.Duration) { connected() })
}

// dialInTurn is dialAny. It tries the next address if one has not responded within stagger.
func (n *Node) dialInTurn(
	ctx context.Context, id storage.NodeID, advertised []string, proto string, stagger time.Duration, connected func(took time.Duration),
) (*tls.Conn, error) {
	addresses := n.candidates(id, advertised)
	if len(addresses) == 0 {
		return nil, fmt.Errorf("dial node %s: no known address", id)
	}
	var attempts []attempt
	for _, address := range addresses {
		attempts = append(attempts, func(ctx context.Context, addressConnected func()) (*tls.Conn, error) {
			return n.dialAddress(ctx, address, proto, id, func(took time.Duration) {
				addressConnected()
				connected(took)
			})
		})
	}
	conn, winner, err := firstOf(ctx, stagger, attempts)
	if err == nil {
		n.remember(id, addresses[winner])
	}
	return conn, err
}

// isTLSAlert reports whether the far end has refused the handshake. crypto/tls has no exported type
// for the alerts that it receives.
func isTLSAlert(err error) bool {
	var op *net.OpError
	return errors.As(err, &op) && op.Op == "remote error"
}

// markAlert marks the error with which another node has refused this one's key. In TLS 1.3 that comes after the client's
// handshake. An earlier alert is from a program that does not speak the protocol, such as a proxy.
func markAlert(err error) error {
	if isTLSAlert(err) && !errors.Is(err, cause.ErrHandshake) {
		return cause.Mark(err, cause.ErrTurnedAway)
	}
	return err
}
