package services

import (
	"cmp"
	"net"
	"net/netip"

	"github.com/erwik/erwik/storage"
)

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
	for _, own := range s.machines().own {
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
