package services

import (
	"fmt"
	"net/netip"
	"slices"
)

// This file is about programs that must register again and again, and so drop out when the wiki is closed to them.

// NoteRefusal tells why the program at the address client may not register an instance. It counts only if that machine
// has registered the instance before.
func (s *Services) NoteRefusal(client, service, id, why string) {
	key := keyOf(s.self, service, id)
	from, err := netip.ParseAddr(client)
	if known := s.registration(key); err == nil && known != nil && known.Client == from.Unmap().WithZone("") {
		s.checks.refused(key, why)
	}
}

// Renewing names the programs that renew their entries in the mesh, by a TTL or by gossip, in order. It leaves out those
// that a user has registered at this node; of other nodes, it does not know that.
func (s *Services) Renewing() (programs []string) {
	for _, st := range s.withTTL() {
		if own := s.registration(st.key); own == nil || own.User == "" {
			programs = append(programs, fmt.Sprintf("%s (%s)", st.Service, st.Address))
		}
	}
	listed, _ := s.gossip.instances()
	for _, i := range listed {
		programs = append(programs, fmt.Sprintf("%s (%s)", i.Service, i.Address))
	}
	slices.Sort(programs)
	return slices.Compact(programs)
}

// withTTL returns the instances of all nodes that must register again.
func (s *Services) withTTL() (all []Status) {
	s.view.mu.RLock()
	defer s.view.mu.RUnlock()
	for _, instances := range s.view.services {
		for _, st := range instances {
			if st.Check.TTL != 0 {
				all = append(all, *st)
			}
		}
	}
	return all
}
