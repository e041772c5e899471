package layout

import (
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// Elsewhere returns an address of this wiki on each other node that a browser can reach: below the node's
// public URL, or else at its address in the mesh.
func (m Mesh) Elsewhere(r *http.Request, path string) (all []web.Link) {
	m.cache.nodes.mu.Lock()
	nodes := m.cache.nodes.nodes
	m.cache.nodes.mu.Unlock()
	scheme := "http://"
	if server.Secure(r) {
		scheme = "https://"
	}
	public := m.wiki.NodeInfo.PublicURLs()
	for _, n := range nodes {
		if n.State != "alive" {
			continue
		}
		for _, origin := range append(public[n.ID], scheme+n.Address) {
			if leadsAway(r, origin) {
				all = append(all, web.Link{URL: origin + path, Text: n.Name})
				break
			}
		}
	}
	return all
}

// leadsAway reports whether the browser of a request can reach another node at an origin. Nodes behind one
// load balancer share a URL, and local addresses are of use only on the same machine.
func leadsAway(r *http.Request, origin string) bool {
	u, err := url.Parse(origin)
	if err != nil || strings.EqualFold(u.Host, r.Host) {
		return false
	}
	host := u.Hostname()
	if host == "" || net.ParseIP(host).IsUnspecified() {
		return false
	}
	return !isLoopback(host) || isLoopback(limit.HostName(r.Host))
}

// isLoopback reports whether a host is an address of the machine for itself.
func isLoopback(host string) bool {
	return host == "localhost" || net.ParseIP(host).IsLoopback()
}
