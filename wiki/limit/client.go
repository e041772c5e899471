package limit

import (
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// Client names the client of a request: its address or, with IPv6, its network of 64
// bits.
func Client(r *http.Request) string {
	host := HostName(r.RemoteAddr)
	address, err := netip.ParseAddr(host)
	if err != nil {
		return host
	}
	if address = address.Unmap(); address.Is4() {
		return address.String()
	}
	network, _ := address.WithZone("").Prefix(64) // fits every IPv6 address
	return network.String()
}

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
