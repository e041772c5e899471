package cluster

import (
	"crypto/tls"
	"encoding/asn1"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/erwik/erwik/cluster/internal/carried"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/storage"
)

// A node announces its capabilities in the replicated map, where all members see them, and in its
// certificate, so that a neighbor can refuse it before anything is exchanged.

// capabilitiesID marks that extension of a certificate.
var capabilitiesID = asn1.ObjectIdentifier{2, 999, 2}

// requiredState names the stored list of required capabilities.
const requiredState = "required-capabilities"

type capabilities struct {
	mu       sync.Mutex
	required []string
	shown    map[storage.NodeID][]string // by each member in its last handshake
}

func (n *Node) announcement() []byte { return []byte(strings.Join(n.cfg.Capabilities, " ")) }

func (n *Node) readRequired() error {
	stored, err := n.cfg.Store.ReadState(requiredState)
	for _, s := range stored {
		n.capabilities.required = strings.Fields(string(s.Value))
	}
	return err
}

// Announcements returns the capabilities of each node that can be reached, or is carried. Release 0.2.0 has none.
// A node whose announcement must still be on its way is left out.
func (n *Node) Announcements() map[storage.NodeID][]string {
	all, showedNone := make(map[storage.NodeID][]string), n.showedNone()
	n.syncCarried()
	n.do(func(c *mesh.Core, _ mesh.Time) {
		n.eachCarried(c, func(id storage.NodeID, m carried.Member) {
			if len(m.Capabilities) > 0 { // otherwise the writer of the state may not have heard them
				all[id] = slices.Clone(m.Capabilities)
			}
		})
		for _, id := range c.Reachable() {
			sameRelease := c.EventRecord(id).Version == n.cfg.Version
			if id == n.self || showedNone[id] || !sameRelease {
				all[id] = nil
			}
		}
		for _, e := range c.List(replicated.KindCapabilities) {
			all[e.Owner] = strings.Fields(string(e.Value))
		}
	})
	return all
}

// showedNone returns the members whose last handshake has shown no capability.
func (n *Node) showedNone() map[storage.NodeID]bool {
	n.capabilities.mu.Lock()
	defer n.capabilities.mu.Unlock()
	none := make(map[storage.NodeID]bool)
	for id, shown := range n.capabilities.shown {
		none[id] = len(shown) == 0
	}
	return none
}

// CountedMembers returns the members that are neither banned nor forgotten, this node included.
func (n *Node) CountedMembers() []storage.NodeID {
	members := n.cfg.Store.Members()
	n.do(func(c *mesh.Core, _ mesh.Time) {
		members = slices.DeleteFunc(members, func(id storage.NodeID) bool { return n.forgotten(c, id) })
	})
	return members
}

// Required returns the capabilities without which this node refuses others.
func (n *Node) Required() []string {
	n.capabilities.mu.Lock()
	defer n.capabilities.mu.Unlock()
	return slices.Clone(n.capabilities.required)
}

// Require refuses nodes without a capability from now on, also after a restart, and disconnects them.
func (n *Node) Require(capability string) error {
	lacking, err := n.addRequired(capability)
	for _, id := range lacking {
		n.conns.closePeer(id, errLacks(capability))
		n.closeStreams(id)
		n.hub.Drop(id, errLacks(capability).Error())
	}
	return err
}

// addRequired returns the members that are not known to have a newly required capability.
func (n *Node) addRequired(capability string) (lacking []storage.NodeID, err error) {
	c := &n.capabilities
	c.mu.Lock()
	defer c.mu.Unlock()
	if slices.Contains(c.required, capability) {
		return nil, nil
	}
	required := append(slices.Clip(c.required), capability)
	if err := n.cfg.Store.PutState(storage.State{Name: requiredState, Value: []byte(strings.Join(required, " "))}); err != nil {
		return nil, fmt.Errorf("require %s: %w", capability, err)
	}
	c.required = required
	return slices.DeleteFunc(n.cfg.Store.Members(), func(id storage.NodeID) bool { return id == n.self || slices.Contains(c.shown[id], capability) }), nil
}

// checkCapabilities returns why the far end of a handshake is refused. peerKey has accepted the state.
func (n *Node) checkCapabilities(peer storage.NodeID, state tls.ConnectionState) error {
	var shown []string
	for _, e := range state.PeerCertificates[0].Extensions {
		if e.Id.Equal(capabilitiesID) {
			shown = strings.Fields(string(e.Value))
		}
	}
	member, c := n.cfg.Store.IsMember(peer), &n.capabilities
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.shown == nil {
		c.shown = make(map[storage.NodeID][]string)
	}
	if member {
		c.shown[peer] = shown
	}
	for _, capability := range c.required {
		if !slices.Contains(shown, capability) {
			return errLacks(capability)
		}
	}
	return nil
}

func errLacks(capability string) error {
	err := fmt.Errorf("the mesh uses %q, which the node's release does not support; upgrade it", capability)
	return cause.Mark(err, cause.ErrLacksCapability)
}
