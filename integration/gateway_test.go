package integration

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// serveEcho registers a program as the service echo at the first node, and waits until all nodes route to it.
func serveEcho(t *testing.T, program http.HandlerFunc, nodes ...*harness.Node) {
	t.Helper()
	server := httptest.NewServer(program)
	t.Cleanup(server.Close)
	body := fmt.Sprintf(`{"address":%q,"external":true,"check":{"ttl":"1h"}}`, server.Listener.Addr())
	if status, text, err := nodes[0].Do("PUT", "/-/api/v1/services/echo/one", harness.JSONBody, strings.NewReader(body)); err != nil || status/100 != 2 {
		t.Fatalf("register: %d %v %s", status, err, text)
	}
	for _, n := range nodes {
		timing.Eventually(t, n.Name+" routes to echo", func() error {
			if status, text, err := n.Do("GET", "/-/call/echo/", nil, nil); err != nil || status != http.StatusOK {
				return fmt.Errorf("%d %v %s", status, err, text)
			}
			return nil
		})
	}
}

// TestGatewayDuplex: a service that responds before it reads gets every byte of an upload, at its
// own node and through another one. The client sends the second half only once the response has begun.
func TestGatewayDuplex(t *testing.T) {
	t.Parallel()
	nodes := harness.Mesh(t, "e1", "e2")
	serveEcho(t, func(w http.ResponseWriter, r *http.Request) {
		control := http.NewResponseController(w)
		control.EnableFullDuplex()
		control.Flush()
		io.Copy(w, r.Body)
	}, nodes...)
	ctx, cancel := context.WithTimeout(t.Context(), timing.Patience)
	defer cancel()
	for _, n := range nodes {
		for size, length := range map[int]int64{3_000_000: -1, 200_000: 200_000} {
			data := harness.RandomBytes(size)
			rest, sender := io.Pipe()
			context.AfterFunc(ctx, func() { rest.Close() })
			r, _ := http.NewRequestWithContext(ctx, "POST", "http://"+n.Address+"/-/call/echo/", io.MultiReader(bytes.NewReader(data[:size/2]), rest))
			r.ContentLength = length
			response, err := n.Client.Do(r)
			if err != nil {
				t.Fatal(err)
			}
			go func() {
				sender.Write(data[size/2:])
				sender.Close()
			}()
			got, err := io.ReadAll(response.Body)
			response.Body.Close()
			if err != nil || !bytes.Equal(got, data) {
				t.Errorf("%s, Content-Length %d: %d of %d bytes came back: %v", n.Name, length, len(got), size, err)
			}
		}
	}
}

// TestGatewayScheme: services learn that the client uses HTTPS, but only from a trusted proxy.
func TestGatewayScheme(t *testing.T) {
	t.Parallel()
	plain := harness.NewNode(t, "e1").Start().AwaitReady()
	proxied := harness.NewNode(t, "e2", "--join", plain.Address, "--proxy", "127.0.0.1").Start().AwaitReady()
	serveEcho(t, func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.Header.Get("X-Forwarded-Proto")) }, plain, proxied)
	for n, want := range map[*harness.Node]string{plain: "http", proxied: "https"} {
		if _, got, err := n.Do("GET", "/-/call/echo/", map[string]string{"X-Forwarded-Proto": "https"}, nil); err != nil || string(got) != want {
			t.Errorf("%s: %q, %v, want %s", n.Name, got, err, want)
		}
	}
}
