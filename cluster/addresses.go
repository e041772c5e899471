package cluster

import (
	"context"
	"errors"
	"fmt"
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
// advertises, the one that this node was told to join, and one at which it may be by now.
func (n *Node) candidates(id storage.NodeID, advertised []string) (all []string) {
	n.conns.mu.Lock()
	defer n.conns.mu.Unlock()
	for _, address := range slices.Concat([]string{n.conns.reached[id]}, advertised, []string{n.conns.joined[id], n.conns.hinted[id]}) {
		if address != "" && !slices.Contains(all, address) {
			all = append(all, address)
		}
	}
	return all
}

// otherNodeError says who has answered in the place of the node that was dialed.
type otherNodeError struct{ found, want storage.NodeID }

func (e otherNodeError) Error() string {
	return fmt.Sprintf("cluster: node %s… is at this address, not node %s…. If that one has moved, set its --advertise", e.found.Short(), e.want.Short())
}

// hintAddress learns from a member that has answered at the address of another, as after a power cut with DHCP. The
// handshake has ended before it proved its key, so the hint is tried last, and displaces no other address.
func (n *Node) hintAddress(address string, err error) {
	other, isOther := errors.AsType[otherNodeError](err)
	if !isOther || !n.cfg.Store.IsMember(other.found) {
		return
	}
	former := formerAddress(n.cfg.Store)
	n.conns.mu.Lock()
	defer n.conns.mu.Unlock()
	if other.found != n.self {
		n.conns.hinted[other.found] = address
	} else if n.conns.hinted[other.want] == "" { // the two may have swapped
		n.conns.hinted[other.want] = former
	}
}

// ownState names the address that this node had when it last dialed a neighbor with success.
const ownState = "own-address"

func formerAddress(store *storage.Store) string {
	kept, _ := store.ReadState(ownState) // it is only a hint
	if len(kept) == 0 {
		return ""
	}
	return string(kept[0].Value)
}

func (n *Node) rememberOwn() {
	store, own := n.cfg.Store, n.state.ownAddresses()
	if len(own) == 0 || own[0] == formerAddress(store) || store.DiskFull() {
		return
	}
	if err := store.PutStateUnsynced(storage.State{Name: ownState, Value: []byte(own[0])}); err != nil {
		n.log.Warn("store the own address", "err", err)
	}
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
