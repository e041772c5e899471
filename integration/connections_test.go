//go:build !darwin

// These tests connect from many addresses, and macOS has only 127.0.0.1.

package integration

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// dialFrom connects from an address of the loopback network.
func dialFrom(t *testing.T, from, to string) net.Conn {
	t.Helper()
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}, Timeout: timing.Patience}
	conn, err := d.Dial("tcp", to)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn
}

// TestSlowClients checks that very slow clients are disconnected, that slow ones are
// served, and that others notice neither.
func TestSlowClients(t *testing.T) {
	t.Parallel()
	a := harness.NewNode(t, "e1").Start().AwaitReady()
	a.Put("Page", "text")
	var dribblers []net.Conn
	for i := range 300 {
		conn := dialFrom(t, fmt.Sprintf("127.1.0.%d", 1+i/50), a.Address)
		head := []string{"G", "GET /Page HTTP/1.1\r\nHost: localhost\r\nX-Slow: ", "PUT /-/api/v1/pages/Slow HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 200000\r\n\r\n{"}[i%3]
		if _, err := io.WriteString(conn, head); err != nil {
			t.Fatal(err)
		}
		dribblers = append(dribblers, conn)
	}
	for i := range 50 {
		if _, _, err := a.Put(fmt.Sprintf("During-%d", i), "text"); err != nil {
			t.Fatal(err)
		}
	}
	// An honest one who sends some bytes now and then saves, after longer than a
	// header may take.
	body, _ := json.Marshal(map[string]any{"text": strings.Repeat("slow but honest\n", 40), "author": "Ann"})
	slow := dialFrom(t, "127.1.0.200", a.Address)
	fmt.Fprintf(slow, "PUT /-/api/v1/pages/Honest HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n", len(body))
	pace := time.NewTicker(time.Second)
	defer pace.Stop()
	for len(body) > 0 {
		n := min(len(body), 60)
		if _, err := slow.Write(body[:n]); err != nil {
			t.Fatal(err)
		}
		body = body[n:]
		<-pace.C
	}
	answer, err := http.ReadResponse(bufio.NewReader(slow), nil)
	if err != nil || answer.StatusCode != http.StatusCreated {
		t.Fatalf("the slow save: %v, %v", answer, err)
	}
	for i, conn := range dribblers {
		conn.SetReadDeadline(time.Now().Add(timing.Patience))
		if _, err := io.Copy(io.Discard, conn); isTimeout(err) {
			t.Fatalf("dribbler %d is still held", i)
		}
	}
}

func isTimeout(err error) bool {
	e, ok := err.(net.Error)
	return ok && e.Timeout()
}

// TestConnectionsOfOneAddress fills the connections of one address. It gets 429, others
// are served, and closed connections are free again.
func TestConnectionsOfOneAddress(t *testing.T) {
	t.Parallel()
	a := harness.NewNode(t, "e1", "--connections-from", "8", "--proxy", "127.2.0.9").Start().AwaitReady()
	ask := func(conn net.Conn) (int, string) {
		io.WriteString(conn, "GET /-/healthz HTTP/1.1\r\nHost: localhost\r\n\r\n")
		conn.SetReadDeadline(time.Now().Add(timing.Patience))
		answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil {
			return 0, err.Error()
		}
		defer answer.Body.Close()
		io.Copy(io.Discard, answer.Body)
		return answer.StatusCode, answer.Header.Get("Retry-After")
	}
	var held []net.Conn
	for range 8 {
		conn := dialFrom(t, "127.2.0.1", a.Address)
		if status, why := ask(conn); status != 200 {
			t.Fatalf("status %d %s", status, why)
		}
		held = append(held, conn)
	}
	if status, after := ask(dialFrom(t, "127.2.0.1", a.Address)); status != 429 || after == "" {
		t.Errorf("the ninth: status %d, Retry-After %q", status, after)
	}
	for _, from := range []string{"127.2.0.2", "127.0.0.1"} {
		if status, why := ask(dialFrom(t, from, a.Address)); status != 200 {
			t.Errorf("from %s: status %d %s", from, status, why)
		}
	}
	for range 20 {
		if status, why := ask(dialFrom(t, "127.2.0.9", a.Address)); status != 200 {
			t.Fatalf("from the proxy: status %d %s", status, why)
		}
	}
	held[0].Close()
	timing.Eventually(t, "a closed connection makes room", func() error {
		if status, why := ask(dialFrom(t, "127.2.0.1", a.Address)); status != 200 {
			return fmt.Errorf("status %d %s", status, why)
		}
		return nil
	})
}
