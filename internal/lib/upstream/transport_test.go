package upstream

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

const good = "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\ngood"

// rawServer sends first as its first response, and good ones after that. It counts its connections.
func rawServer(t *testing.T, first string, hangUp bool) (url string, conns *atomic.Int32) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	conns = new(atomic.Int32)
	var sent atomic.Bool
	serve := func(conn net.Conn) {
		defer conn.Close()
		for in := bufio.NewReader(conn); ; {
			if _, err := http.ReadRequest(in); err != nil {
				return
			} else if sent.Swap(true) {
				io.WriteString(conn, good)
			} else if io.WriteString(conn, first); hangUp {
				return
			}
		}
	}
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			conns.Add(1)
			go serve(conn)
		}
	}()
	return "http://" + listener.Addr().String(), conns
}

func newTransport(t *testing.T, timeout time.Duration) *Transport {
	transport := New(&http.Transport{
		DialContext: new(net.Dialer).DialContext, MaxIdleConnsPerHost: 1,
		MaxResponseHeaderBytes: 1 << 10, ResponseHeaderTimeout: timeout,
	})
	transport.IdleConnTimeout = time.Hour // these tests count connections, also on a slow machine
	t.Cleanup(transport.CloseIdleConnections)
	return transport
}

func TestIdleConnectionsEndBeforeTheServersDo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dials := 0
		dial := func(context.Context, string, string) (net.Conn, error) {
			dials++
			client, server := net.Pipe()
			go func() {
				for in := bufio.NewReader(server); ; io.WriteString(server, "HTTP/1.1 204 No Content\r\n\r\n") {
					if _, err := http.ReadRequest(in); err != nil {
						return
					}
				}
			}()
			return client, nil
		}
		transport := New(&http.Transport{DialContext: dial, IdleConnTimeout: time.Minute})
		defer transport.CloseIdleConnections()
		for _, step := range []struct {
			pause time.Duration
			dials int
		}{{0, 1}, {500 * time.Millisecond, 1}, {1900 * time.Millisecond, 2}} {
			time.Sleep(step.pause)
			response, err := (&http.Client{Transport: transport}).Post("http://app/", "", nil)
			if err != nil || dials != step.dials {
				t.Fatalf("after %s: got %d connections and %v, want %d", step.pause, dials, err, step.dials)
			}
			response.Body.Close()
		}
	})
}

// get returns up to 10 bytes of the body, or the error.
func get(ctx context.Context, transport *Transport, url string) string {
	r, _ := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	response, err := transport.RoundTrip(r)
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, 10))
	if err != nil {
		return err.Error()
	}
	return string(body)
}

func TestOnlyCleanConnectionsAreReused(t *testing.T) {
	const ok = "HTTP/1.1 200 OK\r\n"
	for name, c := range map[string]struct {
		first, want string
		hangUp      bool
		conns       int32
	}{
		"plain":       {good, "good", false, 1},
		"no body":     {"HTTP/1.1 204 No Content\r\n\r\n", "", false, 1},
		"chunked":     {ok + "Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n", "a", false, 1},
		"early hints": {"HTTP/1.1 103 Early Hints\r\n\r\n" + good, "good", false, 1},
		"closed":      {good, "good", true, 2},
		"stray bytes": {good + ok + "Content-Length: 4\r\n\r\nevil", "good", false, 2},
		"unread":      {ok + "Content-Length: 20\r\n\r\n0123456789", "0123456789", false, 2},
		"truncated":   {ok + "Content-Length: 9\r\n\r\nhalf", "unexpected EOF", true, 2},
		"huge header": {ok + "A: " + strings.Repeat("a", 2<<10), "the response header exceeds 1024 bytes", false, 2},
		"upgrade":     {"HTTP/1.1 101 Switching\r\n\r\n", "the server sent no final response", false, 2},
	} {
		url, conns := rawServer(t, c.first, c.hangUp)
		transport := newTransport(t, time.Minute)
		first, second := get(t.Context(), transport, url), get(t.Context(), transport, url)
		if first != c.want || second != "good" || conns.Load() != c.conns {
			t.Errorf("%s: %q, then %q, on %d connections", name, first, second, conns.Load())
		}
	}
}

func TestSilentServer(t *testing.T) {
	url, _ := rawServer(t, "", false)
	if got := get(t.Context(), newTransport(t, 10*time.Millisecond), url); !strings.HasPrefix(got, "no response in time") {
		t.Errorf("timeout: %q", got)
	}
	url, _ = rawServer(t, "", false)
	ctx, cancel := context.WithCancel(t.Context())
	time.AfterFunc(10*time.Millisecond, cancel)
	if got := get(ctx, newTransport(t, 0), url); !strings.Contains(got, "canceled") {
		t.Errorf("cancellation: %q", got)
	}
}
