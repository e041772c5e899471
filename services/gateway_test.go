package services

import (
	"net"
	"net/http"
	"testing"
)

// TestRedirects: a redirect within the service stays at the node, and gets the prefix once.
func TestRedirects(t *testing.T) {
	t.Parallel()
	m := newMesh()
	a, b := m.node(t, "a"), m.node(t, "b")
	program := a.program("one", steadyCheck, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Location", r.Header.Get("To"))
		w.WriteHeader(http.StatusFound)
	})
	_, port, _ := net.SplitHostPort(program.Listener.Addr().String())
	for _, n := range []*testNode{a, b} {
		n.await("one=passing")
		for _, tt := range []struct{ path, to, want string }{
			{"/", "/login", "/-/call/echo/login"},
			{"/", "/-/call/echo/login", "/-/call/echo/login"},
			{"/", "http://example.com/-/call/echo?x", "/-/call/echo?x"},
			{"/", "/-/call/echoes", "/-/call/echo/-/call/echoes"},
			{"/", program.URL + "/a%2Fb?x=1#y", "/-/call/echo/a%2Fb?x=1#y"},
			{"/", "http://localhost:" + port, "/-/call/echo/"},
			{"/", "http://0.0.0.0:" + port + "/login", "/-/call/echo/login"},
			{"/", "http://127.0.0.1:1/callback", "http://127.0.0.1:1/callback"},
			{"/", "https://example.org/", "https://example.org/"},
			{"", program.URL + "/login", "/login"},
			{"", program.URL + "//example.org", "/.//example.org"},
		} {
			if got := n.get("GET", tt.path, "To: "+tt.to).Header.Get("Location"); got != tt.want {
				t.Errorf("%s: %s becomes %s, want %s", n.name, tt.to, got, tt.want)
			}
		}
	}
}
