package cli

import (
	"errors"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"syscall"
)

// Outside a node's container, a command knows only the node's --advertise address, which may lie across the Internet.
// Nobody has chosen to send the operator key there unencrypted.

var errNotNearby = errors.New("the operator key would cross the Internet unencrypted, to the node's --advertise address; " +
	"name a nearer one, such as --node http://127.0.0.1:8000, or run the command in the node's container")

// nearbyClient returns a client that connects only within this machine and private networks, and takes no proxy.
func nearbyClient() *http.Client {
	dialer := &net.Dialer{Control: func(_, address string, _ syscall.RawConn) error {
		to, err := netip.ParseAddrPort(address)
		if err == nil && !isNearby(to.Addr().Unmap()) {
			return errNotNearby
		}
		return err
	}}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.Proxy, transport.DialContext = nil, dialer.DialContext
	return &http.Client{Transport: transport}
}

// isNearby reports whether an address is this machine's, or is not routed on the Internet.
func isNearby(ip netip.Addr) bool {
	shared := netip.MustParsePrefix("100.64.0.0/10") // RFC 6598, which VPNs and clusters use
	if !ip.IsGlobalUnicast() || ip.IsPrivate() || shared.Contains(ip) {
		return true
	}
	own, _ := net.InterfaceAddrs() // without them, no public address counts as this machine's
	return slices.ContainsFunc(own, func(a net.Addr) bool {
		network, isIP := a.(*net.IPNet)
		return isIP && network.IP.Equal(ip.AsSlice())
	})
}
