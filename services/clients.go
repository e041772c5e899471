package services

import (
	"net"
	"net/http"
	"net/netip"
	"sync"
)

// clientOf names the client at an IP address, for limits: an IPv6 client has a whole /64.
func clientOf(address string) string {
	a, err := netip.ParseAddr(address)
	if err != nil {
		return "unknown"
	}
	if a.Is4() {
		return address
	}
	if a = a.Unmap(); a.Is4() {
		return a.String()
	}
	return netip.PrefixFrom(a, 64).Masked().String()
}

// callerOf names the client of a call. The gateway that took the call has replaced the header.
func callerOf(r *http.Request) string { return clientOf(r.Header.Get("X-Forwarded-For")) }

// quota limits how much of a resource is in use, in all and by each client.
type quota struct {
	total, perClient int

	mu   sync.Mutex
	used int
	held map[string]int
}

func newQuota(total, perClient int) *quota {
	return &quota{total: total, perClient: perClient, held: make(map[string]int)}
}

// acquire takes one unit, if the limits allow it. Calling release more than once does no harm.
func (q *quota) acquire(client string) (release func(), ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.used == q.total || q.held[client] == q.perClient {
		return nil, false
	}
	q.used++
	q.held[client]++
	released := false
	return func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		if released {
			return
		}
		released = true
		q.used--
		if q.held[client]--; q.held[client] == 0 {
			delete(q.held, client)
		}
	}, true
}

func (q *quota) exhausted() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.used == q.total
}

// quotaListener closes the connections that exceed a quota.
type quotaListener struct {
	net.Listener
	quota   *quota
	refused func(client string)
}

// Accept implements net.Listener.
func (l quotaListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		host, _, _ := net.SplitHostPort(conn.RemoteAddr().String())
		if release, ok := l.quota.acquire(clientOf(host)); ok {
			return &quotaConn{conn, release}, nil
		}
		l.refused(host)
		conn.Close()
	}
}

type quotaConn struct {
	net.Conn
	release func()
}

// Close implements net.Conn.
func (c *quotaConn) Close() error {
	c.release()
	return c.Conn.Close()
}
