package server

import (
	"net/http"
	"net/netip"

	"github.com/erwik/erwik/internal/authz"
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
	case limit.Proxied(r), locality == authz.Local && g.asksOtherMachine(r):
		return authz.Outside
	}
	return locality
}

// asksOtherMachine reports whether a request is for an IP address that is not this machine's. It has then come through a
// forwarded port, such as that of a rootless container, whose connections seem to begin here.
func (g *Guard) asksOtherMachine(r *http.Request) bool {
	host, err := netip.ParseAddr(limit.HostName(r.Host))
	return err == nil && !host.IsUnspecified() && g.locate(host) != authz.Local
}

// locateLoopback stands in for [Config.Locate].
func locateLoopback(address netip.Addr) authz.Locality {
	if address.Unmap().IsLoopback() {
		return authz.Local
	}
	return authz.Outside
}
