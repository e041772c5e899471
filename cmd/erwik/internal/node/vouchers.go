package node

import (
	"slices"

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

// copyTolerance is how long, in seconds, an older node may lack commits before it counts as stuck.
const copyTolerance = 10

// unableToCopy names the nodes that do not know vouchers, and keep lacking commits. Others have the history from a
// backup of their own.
func (n *Node) unableToCopy() ([]string, error) {
	older, _, err := n.capabilities.Lacking(vouchersCapability)
	var stuck []string
	for _, p := range n.member.Health().Peers {
		lags := p.State == mesh.StateAlive && p.Lacks > 0 && p.LacksFor >= copyTolerance
		if lags && slices.Contains(older, p.Name) {
			stuck = append(stuck, p.Name)
		}
	}
	return stuck, err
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

// banWarning says if a ban has changed more than the later saves of its node.
func (n *Node) banWarning(id storage.NodeID) string {
	vouched, err := n.store.Vouched()
	if err != nil || !slices.Contains(vouched.BannedSigners, id) { // doctor reports the error
		return ""
	}
	return doctor.VoucherHasFallen + ". To take that back:  erwik network unban " + id.String()
}
