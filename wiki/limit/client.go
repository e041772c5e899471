package limit

import (
	"net"
	"net/http"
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

// Proxied reports whether a request has passed a proxy.
func Proxied(r *http.Request) bool {
	return slices.ContainsFunc([]string{"X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-Ip", "Forwarded", "Via"},
		func(name string) bool { return len(r.Header[name]) > 0 && r.Header[name][0] != "" })
}
