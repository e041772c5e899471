// Package upstream is the HTTP/1.1 client of proxies. It sends GET and HEAD requests without a body on the caller's
// goroutine, which saves the three handovers of [http.Transport], and leaves all others to that. net/http does all
// writing and parsing.
package upstream

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"os"
	"slices"
	"sync"
	"time"
)

const (
	// maxInterim bounds the 1xx responses to one request.
	maxInterim       = 5
	defaultMaxHeader = 1 << 20
	// idleTime is below that of ordinary servers, such as gunicorn's 2 s. A POST that crosses the server's close fails,
	// and cannot be repeated.
	idleTime = time.Second
)

// Pool is a transport that keeps its connections.
type Pool interface {
	http.RoundTripper
	CloseIdleConnections()
}

// Transport is an [http.RoundTripper] for http URLs. It has no goroutine of its own.
type Transport struct {
	*http.Transport // serves the other requests

	mu   sync.Mutex
	idle map[string][]*conn // by host; the last one was used last
}

// New takes the dialer and the limits from general, which needs DialContext and MaxIdleConnsPerHost.
// Its IdleConnTimeout does not apply.
func New(general *http.Transport) *Transport {
	general = general.Clone()
	general.IdleConnTimeout = idleTime
	return &Transport{Transport: general, idle: make(map[string][]*conn)}
}

// conn is a connection that one request uses at a time.
type conn struct {
	net.Conn
	host   string
	limit  io.LimitedReader
	in     *bufio.Reader
	out    *bufio.Writer
	expiry *time.Timer
}

// RoundTrip implements [http.RoundTripper].
func (t *Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	safe := r.Method == http.MethodGet || r.Method == http.MethodHead
	if !safe || r.Body != nil && r.Body != http.NoBody || len(r.Header["Upgrade"]) > 0 || !canPeek {
		return t.Transport.RoundTrip(r)
	}
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	if c := t.take(r.URL.Host); c != nil {
		// The server may have closed the connection just now. A safe request can be repeated.
		response, err := t.exchange(c, r)
		if err == nil || c.limit.N != t.maxHeader() || r.Context().Err() != nil || errors.Is(err, context.DeadlineExceeded) {
			return response, err
		}
	}
	raw, err := t.DialContext(r.Context(), "tcp", net.JoinHostPort(r.URL.Hostname(), cmp.Or(r.URL.Port(), "80")))
	if err != nil {
		return nil, err
	}
	c := &conn{Conn: raw, host: r.URL.Host, limit: io.LimitedReader{R: raw}, out: bufio.NewWriter(raw)}
	c.in = bufio.NewReader(&c.limit)
	return t.exchange(c, r)
}

func (t *Transport) maxHeader() int64 {
	return cmp.Or(t.MaxResponseHeaderBytes, defaultMaxHeader)
}

func (t *Transport) exchange(c *conn, r *http.Request) (*http.Response, error) {
	detach := context.AfterFunc(r.Context(), func() { c.Close() })
	if timeout := t.ResponseHeaderTimeout; timeout > 0 {
		c.SetDeadline(time.Now().Add(timeout))
	}
	c.limit.N = t.maxHeader()
	response, err := c.ask(r)
	if err != nil {
		detach()
		c.Close()
		if errors.Is(err, os.ErrDeadlineExceeded) {
			err = fmt.Errorf("no response in time: %w", context.DeadlineExceeded)
		} else if c.limit.N <= 0 {
			err = fmt.Errorf("the response header exceeds %d bytes", t.maxHeader())
		}
		return nil, cmp.Or(r.Context().Err(), err)
	}
	c.limit.N = math.MaxInt64
	c.SetDeadline(time.Time{})
	b := &body{from: response.Body, t: t, c: c, detach: detach, reusable: !response.Close && !r.Close}
	if response.Body == http.NoBody {
		b.finish(true)
	} else {
		response.Body = b
	}
	return response, nil
}

// ask returns the final response to a request.
func (c *conn) ask(r *http.Request) (*http.Response, error) {
	if err := cmp.Or(r.Write(c.out), c.out.Flush()); err != nil {
		return nil, err
	}
	for range maxInterim + 1 {
		response, err := http.ReadResponse(c.in, r)
		if err != nil || response.StatusCode >= 200 {
			return response, err
		}
		if response.StatusCode < 100 || response.StatusCode == http.StatusSwitchingProtocols {
			break
		}
		if trace := httptrace.ContextClientTrace(r.Context()); trace != nil && trace.Got1xxResponse != nil {
			if err := trace.Got1xxResponse(response.StatusCode, textproto.MIMEHeader(response.Header)); err != nil {
				return nil, err
			}
		}
	}
	return nil, errors.New("the server sent no final response")
}

// take returns an idle connection on which nothing has arrived, or nil. Stray bytes would pass for the next response.
func (t *Transport) take(host string) *conn {
	for {
		c := t.pop(host)
		if c == nil || c.expiry.Stop() && quiet(c.Conn) {
			return c
		}
		c.Close()
	}
}

func (t *Transport) pop(host string) (c *conn) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if idle := t.idle[host]; len(idle) > 0 {
		c, t.idle[host] = idle[len(idle)-1], idle[:len(idle)-1]
	} else {
		delete(t.idle, host)
	}
	return c
}

func (t *Transport) keep(c *conn) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.idle[c.host]) >= t.MaxIdleConnsPerHost {
		return false
	}
	if t.idle[c.host] = append(t.idle[c.host], c); c.expiry == nil {
		c.expiry = time.AfterFunc(t.IdleConnTimeout, func() { t.expire(c) })
	} else {
		c.expiry.Reset(t.IdleConnTimeout)
	}
	return true
}

func (t *Transport) expire(c *conn) {
	c.Close()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.idle[c.host] = slices.DeleteFunc(t.idle[c.host], func(other *conn) bool { return other == c })
	if len(t.idle[c.host]) == 0 {
		delete(t.idle, c.host)
	}
}

// CloseIdleConnections is that of [http.Transport].
func (t *Transport) CloseIdleConnections() {
	t.Transport.CloseIdleConnections()
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, idle := range t.idle {
		for _, c := range idle {
			c.expiry.Stop()
			c.Close()
		}
	}
	clear(t.idle)
}
