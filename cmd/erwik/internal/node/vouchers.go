package node

import (
	"slices"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cmd/erwik/internal/doctor"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// vouchersCapability says that a node can copy the history of a wiki that was restored under a new key. It is never
// activated, because older nodes misread nothing.
const vouchersCapability = "vouchers"

func (n *Node) voucherFindings() []api.Finding {
	vouched, err := n.store.Vouched()
	if err != nil {
		return doctor.RestoredHistory{Unreadable: err}.Findings()
	}
	history := doctor.RestoredHistory{Unsaved: vouched.Unsaved, BannedSigners: api.Map(vouched.BannedSigners, n.bannedName)}
	if len(vouched.Nodes) > 0 {
		history.Stuck, history.Unreadable = n.unableToCopy()
	}
	return history.Findings()
}

// unableToCopy names the nodes that do not know vouchers. It leaves out those that are seen to have everything, from
// a backup of their own.
func (n *Node) unableToCopy() ([]string, error) {
	older, _, err := n.capabilities.Lacking(vouchersCapability)
	peers := n.member.Health().Peers
	hasAll := func(name string) bool {
		return slices.ContainsFunc(peers, func(p cluster.PeerHealth) bool {
			return p.Name == name && p.State == mesh.StateAlive && p.Lacks == 0
		})
	}
	return slices.DeleteFunc(older, hasAll), err
}

// bannedName returns the name that `erwik network unban` takes.
func (n *Node) bannedName(id storage.NodeID) string {
	for _, ban := range n.store.Bans() {
		if ban.Node == id && ban.Name != "" {
			return ban.Name
		}
	}
	return id.String()
}

// banWarning says if a ban has hidden more than the later saves of its node.
func (n *Node) banWarning(id storage.NodeID) string {
	vouched, err := n.store.Vouched()
	if err != nil || !slices.Contains(vouched.BannedSigners, id) { // doctor reports the error
		return ""
	}
	return "only it had vouched for edits from before a restore, so these are hidden too. To get them back:  erwik network unban " + id.String()
}
