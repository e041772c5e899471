package carry

import (
	"fmt"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// recipients returns the members that get a delivery, this node included. It reports those that would misread one. They
// may still read the states: otherwise neither side would ever learn that the other has been upgraded.
func (v *visit) recipients() (all []storage.NodeID, err error) {
	outdated, err := v.cfg.Mesh.Outdated()
	if err != nil {
		return nil, err
	}
	for _, node := range v.cfg.Mesh.CountedMembers() {
		if node != v.self && v.refused[node] {
			continue
		}
		if why := v.checkRelease(node, outdated); why != nil {
			v.reportOutdated(node, why)
			v.outdated = append(v.outdated, node)
			continue
		}
		all = append(all, node)
	}
	v.outsiders = append(v.outsiders, v.outdated...)
	return all, nil
}

// servesOutdated reports whether a file is part of a delivery to a member for which this node writes none.
func (v *visit) servesOutdated(f *file) bool {
	return f.Kind != kindStates && slices.ContainsFunc(v.outdated, func(node storage.NodeID) bool {
		return node != f.writer && slices.Contains(f.To, node)
	})
}

// checkRelease returns why a member's release keeps it from getting deliveries, or nil. outdated are the members
// that the mesh knows to be below the minimum.
func (v *visit) checkRelease(node storage.NodeID, outdated []storage.NodeID) error {
	s := v.states[node]
	switch {
	case s == nil && slices.Contains(outdated, node):
		return v.cfg.Mesh.CheckCapabilities(nil)
	case s == nil, slices.Contains(v.cfg.Mesh.Reachable(), node) && !slices.Contains(outdated, node):
		return nil
	case api.IsOutdated(s.Members[0].Capabilities) && !slices.Contains(outdated, node) && node != v.lastWriter:
		return nil // it has been upgraded since it wrote its last stick
	}
	return v.cfg.Mesh.CheckCapabilities(s.Members[0].Capabilities)
}

// reportOutdated fails the visit if the stick has come from that member, and so is likely to go back to it.
func (v *visit) reportOutdated(node storage.NodeID, why error) {
	text := fmt.Sprintf("the stick has nothing for %s, because %v. The binary can travel on this stick", v.nameOf(node), why)
	if node == v.lastWriter {
		v.report.Refusals = append(v.report.Refusals, text)
	} else {
		v.warn("%s", text)
	}
}
