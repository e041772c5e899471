package wiki_test

import (
	"net/http/httptest"
	"strings"
	"testing"
)

// ask sends a request as it would come over the network.
func (w *world) ask(method, host, remote string, header ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, "/Page", strings.NewReader("text=x&action=save&base=current"))
	r.Host, r.RemoteAddr = host, remote
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	answer := httptest.NewRecorder()
	w.handler.ServeHTTP(answer, r)
	return answer
}

// TestHostIsChecked: a page whose name is made to point to this node gets nothing, not
// even a page that is in the cache.
func TestHostIsChecked(t *testing.T) {
	w := newWorld(t, func(c *settings) {
		c.Names, c.URLs, c.Proxies = []string{"E1"}, []string{"https://wiki.example"}, []string{"10.0.0.1"}
	})
	w.ask("POST", "localhost", "192.0.2.1:1")
	for host, want := range map[string]int{
		"localhost": 200, "LOCALHOST:8000": 200, "127.0.0.1:8000": 200, "[::1]:8000": 200, "[::1]": 200, "[fe80::1%25eth0]:80": 200, "192.168.1.7": 200,
		"e1:8000": 200, "e1.": 200, "wiki.example": 200, "wiki.example:443": 200, "": 200,
		"rebind.evil:8000": 421, "e1.evil": 421, "localhost.evil": 421, "127.0.0.1.evil": 421, "sub.wiki.example": 421, "evil:8000:8000": 421,
	} {
		if answer := w.ask("GET", host, "192.0.2.1:1"); answer.Code != want {
			t.Errorf("host %q: status %d, want %d", host, answer.Code, want)
		}
	}
	refused := w.ask("GET", "rebind.evil", "192.0.2.1:1", "X-Forwarded-Host", "wiki.example")
	wantStatus(t, refused, 421)
	wantBody(t, refused, "rebind.evil", "wiki.example", "--url http://rebind.evil")
	wantStatus(t, w.ask("GET", "127.0.0.1", "10.0.0.1:1", "X-Forwarded-Host", "rebind.evil"), 421)
	wantStatus(t, w.ask("GET", "backend", "10.0.0.1:1", "X-Forwarded-Host", "wiki.example"), 200)
}

// TestOriginBehindProxy: browsers on plain HTTP send only Origin, and some proxies drop
// the port from Host.
func TestOriginBehindProxy(t *testing.T) {
	w := newWorld(t, func(c *settings) {
		c.Names, c.URLs, c.Proxies = []string{"e1"}, []string{"http://wiki.lan:8080"}, []string{"10.0.0.1"}
	})
	wantStatus(t, w.ask("POST", "wiki.lan", "192.0.2.1:1", "Origin", "http://wiki.lan:8080"), 303)
	wantStatus(t, w.ask("POST", "127.0.0.1", "10.0.0.1:1", "X-Forwarded-Host", "wiki.lan:8080", "Origin", "http://wiki.lan:8080"), 303)
	refused := w.ask("POST", "127.0.0.1", "192.0.2.1:1", "Origin", "http://wiki.other")
	wantStatus(t, refused, 403)
	wantBody(t, refused, "http://wiki.other", "127.0.0.1", "Host header")
}

// TestMetricsBehindProxy: who comes through a proxy on this machine is not local.
func TestMetricsBehindProxy(t *testing.T) {
	w := newWorld(t, func(c *settings) { c.EditToken, c.Proxies = "secret token", []string{"127.0.0.1"} })
	get := func(header ...string) int {
		r := httptest.NewRequest("GET", "/-/metrics", nil)
		r.RemoteAddr = "127.0.0.1:1"
		for i := 0; i < len(header); i += 2 {
			r.Header.Set(header[i], header[i+1])
		}
		answer := httptest.NewRecorder()
		w.handler.ServeHTTP(answer, r)
		return answer.Code
	}
	if code := get(); code != 200 {
		t.Errorf("local: %d", code)
	}
	for _, header := range [][]string{{"X-Forwarded-For", "192.0.2.1"}, {"X-Forwarded-For", "127.0.0.1"}, {"X-Forwarded-For", "127.0.0.1, 192.0.2.1"}, {"Via", "1.1 proxy"}} {
		if code := get(header...); code != 401 {
			t.Errorf("through a proxy with %v: %d", header, code)
		}
	}
}

func TestProbesAcceptAnyHost(t *testing.T) {
	w := newWorld(t, func(c *settings) { c.Names = []string{"e1"} })
	for path, want := range map[string]int{"/-/healthz": 200, "/-/readyz": 200, "/-/healthz/../api/v1/status": 421, "/-/metrics": 421} {
		response := httptest.NewRecorder()
		w.handler.ServeHTTP(response, httptest.NewRequest("GET", "http://balancer.example"+path, nil))
		if response.Code != want {
			t.Errorf("%s: status %d, want %d", path, response.Code, want)
		}
	}
}
