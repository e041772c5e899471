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

// Elsewhere returns links to path on the other live nodes, so that the sender of r can go on working if this node
// fails. For each node it takes the first usable origin, trying the node's public URLs before its address in the mesh;
// a node without one is left out. The nodes come from the cache that [Mesh.CachedState] fills, so build the screen's
// header first.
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

// leadsAway reports whether origin, such as "https://b.example", can take the browser that sent r to another node. It
// cannot if origin has the same host as r, as behind a shared load balancer, or an unspecified address such as 0.0.0.0.
// A loopback address counts only if r came to a loopback address too, because the browser is then on the same machine.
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

// isLoopback reports whether host, which has no port, is "localhost" or a loopback IP address such as 127.0.0.1.
func isLoopback(host string) bool {
	return host == "localhost" || net.ParseIP(host).IsLoopback()
}
