package node

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"slices"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/services"
	"github.com/erwik/erwik/storage"
)

// serviceMesh connects package services to the mesh.
type serviceMesh struct{ *cluster.Node }

func kindOf(t services.Topic) replicated.Kind {
	return map[services.Topic]replicated.Kind{services.Instances: replicated.KindInstance, services.Checks: replicated.KindCheck, services.Listings: replicated.KindListing}[t]
}

// Set implements services.Mesh.
func (m serviceMesh) Set(t services.Topic, key string, value []byte) error {
	return m.Node.Set(kindOf(t), key, value)
}

// List implements services.Mesh.
func (m serviceMesh) List(t services.Topic) []services.Fact {
	entries := m.Node.List(kindOf(t))
	all := make([]services.Fact, len(entries))
	for i, e := range entries {
		all[i] = services.Fact{Owner: e.Owner, Key: e.Key, Value: e.Value, Version: e.Incarnation<<20 + e.Version}
	}
	return all
}

// Nodes implements services.Mesh.
func (m serviceMesh) Nodes() []storage.NodeID { return m.Reachable() }

// Reaches implements services.Mesh.
func (m serviceMesh) Reaches(node storage.NodeID) bool { return slices.Contains(m.Reachable(), node) }

// AddressOf implements services.Mesh.
func (m serviceMesh) AddressOf(node storage.NodeID) string {
	for _, address := range m.AddressesOf(node) {
		if host, _, err := net.SplitHostPort(address); err == nil {
			return host
		}
	}
	return ""
}

// DialNode implements services.Mesh.
func (m serviceMesh) DialNode(ctx context.Context, node storage.NodeID) (net.Conn, error) {
	return m.Node.DialNode(ctx, node)
}

// serviceEvent is a change of an instance, for local readers.
type serviceEvent struct{ json, erlang []byte }

func newServiceEvent(st services.Status) serviceEvent {
	args := struct {
		Service string         `json:"service"`
		ID      string         `json:"id"`
		Node    string         `json:"node"`
		Address string         `json:"address"`
		State   services.State `json:"state"`
		Reason  string         `json:"reason"`
	}{st.Service, st.ID, st.Node, st.Address, st.State, st.Reason}
	text, _ := json.Marshal(map[string]any{"type": "service", "args": args}) // cannot fail for texts
	return serviceEvent{text, fmt.Appendf(nil, "{event, service, [{service, %q}, {id, %q}, {node, %q}, {address, %q}, {state, %s}]}", st.Service, st.ID, st.Node, st.Address, st.State)}
}

// Name implements server.Event.
func (serviceEvent) Name() string { return "service" }

// JSON implements server.Event.
func (e serviceEvent) JSON() []byte { return e.json }

// Erlang implements server.Event.
func (e serviceEvent) Erlang() []byte { return e.erlang }

// Commit implements server.Event.
func (serviceEvent) Commit() (storage.Hash, bool) { return storage.Hash{}, false }

// gossip returns how this node talks to programs outside the mesh.
func (n *Node) gossip() services.Gossip {
	return services.Gossip{Peers: n.cfg.RegistryPeers, Every: n.cfg.GossipInterval, FanOut: n.cfg.GossipFanOut, Own: func() string {
		for _, address := range n.member.AddressesOf(n.store.Node()) {
			return address
		}
		return ""
	}}
}

// openServices opens the registry of services, and DNS if it is wanted.
func (n *Node) openServices() error {
	s := &n.cfg
	nets, err := s.serviceNetworks()
	if err != nil {
		return err
	}
	n.services, err = services.Open(services.Config{
		Store: n.store, Mesh: serviceMesh{n.member}, FactsHash: n.member.ListHash, FactsChanged: n.member.ListChanged,
		Nets: nets, Gossip: n.gossip(), Logger: n.log, RoundTripTo: n.member.Topology().RoundTripTo,
		Publish: func(st services.Status) { n.feed.Publish(newServiceEvent(st)) },
	})
	if err != nil {
		return err
	}
	n.onClose(func() error { n.services.Close(); return nil })
	if err := n.member.HandleStream(cluster.StreamCalls, func(_ storage.NodeID, conn net.Conn) { n.services.ServeNode(conn) }); err != nil {
		return err
	}
	if s.DNS != "" {
		dns, err := n.services.OpenDNS(s.DNS)
		if err != nil {
			return fmt.Errorf("%w. Choose another address with --dns", err)
		}
		n.onClose(dns.Close)
		n.log.Info("DNS", "address", dns.Address())
	}
	return nil
}
