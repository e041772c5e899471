package services

import (
	"cmp"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/erwik/erwik/storage"
)

// machine holds the addresses of this machine, with their networks.
type machine struct {
	addresses []netip.Prefix
	read      time.Time
}

// ownAddresses returns the addresses of this machine, at most a second old. Reading them costs more than a DNS query.
func (s *Services) ownAddresses() []netip.Prefix {
	m := s.machine.Load()
	if m == nil || time.Since(m.read) > time.Second {
		m = &machine{read: time.Now()}
		all, _ := net.InterfaceAddrs() // without them, only loopback counts
		for _, a := range all {
			if p, err := netip.ParsePrefix(a.String()); err == nil {
				m.addresses = append(m.addresses, p)
			}
		}
		s.machine.Store(m)
	}
	return m.addresses
}

// isOwn reports whether an address belongs to this machine.
func (s *Services) isOwn(a netip.Addr) bool {
	return a.IsLoopback() || slices.ContainsFunc(s.ownAddresses(), func(p netip.Prefix) bool { return p.Addr() == a })
}

// asker is a client that wants to reach instances.
type asker struct {
	address string // empty: some other machine
	here    bool   // on this machine
}

func (s *Services) newAsker(address string) asker {
	a, err := netip.ParseAddr(address)
	return asker{address, err == nil && s.isOwn(a.Unmap())}
}

// addressFor returns HOST:PORT at which a client reaches an instance. One that listens on its own machine only is
// reached at the address of its node, if at all.
func (s *Services) addressFor(by asker, st *Status) string {
	if st.outside == st.Address || by.here && st.owner == s.self {
		return st.Address
	}
	if st.outside != "" {
		return st.outside
	}
	return cmp.Or(s.outside(by.address, st.owner, st.Address), st.Address)
}

// outside returns the address of an instance for other machines, or "" if it is unknown.
func (s *Services) outside(client string, node storage.NodeID, address string) string {
	return replaceLoopback(address, func() netip.Addr { return s.nodeAddress(client, node) })
}

// replaceLoopback returns HOST:PORT with another host if it names loopback, or "" if that host is not valid.
func replaceLoopback(address string, host func() netip.Addr) string {
	a, err := netip.ParseAddrPort(address)
	if err != nil || !a.Addr().IsLoopback() {
		return address
	}
	if at := host(); at.IsValid() {
		return netip.AddrPortFrom(at, a.Port()).String()
	}
	return ""
}

// nodeAddress returns the address at which a client reaches a node. It is not valid if it is unknown.
func (s *Services) nodeAddress(client string, node storage.NodeID) netip.Addr {
	if a, err := netip.ParseAddr(s.cfg.Mesh.AddressOf(node)); err == nil || node != s.self {
		return a
	}
	from, _ := netip.ParseAddr(client)
	for _, own := range s.ownAddresses() {
		if own.Contains(from) {
			return own.Addr()
		}
	}
	// Without neighbors, only the way to the client shows the address of this machine. This sends nothing. The
	// address that stands for all others is from RFC 5737.
	conn, err := net.Dial("udp", net.JoinHostPort(cmp.Or(client, "192.0.2.1"), "9"))
	if err != nil {
		return netip.Addr{}
	}
	defer conn.Close()
	a, _ := netip.ParseAddrPort(conn.LocalAddr().String())
	return a.Addr().Unmap()
}
