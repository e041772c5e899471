// Package memnet is a network in memory that stands in for TCP on loopback. Under testing/synctest, a goroutine
// that waits for it is durably blocked, so the fake clock advances; one that waits for a real socket stops the clock.
package memnet

import (
	"context"
	"net"
	"net/netip"
	"sync"
	"syscall"
)

// The range of the ports that a network picks by itself.
const (
	firstPort = 32768
	portCount = 1<<16 - firstPort
)

// Network connects dialers with listeners. Addresses have the form IP:PORT, and must match exactly.
// The zero value is ready to use.
type Network struct {
	mu        sync.Mutex
	listeners map[netip.AddrPort]*listener
	picked    int // how many ports
}

// Listen opens a listener. Port 0 picks a free port.
func (n *Network) Listen(address string) (net.Listener, error) {
	at, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, opError("listen", nil, err)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if at.Port() == 0 {
		at = n.pickPort(at.Addr())
	}
	if n.listeners[at] != nil {
		return nil, opError("listen", net.TCPAddrFromAddrPort(at), syscall.EADDRINUSE)
	}
	if n.listeners == nil {
		n.listeners = make(map[netip.AddrPort]*listener)
	}
	l := &listener{network: n, at: at, changed: sync.NewCond(&n.mu)}
	n.listeners[at] = l
	return l, nil
}

// Dial connects from 127.0.0.1. As with TCP, it does not wait until the listener accepts.
func (n *Network) Dial(ctx context.Context, address string) (net.Conn, error) {
	at, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, opError("dial", nil, err)
	}
	remote := net.TCPAddrFromAddrPort(at)
	if err := ctx.Err(); err != nil {
		return nil, opError("dial", remote, err)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.listeners[at]
	if l == nil {
		return nil, opError("dial", remote, syscall.ECONNREFUSED)
	}
	local := net.TCPAddrFromAddrPort(n.pickPort(netip.MustParseAddr("127.0.0.1")))
	up, down := newStream(), newStream()
	l.backlog = append(l.backlog, &conn{local: remote, remote: local, in: up, out: down})
	l.changed.Broadcast()
	return &conn{local: local, remote: remote, in: down, out: up}, nil
}

// DialContext is Dial in the form that [net/http.Transport] takes.
func (n *Network) DialContext(ctx context.Context, _, address string) (net.Conn, error) {
	return n.Dial(ctx, address)
}

// pickPort takes the ports in turn, so the address of a closed listener stays free for a restart.
func (n *Network) pickPort(ip netip.Addr) netip.AddrPort {
	for {
		at := netip.AddrPortFrom(ip, uint16(firstPort+n.picked%portCount))
		n.picked++
		if n.listeners[at] == nil {
			return at
		}
	}
}

// listener is guarded by the mutex of its network.
type listener struct {
	network *Network
	at      netip.AddrPort
	changed *sync.Cond
	backlog []*conn
	closed  bool
}

// Accept implements net.Listener.
func (l *listener) Accept() (net.Conn, error) {
	l.network.mu.Lock()
	defer l.network.mu.Unlock()
	for len(l.backlog) == 0 && !l.closed {
		l.changed.Wait()
	}
	if l.closed {
		return nil, opError("accept", l.Addr(), net.ErrClosed)
	}
	next := l.backlog[0]
	l.backlog = l.backlog[1:]
	return next, nil
}

// Close frees the address, and closes the connections that were not accepted.
func (l *listener) Close() error {
	l.network.mu.Lock()
	defer l.network.mu.Unlock()
	if l.closed {
		return opError("close", l.Addr(), net.ErrClosed)
	}
	l.closed = true
	delete(l.network.listeners, l.at)
	for _, c := range l.backlog {
		c.Close()
	}
	l.changed.Broadcast()
	return nil
}

// Addr implements net.Listener.
func (l *listener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.at) }

// opError wraps an error as package net does.
func opError(op string, address net.Addr, err error) error {
	return &net.OpError{Op: op, Net: "tcp", Addr: address, Err: err}
}
