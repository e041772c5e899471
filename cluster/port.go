package cluster

import (
	"container/list"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
)

const recordHandshake = 0x16 // first byte of a TLS ClientHello

// Port is the listener of a node. It passes mesh protocols to the node, and
// everything else to the HTTP server.
type Port struct {
	listener net.Listener
	node     *Node
	https    *tls.Config // nil without a certificate
	log      *slog.Logger
	web      chan net.Conn
	refusals chan struct{}
	most     int // HTTP connections of one address; 0 means no limit
	trusted  func(host string) bool
	closed   chan struct{}
	once     sync.Once
	wg       sync.WaitGroup

	mu     sync.Mutex
	conns  map[net.Conn]bool // not yet HTTP
	silent list.List         // connections (net.Conn) that have asked for nothing yet, oldest first
	hands  list.List         // those in a TLS handshake, oldest first
	from   map[string]int    // running handshakes by address
	open   map[string]int    // HTTP connections by address
	all    int               // all HTTP connections
}

// PortConfig has the settings of a Port.
type PortConfig struct {
	HTTPS *tls.Config // nil without a certificate
	// From bounds the HTTP connections of one address; 0 means no limit. Trusted
	// reports addresses without this limit, such as a proxy. The default is loopback.
	From    int
	Trusted func(host string) bool
	Logger  *slog.Logger
}

// Loopback reports whether host is a loopback address.
func Loopback(host string) bool { return host == "127.0.0.1" || host == "::1" }

// OpenPort starts to accept connections of listener.
func OpenPort(listener net.Listener, node *Node, cfg PortConfig) *Port {
	p := &Port{
		listener: listener, node: node, https: cfg.HTTPS, log: cfg.Logger, most: cfg.From, trusted: cfg.Trusted,
		web: make(chan net.Conn), refusals: make(chan struct{}, maxRefusals),
		closed: make(chan struct{}), conns: make(map[net.Conn]bool), from: make(map[string]int), open: make(map[string]int),
	}
	if p.log == nil {
		p.log = slog.New(slog.DiscardHandler)
	}
	if p.trusted == nil {
		p.trusted = Loopback
	}
	p.wg.Go(p.accept)
	return p
}

// HTTP returns the listener for an HTTP server.
func (p *Port) HTTP() net.Listener { return webListener{p} }

type webListener struct{ p *Port }

func (w webListener) Accept() (net.Conn, error) {
	select {
	case c := <-w.p.web:
		return c, nil
	case <-w.p.closed:
		return nil, net.ErrClosed
	}
}

func (w webListener) Addr() net.Addr { return w.p.listener.Addr() }

// Close stops accepting connections. It leaves those of the mesh to the node.
func (w webListener) Close() error { return w.p.stop() }

func (p *Port) stop() error {
	var err error
	p.once.Do(func() {
		close(p.closed)
		err = p.listener.Close()
	})
	return err
}

// Close stops accepting connections, closes all that are not HTTP, and waits.
func (p *Port) Close() error {
	err := p.stop()
	p.mu.Lock()
	open := slices.Collect(maps.Keys(p.conns))
	p.mu.Unlock()
	for _, c := range open { // closing needs the lock
		c.Close()
	}
	p.wg.Wait()
	return err
}

func (p *Port) accept() {
	backoff := task.Backoff{First: 5 * time.Millisecond, Max: time.Second}
	failures := 0
	for {
		conn, err := p.listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil { // probably out of file descriptors
			p.log.Error("accept", "err", err)
			failures++
			select {
			case <-time.After(backoff.After(failures)):
			case <-p.closed:
				return
			}
			continue
		}
		failures = 0
		p.admit(conn)
	}
}

// admit accepts an HTTP connection if the limits allow it.
func (p *Port) admit(conn net.Conn) {
	c := &webConn{Conn: conn, port: p, host: addressOf(conn.RemoteAddr())}
	full, many := p.enter(c.host)
	switch {
	case full:
		p.node.count("connection_flood")
		p.refuse(conn, "503 Service Unavailable", "this node has too many connections")
	case many:
		p.node.count("connection_share")
		p.refuse(conn, "429 Too Many Requests", "your address has too many connections")
	default:
		p.wg.Go(func() { p.handle(c) })
	}
}

// addressOf returns the key under which an address is counted.
func addressOf(a net.Addr) string {
	host, _, err := net.SplitHostPort(a.String())
	if err != nil {
		return a.String()
	}
	ip, err := netip.ParseAddr(host)
	if err != nil || ip.Is4() || ip.Is4In6() || ip.IsLoopback() {
		return host
	}
	network, err := ip.WithZone("").Prefix(64)
	if err != nil {
		return host
	}
	return network.String()
}

func (p *Port) enter(host string) (full, many bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.all >= maxConnections {
		return true, false
	}
	if p.most > 0 && p.open[host] >= p.most && !p.trusted(host) {
		return false, true
	}
	p.all++
	p.open[host]++
	return false, false
}

func (p *Port) leave(host string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.all--
	if p.open[host]--; p.open[host] == 0 {
		delete(p.open, host)
	}
}

// Open returns the number of HTTP connections.
func (p *Port) Open() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.all
}

// refuse writes the reason of a refusal, unless too many are being written.
func (p *Port) refuse(conn net.Conn, status, why string) {
	select {
	case p.refusals <- struct{}{}:
	default:
		conn.Close()
		return
	}
	p.wg.Go(func() {
		defer func() { <-p.refusals }()
		defer conn.Close()
		conn.SetDeadline(time.Now().Add(refusalTime))
		var request [4096]byte // unread input would discard the answer
		if n, err := conn.Read(request[:]); err != nil || request[0] == recordHandshake && n > 0 {
			return
		}
		fmt.Fprintf(conn, "HTTP/1.1 %s\r\nRetry-After: %d\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s\n",
			status, 1+rand.IntN(4), len(why)+1, why)
	})
}

// track registers conn, so that Close closes it. It returns false if the port is
// closed.
func (p *Port) track(conn net.Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	select {
	case <-p.closed:
		return false
	default:
		p.conns[conn] = true
		return true
	}
}

func (p *Port) untrack(conn net.Conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.conns, conn)
}

// enqueue adds a connection to a list, and closes the oldest if there are too many. So those who
// stall give way to those who go on. remove may be called twice.
func (p *Port) enqueue(all *list.List, most int, conn net.Conn, count string) (remove func()) {
	p.mu.Lock()
	var oldest net.Conn
	if all.Len() >= most {
		oldest = all.Remove(all.Front()).(net.Conn)
	}
	e := all.PushBack(conn)
	p.mu.Unlock()
	if oldest != nil {
		oldest.Close() // its goroutine notices this and ends
		p.node.count(count)
	}
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		all.Remove(e) // no effect if already removed
	}
}

// handle reads the first byte and selects the protocol.
func (p *Port) handle(conn *webConn) {
	if !p.track(conn) {
		conn.Close()
		return
	}
	first := &peekedConn{Conn: conn}
	asked := p.enqueue(&p.silent, maxSilent, conn, "connection_silent")
	defer asked()
	conn.SetReadDeadline(time.Now().Add(firstByteTime))
	if _, err := conn.Read(first.byte[:]); err != nil {
		p.untrack(conn)
		conn.Close()
		return
	}
	conn.SetReadDeadline(time.Time{})
	first.held = true
	if first.byte[0] != recordHandshake {
		asked()
		p.untrack(conn)
		conn.paced()
		p.give(first)
		return
	}
	defer p.untrack(conn)
	if err := p.secure(first, conn, asked); err != nil {
		p.log.Debug("connection", "from", conn.RemoteAddr().String(), "err", err)
	}
}

// give passes a connection to the HTTP server.
func (p *Port) give(conn net.Conn) {
	select {
	case p.web <- conn:
	case <-p.closed:
		conn.Close()
	}
}

// secure completes the TLS handshake and serves the negotiated protocol. asked is called when the
// client has said what it wants.
func (p *Port) secure(conn net.Conn, web *webConn, asked func()) error {
	done := func() {}
	defer func() { done() }()
	conn.SetDeadline(time.Now().Add(handshakeTime))
	counted := &countedConn{Conn: conn}
	secure := tls.Server(counted, &tls.Config{MinVersion: tls.VersionTLS12, GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		asked()
		var err error
		if done, err = p.beginHandshake(conn); err != nil {
			return nil, err
		}
		if slices.ContainsFunc(hello.SupportedProtos, p.node.speaks) {
			counted.segments = segmentsOf(web.Conn)
		}
		return p.choose(hello)
	}})
	if err := secure.HandshakeContext(p.node.ctx); err != nil {
		p.node.count("handshake")
		if _, unknown := errors.AsType[unknownNodeError](err); unknown {
			p.node.health.refusedStranger(addressOf(conn.RemoteAddr()), err)
		}
		conn.Close()
		return fmt.Errorf("TLS handshake: %w", err)
	}
	conn.SetDeadline(time.Time{})
	done()
	if proto := secure.ConnectionState().NegotiatedProtocol; p.node.speaks(proto) {
		if peer, err := peerKey(secure.ConnectionState()); err == nil && p.node.cfg.Store.IsMember(peer) {
			counted.belongs(p.node.health.peer(peer)) // unknown nodes get no notes
			web.forget()
		}
		if tcp, ok := web.Conn.(*net.TCPConn); ok {
			tcp.SetKeepAlivePeriod(meshKeepAlive)
		}
		return p.node.serve(secure, proto)
	}
	web.paced()
	p.give(secure)
	return nil
}

// beginHandshake counts a running handshake. done ends it, and may be called twice.
func (p *Port) beginHandshake(conn net.Conn) (done func(), err error) {
	host, most := addressOf(conn.RemoteAddr()), maxHandshakesFrom
	if p.trusted(host) {
		most = maxHandshakesTrusted
	}
	p.mu.Lock()
	many := p.from[host] >= most
	if !many {
		p.from[host]++
	}
	p.mu.Unlock()
	if many {
		p.node.count("handshake_flood")
		return func() {}, fmt.Errorf("%d running handshakes from %s", most, host)
	}
	remove := p.enqueue(&p.hands, maxHandshakes, conn, "handshake_flood")
	return sync.OnceFunc(func() {
		remove()
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.from[host]--; p.from[host] == 0 {
			delete(p.from, host)
		}
	}), nil
}

func (p *Port) choose(hello *tls.ClientHelloInfo) (*tls.Config, error) {
	if i := slices.IndexFunc(hello.SupportedProtos, p.node.speaks); i >= 0 {
		return p.node.serverTLS(hello.SupportedProtos[i]), nil
	}
	if p.https == nil {
		return nil, errors.New("cluster: HTTPS is not configured; use http://, or start erwik with --acme, or --tls-cert and --tls-key")
	}
	return p.https, nil
}

// peekedConn returns the first byte again, which selected the protocol.
type peekedConn struct {
	net.Conn
	byte [1]byte
	held bool
}

func (c *peekedConn) Read(b []byte) (int, error) {
	if c.held && len(b) > 0 {
		c.held = false
		b[0] = c.byte[0]
		if len(b) == 1 {
			return 1, nil
		}
		n, _ := c.Conn.Read(b[1:]) // the next call returns the error
		return 1 + n, nil
	}
	return c.Conn.Read(b)
}

// NetConn returns the inner connection, for its socket options.
func (c *peekedConn) NetConn() net.Conn { return c.Conn }
