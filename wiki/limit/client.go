package limit

import (
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/secret/guess"
)

// Client names the client of a request: its address or, with IPv6, its network of 64
// bits.
func Client(r *http.Request) string { return guess.Client(r.RemoteAddr) }

// HostName returns a host without its port.
func HostName(host string) string {
	if name, _, err := net.SplitHostPort(host); err == nil {
		return name
	}
	return strings.Trim(host, "[]")
}

// Proxied reports whether a request shows that it has passed a proxy. A tunnel that only copies bytes leaves no trace.
func Proxied(r *http.Request) bool {
	hasHeader := func(name string) bool { return len(r.Header[name]) > 0 && r.Header[name][0] != "" }
	headers := []string{"X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-Ip", "Forwarded", "Via"}
	return slices.ContainsFunc(headers, hasHeader) || isRewritten(r)
}

// isRewritten recognizes a request that has passed a proxy without headers of its own. No browser speaks HTTP/1.0,
// asks to close its connection, or asks another host than that of its page and calls that the same origin. nginx asks to
// close what ends anyway, and with the usual lines for WebSockets, it asks for an upgrade to nothing.
func isRewritten(r *http.Request) bool {
	connection, isOld := r.Header.Get("Connection"), !r.ProtoAtLeast(1, 1)
	switch {
	case (isOld || r.Close) && strings.HasPrefix(r.UserAgent(), "Mozilla/"), isOld && connection == "close":
		return true
	case strings.EqualFold(connection, "upgrade") && r.Header.Get("Upgrade") == "":
		return true
	case r.Header.Get("Sec-Fetch-Site") != "same-origin":
		return false
	}
	page, err := url.Parse(r.Referer())
	return err == nil && page.Host != "" && !strings.EqualFold(page.Host, r.Host)
}
