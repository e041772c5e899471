package cluster

import (
	"context"
	"net"
	"slices"
	"strings"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/storage"
)

// reachedState, followed by a node's ID, names the stored address at which it was reached last.
// Behind a port forwarding, that address is not in the node's record.
const reachedState = "reached/"

// AddressesOf returns where other nodes reach a node: HOST:PORT each.
func (n *Node) AddressesOf(node storage.NodeID) (addresses []string) {
	n.do(func(c *mesh.Core, _ mesh.Time) {
		if r := c.EventRecord(node); r != nil {
			addresses = r.Addresses
		}
	})
	return addresses
}

// Dialable tries whether a node accepts a connection from this one, without a dial-back or a relay.
func (n *Node) Dialable(ctx context.Context, node storage.NodeID) bool {
	conn, err := n.dialAny(ctx, node, n.AddressesOf(node), protoCall, func() {})
	if err == nil {
		conn.Close()
	}
	return err == nil
}

// remember stores the address at which a node was reached.
func (n *Node) remember(id storage.NodeID, address string) {
	n.conns.mu.Lock()
	known := n.conns.reached[id] == address
	n.conns.reached[id] = address
	n.conns.mu.Unlock()
	if known {
		return
	}
	if err := n.cfg.Store.PutStateUnsynced(storage.State{Name: reachedState + id.String(), Value: []byte(address)}); err != nil {
		n.log.Warn("store the address of a node", "node", id.Short(), "err", err)
	}
}

func (n *Node) readReached() error {
	kept, err := n.cfg.Store.ReadState(reachedState)
	for _, s := range kept {
		if id, err := storage.ParseNodeID(strings.TrimPrefix(s.Name, reachedState)); err == nil {
			n.conns.reached[id] = string(s.Value)
		}
	}
	return err
}

// candidates returns the addresses to try for a node: the one that worked last, those that it
// advertises, and the one that this node was told to join.
func (n *Node) candidates(id storage.NodeID, advertised []string) (all []string) {
	n.conns.mu.Lock()
	defer n.conns.mu.Unlock()
	for _, address := range slices.Concat([]string{n.conns.reached[id]}, advertised, []string{n.conns.joined[id]}) {
		if address != "" && !slices.Contains(all, address) {
			all = append(all, address)
		}
	}
	return all
}

// foundAt notes which node is at an address of Config.Join. Such an address is often a host name,
// which outlasts the IP addresses that the node advertises.
func (n *Node) foundAt(id storage.NodeID, address string) {
	n.conns.mu.Lock()
	n.conns.joined[id] = address
	n.conns.mu.Unlock()
	n.remember(id, address)
}

// sawOwn advertises the local address of a connection with a neighbor. Configured addresses take
// precedence.
func (n *Node) sawOwn(local net.Addr) {
	tcp, ok := local.(*net.TCPAddr)
	host, port, err := net.SplitHostPort(n.cfg.Listen)
	if !ok || err != nil || n.cfg.Advertise != "" || host != "" && !net.ParseIP(host).IsUnspecified() {
		return
	}
	if n.state.addAddress(net.JoinHostPort(tcp.IP.String(), port)) {
		n.put(func(c *mesh.Core, now mesh.Time) {
			if err := n.setSelf(c, now); err != nil {
				n.log.Error("own address", "err", err)
			}
		})
	}
}

// addAddress adds an own address, drops those that the machine has lost, and reports whether the
// list has changed.
func (s *state) addAddress(address string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if slices.Contains(s.addresses, address) {
		return false
	}
	if assigned, err := net.InterfaceAddrs(); err == nil {
		s.addresses = slices.DeleteFunc(s.addresses, func(old string) bool { return !isAssigned(old, assigned) })
	}
	if len(s.addresses) >= events.MaxAddresses {
		return false
	}
	s.addresses = append(s.addresses, address)
	return true
}

func isAssigned(address string, assigned []net.Addr) bool {
	host, _, _ := net.SplitHostPort(address)
	ip := net.ParseIP(host)
	return ip.IsLoopback() || slices.ContainsFunc(assigned, func(a net.Addr) bool {
		network, ok := a.(*net.IPNet)
		return ok && network.IP.Equal(ip)
	})
}
