package node

import (
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/cmd/erwik/internal/doctor"
	"github.com/erwik/erwik/internal/api"
)

// twinFindings names the other nodes that run twice. To this one, both processes look like one node.
func (n *Node) twinFindings() []api.Finding {
	var names []string
	for _, entry := range n.member.List(replicated.KindTwin) {
		if entry.Owner != n.store.Node() { // its own alarm says so
			names = append(names, uniqueNames{n.member}.NameOf(entry.Owner))
		}
	}
	return doctor.TwinFindings(names)
}
