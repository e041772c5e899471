package server

import (
	"cmp"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/webserver"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/limit"
)

// localityOf returns where the sender of a request is. A proxy passes on the requests of others, so none of them is
// local, and it counts as inside only if a trusted proxy has named such a client.
func (g *Guard) localityOf(r *http.Request) authz.Locality {
	client, err := netip.ParseAddr(limit.HostName(r.RemoteAddr))
	if err != nil {
		return authz.Outside
	}
	locality := g.locate(client)
	switch isNamed, _ := r.Context().Value(viaProxy{}).(bool); {
	case isNamed:
		return min(locality, authz.Inside)
	case limit.Proxied(r), locality == authz.Local && g.wasForwarded(r):
		return authz.Outside
	case locality == authz.Local && webserver.HasConnected(r.Context()): // a proxy, or an app that calls services with a token
		return authz.Inside
	}
	return locality
}

// wasForwarded reports whether a request from this machine names an address that is not the one at which it has arrived:
// another IP address, as through the port of a rootless container, or another port, as through a proxy that passes Host
// on. Whoever names loopback is at their end of a tunnel of their own, and the names of services have no meaningful port.
func (g *Guard) wasForwarded(r *http.Request) bool {
	asked := url.URL{Scheme: "http", Host: r.Host}
	if r.Host == "" || route.IsLoopback(asked.String()) || strings.HasSuffix(strings.TrimSuffix(asked.Hostname(), "."), ".erwik") {
		return false
	}
	if address, err := netip.ParseAddr(asked.Hostname()); err == nil && g.locate(address) != authz.Local {
		return true
	}
	port := "80"
	if r.TLS != nil {
		port = "443"
	}
	arrived, isKnown := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	return isKnown && cmp.Or(asked.Port(), port) != strconv.Itoa(arrived.Port)
}

// locateLoopback stands in for [Config.Locate].
func locateLoopback(address netip.Addr) authz.Locality {
	if address.Unmap().IsLoopback() {
		return authz.Local
	}
	return authz.Outside
}
