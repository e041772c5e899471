package node

import (
	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/node/doctor"
	"github.com/erwik/erwik/storage"
)

// twinFindings names the other nodes that run twice. To this one, both processes look like one node.
func twinFindings(member *cluster.Node, self storage.NodeID) []api.Finding {
	var names []string
	for _, entry := range member.List(replicated.KindTwin) {
		if entry.Owner != self { // its own alarm says so
			names = append(names, uniqueNames{member}.NameOf(entry.Owner))
		}
	}
	return doctor.TwinFindings(names)
}
