package cluster

import (
	"crypto/tls"
	"encoding/asn1"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// A node shows its capabilities in its certificate, so that a neighbor can refuse it before anything is exchanged. It
// requires [api.MinimumCapability] of all others, and each capability that a record of [api.CapabilityRecords] names.

// ownCapabilities are those of this release.
const ownCapabilities = minimumCapabilities + " " + api.MeshVersion

// minimumCapabilities are those of the minimum release. None may go: a node of that release refuses a neighbor without an
// activated one, and gives it no blobs, buckets or votes over wide links.
const minimumCapabilities = "records access runtime sharing kv clock epoch logins apps vouchers quiet mounts erase together " +
	"pipeline erase-choices volumes h2c wide-votes large-files layouts holdings marked-bans external-users"

// capabilitiesID marks that extension of a certificate.
var capabilitiesID = asn1.ObjectIdentifier{2, 999, 2}

// requiredState names the stored list of required capabilities. So no ban takes one back, and the minimum release
// obeys them all from its first moment after a rollback.
const requiredState = "required-capabilities"

type capabilities struct {
	storing sync.Mutex // orders the writes of requiredState; taken before mu

	mu       sync.Mutex // never held during a call of the store, whose watchers take it
	required []string
	shown    map[storage.NodeID][]string // by each member in its last handshake
}

func (n *Node) announcement() []byte { return []byte(strings.Join(n.cfg.Capabilities, " ")) }

// loadRequired also obeys the records that have come just before a crash. The watcher of the store must be in place.
func (n *Node) loadRequired() error {
	stored, err := n.cfg.Store.ReadState(requiredState)
	if err != nil {
		return err
	}
	var known []string
	for _, s := range stored {
		known = strings.Fields(string(s.Value))
	}
	all := append(slices.Clone(known), api.MinimumCapability)
	err = n.cfg.Store.Envelopes(format.RecordFolder(api.CapabilityRecords), func(_ string, content []byte) error {
		all = append(all, activatedBy(content)...)
		return nil
	})
	if err != nil {
		return err
	}
	for _, capability := range all {
		n.capabilities.require(capability)
	}
	if len(n.capabilities.listRequired()) > len(known) {
		n.storeRequired()
	}
	return nil
}

// activatedBy returns the capability that the content of a record names, or none.
func activatedBy(content []byte) []string {
	e, err := format.ParseEnvelope(content)
	if err != nil || len(e.Value) == 0 {
		return nil
	}
	return strings.Fields(e.Key)
}

// obeyActivations disconnects the neighbors that would misread what follows an activation. It runs in the watcher of the
// store, and so before any of these commits can be announced or pulled. It does not wait.
func (n *Node) obeyActivations(commits []storage.Committed) {
	for _, c := range commits {
		if c.Kind != storage.KindRecord || c.Hidden || !strings.HasPrefix(c.Path, format.RecordFolder(api.CapabilityRecords)) {
			continue
		}
		for _, capability := range activatedBy(c.Content) {
			if n.capabilities.require(capability) {
				n.dropLacking(capability)
				n.spawn(n.storeRequired)
			}
		}
	}
}

// dropLacking closes all connections with the nodes that have not shown a capability.
func (n *Node) dropLacking(capability string) {
	for _, peer := range n.conns.peers() {
		if shown, _ := n.capabilities.shownBy(peer); !slices.Contains(shown, capability) {
			n.disconnect(peer, errLacks(capability))
		}
	}
}

func (n *Node) storeRequired() {
	n.capabilities.storing.Lock()
	defer n.capabilities.storing.Unlock()
	list := strings.Join(n.capabilities.listRequired(), " ")
	if err := n.cfg.Store.PutState(storage.State{Name: requiredState, Value: []byte(list)}); err != nil {
		n.log.Warn("store the required capabilities", "err", err) // the next start tries again
	}
}

// IsActive reports whether any member has activated a capability.
func (n *Node) IsActive(capability string) bool {
	return slices.Contains(n.capabilities.listRequired(), capability)
}

// CheckCapabilities returns why a node with these capabilities gets nothing from this one, or nil.
func (n *Node) CheckCapabilities(announced []string) error {
	if api.IsOutdated(announced) {
		return errLacks(api.MinimumCapability)
	}
	for _, capability := range n.capabilities.listRequired() {
		if !slices.Contains(announced, capability) {
			return errLacks(capability)
		}
	}
	return nil
}

// checkCertificate returns why the far end of a handshake is refused. peerKey has accepted the state.
func (n *Node) checkCertificate(peer storage.NodeID, state tls.ConnectionState) error {
	var shown []string
	for _, e := range state.PeerCertificates[0].Extensions {
		if e.Id.Equal(capabilitiesID) {
			shown = strings.Fields(string(e.Value))
		}
	}
	err := n.CheckCapabilities(shown)
	if !n.cfg.Store.IsMember(peer) {
		return err
	}
	if isNews := n.capabilities.noteShown(peer, shown); isNews && err != nil {
		n.inbox.add(func(c *mesh.Core, _ mesh.Time) {
			n.alarm(mesh.Alarm{Kind: mesh.AlarmVersion, Node: peer, Text: c.NodeName(peer) + " is refused, because " + err.Error()})
		})
	}
	return err
}

// recheckLink drops a new link whose handshake has preceded an activation. On a slow line, seconds lie between the two.
func (n *Node) recheckLink(peer storage.NodeID) {
	shown, known := n.capabilities.shownBy(peer)
	if err := n.CheckCapabilities(shown); known && err != nil {
		n.hub.Drop(peer, err.Error())
	}
}

// errLacks is the refusal of a node. Its text follows the name of that node.
func errLacks(capability string) error {
	what := fmt.Sprintf("lacks %q, which the mesh uses", capability)
	if capability == api.MinimumCapability {
		what = api.RunsOutdated
	}
	return cause.Mark(fmt.Errorf("it %s: %s", what, api.ReplaceOutdated), cause.ErrLacksCapability)
}

// require reports whether the capability is new to the list.
func (c *capabilities) require(capability string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if slices.Contains(c.required, capability) {
		return false
	}
	c.required = append(c.required, capability)
	return true
}

func (c *capabilities) listRequired() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.required)
}

// noteShown reports whether the member has shown something else before, or nothing.
func (c *capabilities) noteShown(member storage.NodeID, shown []string) (isNews bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.shown == nil {
		c.shown = make(map[storage.NodeID][]string)
	}
	before, known := c.shown[member]
	c.shown[member] = shown
	return !known || !slices.Equal(before, shown)
}

func (c *capabilities) shownBy(member storage.NodeID) (shown []string, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	shown, known = c.shown[member]
	return shown, known
}

// forgetOutdated drops the handshakes that the present announcements of their nodes contradict.
func (c *capabilities) forgetOutdated(present map[storage.NodeID][]string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.shown, func(member storage.NodeID, shown []string) bool {
		return api.IsOutdated(shown) && !api.IsOutdated(present[member])
	})
}
