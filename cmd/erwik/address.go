package main

import (
	"cmp"
	"fmt"
	"net"

	"github.com/spf13/cobra"

	"github.com/erwik/erwik/cmd/erwik/internal/addressfile"
)

// joinAddress returns the --join address of the node with the data directory dir, or a
// placeholder, and a warning if other machines cannot use it.
func joinAddress(dir string) (address, warning string) {
	host, port, ok := addressfile.Advertised(dir)
	switch {
	case !ok:
		return "HOST:PORT", ""
	case host == "":
		host = localAddress()
	case isLocal(host):
		ownHost, ownPort, _ := addressfile.Nearest(dir)
		flags := "--listen :" + ownPort
		if ownHost != host || ownPort != port {
			flags += " and an --advertise address that they can reach"
		}
		warning = fmt.Sprintf("Other machines cannot reach %s. If the new node runs on another machine, first start this one with %s.\n", host, flags)
	}
	return net.JoinHostPort(host, port), warning
}

// localAddress returns the address of this machine in its local network, or a placeholder.
func localAddress() string {
	all, err := net.InterfaceAddrs()
	if err != nil {
		return "THIS-MACHINE"
	}
	if conn, err := net.Dial("udp", "192.0.2.1:9"); err == nil { // sends nothing, and names the interface that leads outside
		all = append([]net.Addr{&net.IPNet{IP: conn.LocalAddr().(*net.UDPAddr).IP}}, all...)
		_ = conn.Close() // it has no data
	}
	for _, a := range all {
		if n, ok := a.(*net.IPNet); ok && n.IP.To4() != nil && n.IP.IsGlobalUnicast() {
			return n.IP.String()
		}
	}
	return "THIS-MACHINE"
}

// findNode makes a command with --data, but without --node, ask the node of that data
// directory.
func (a *app) findNode(c *cobra.Command) {
	data := c.Flags().Lookup("data")
	if data == nil || !data.Changed || c.Flags().Lookup("node") == nil || a.nodeIsNamed(c) {
		return
	}
	a.useNodeOf(data.Value.String())
}

// useNodeOf makes the command ask the node of a data directory, if that has noted its address.
func (a *app) useNodeOf(data string) {
	if host, port, ok := addressfile.Nearest(data); ok {
		a.node = "http://" + net.JoinHostPort(cmp.Or(host, "127.0.0.1"), port)
	}
}

// isLocal reports whether a host is this machine.
func isLocal(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}
