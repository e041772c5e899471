package services

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/authz"
)

// Locate tells where the machine with an address is. It is the only place that decides this, for pages, git, the
// gateway and NATS, and is cheap enough for each request.
func (s *Services) Locate(address netip.Addr) authz.Locality {
	address = address.Unmap().WithZone("")
	isInNet := func(network netip.Prefix) bool { return network.Contains(address) }
	switch {
	case s.isOwn(address):
		return authz.Local
	case slices.ContainsFunc(s.cfg.Nets, isInNet), slices.Contains(s.machines().nodes, address), s.gossip.isPeer(address):
		return authz.Inside
	}
	return authz.Outside
}

// machines holds the addresses of this machine, with their networks, and those of the nodes that can be reached.
type machines struct {
	own   []netip.Prefix
	nodes []netip.Addr
	read  time.Time
}

// machines returns addresses that are at most a second old. Reading them costs more than a DNS query.
func (s *Services) machines() *machines {
	m := s.knownMachines.Load()
	if m != nil && time.Since(m.read) <= time.Second {
		return m
	}
	m = &machines{read: time.Now()}
	all, _ := net.InterfaceAddrs() // without them, only loopback counts
	for _, a := range all {
		if p, err := netip.ParsePrefix(a.String()); err == nil {
			m.own = append(m.own, p)
		}
	}
	for _, node := range s.cfg.Mesh.Nodes() {
		if a, err := netip.ParseAddr(s.cfg.Mesh.AddressOf(node)); err == nil {
			m.nodes = append(m.nodes, a)
		}
	}
	s.knownMachines.Store(m)
	return m
}

// isOwn reports whether an address belongs to this machine.
func (s *Services) isOwn(a netip.Addr) bool {
	return a.IsLoopback() || slices.ContainsFunc(s.machines().own, func(p netip.Prefix) bool { return p.Addr() == a })
}

// resolvePeers looks up the machines of [Gossip.Peers]. A peer whose name cannot be resolved keeps its last addresses.
func (g *gossip) resolvePeers(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, connectTime)
	defer cancel()
	for _, peer := range g.cfg.Peers {
		host, _, _ := net.SplitHostPort(peer)
		addresses, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
		if err != nil {
			g.s.log.Debug("gossip", "resolve", peer, "err", err)
			continue
		}
		g.mu.Lock()
		g.peerAddresses[peer] = addresses
		g.mu.Unlock()
	}
}

// isPeer reports whether an address is that of one of [Gossip.Peers].
func (g *gossip) isPeer(address netip.Addr) bool {
	if len(g.cfg.Peers) == 0 {
		return false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, addresses := range g.peerAddresses {
		if slices.ContainsFunc(addresses, func(a netip.Addr) bool { return a.Unmap() == address }) {
			return true
		}
	}
	return false
}
