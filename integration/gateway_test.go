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
)

// serveEcho registers a program as the service echo at the first node, and waits until all nodes route to it.
func serveEcho(t *testing.T, program http.HandlerFunc, nodes ...*node) {
	t.Helper()
	server := httptest.NewServer(program)
	t.Cleanup(server.Close)
	body := fmt.Sprintf(`{"address":%q,"external":true,"check":{"ttl":"1h"}}`, server.Listener.Addr())
	if status, text, err := nodes[0].do("PUT", "/-/api/v1/services/echo/one", jsonBody, strings.NewReader(body)); err != nil || status/100 != 2 {
		t.Fatalf("register: %d %v %s", status, err, text)
	}
	for _, n := range nodes {
		eventually(t, n.name+" routes to echo", func() error {
			if status, text, err := n.do("GET", "/-/call/echo/", nil, nil); err != nil || status != http.StatusOK {
				return fmt.Errorf("%d %v %s", status, err, text)
			}
			return nil
		})
	}
}

// TestGatewayDuplex: a service that responds before it reads gets every byte of an upload, at its
// own node and through another one. The client sends the second half only once the response has begun.
func TestGatewayDuplex(t *testing.T) {
	nodes := mesh(t, "e1", "e2")
	serveEcho(t, func(w http.ResponseWriter, r *http.Request) {
		control := http.NewResponseController(w)
		control.EnableFullDuplex()
		control.Flush()
		io.Copy(w, r.Body)
	}, nodes...)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	for _, n := range nodes {
		for size, length := range map[int]int64{3_000_000: -1, 200_000: 200_000} {
			data := randomBytes(size)
			rest, sender := io.Pipe()
			context.AfterFunc(ctx, func() { rest.Close() })
			r, _ := http.NewRequestWithContext(ctx, "POST", "http://"+n.address+"/-/call/echo/", io.MultiReader(bytes.NewReader(data[:size/2]), rest))
			r.ContentLength = length
			response, err := n.client.Do(r)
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
				t.Errorf("%s, Content-Length %d: %d of %d bytes came back: %v", n.name, length, len(got), size, err)
			}
		}
	}
}

// TestGatewayScheme: services learn that the client uses HTTPS, but only from a trusted proxy.
func TestGatewayScheme(t *testing.T) {
	plain := newNode(t, "e1").start().awaitReady()
	proxied := newNode(t, "e2", "--join", plain.address, "--proxy", "127.0.0.1").start().awaitReady()
	serveEcho(t, func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.Header.Get("X-Forwarded-Proto")) }, plain, proxied)
	for n, want := range map[*node]string{plain: "http", proxied: "https"} {
		if _, got, err := n.do("GET", "/-/call/echo/", map[string]string{"X-Forwarded-Proto": "https"}, nil); err != nil || string(got) != want {
			t.Errorf("%s: %q, %v, want %s", n.name, got, err, want)
		}
	}
}
