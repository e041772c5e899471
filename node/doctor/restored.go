package doctor

import (
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// VoucherHasFallen says what the ban of a restored node does to the history in its backup.
const VoucherHasFallen = "its word on the history from before a restore no longer counts: edits that only it has vouched for " +
	"are hidden, and edits that only it knew as banned are shown"

// RestoredHistory is what a node knows about the history that came from a restore under a new key.
type RestoredHistory struct {
	Unreadable    error    // why nothing else is known
	Unsaved       error    // why this node could not vouch for it
	Stuck         []string // nodes of older releases that lack commits
	BannedSigners []string // banned nodes whose vouchers would change it
}

// Findings reports what keeps that history from other nodes, or from readers.
func (h RestoredHistory) Findings() (all []api.Finding) {
	const about = "restored history"
	if h.Unreadable != nil {
		all = append(all, advise(api.LevelAct, about, h.Unreadable.Error(), "check the disk"))
	}
	if h.Unsaved != nil {
		text := "this node could not vouch for the history in its backup, so other nodes cannot copy it: " + h.Unsaved.Error()
		all = append(all, advise(api.LevelAct, about, text, "free some space, and restart the node"))
	}
	if len(h.Stuck) > 0 {
		text := "these nodes run a release that cannot copy the history from before the restore: " + strings.Join(h.Stuck, ", ")
		all = append(all, advise(api.LevelAct, about, text, "upgrade them; until then, do not count them as copies"))
	}
	for _, name := range h.BannedSigners {
		text := name + " is banned, so " + VoucherHasFallen
		do := fmt.Sprintf("check the pages. To take that back:  erwik network unban %s --data DIR", name)
		all = append(all, advise(api.LevelNote, about, text, do))
	}
	return all
}

// VoucherFindings reports on the history that came from a restore under a new key. older names the nodes that do not
// know vouchers.
func VoucherFindings(store *storage.Store, member *cluster.Node, older func() ([]string, error)) []api.Finding {
	vouched, err := store.Vouched()
	if err != nil {
		return RestoredHistory{Unreadable: err}.Findings()
	}
	nameOf := func(id storage.NodeID) string { return bannedName(store, id) }
	history := RestoredHistory{Unsaved: vouched.Unsaved, BannedSigners: api.Map(vouched.BannedSigners, nameOf)}
	if len(vouched.Nodes) > 0 {
		names, err := older()
		history.Stuck, history.Unreadable = unableToCopy(member, names), err
	}
	return history.Findings()
}

// copyTolerance is how long, in seconds, an older node may lack commits before it counts as stuck.
const copyTolerance = 10

// unableToCopy names the nodes that do not know vouchers, and keep lacking commits. Others have the history from a
// backup of their own.
func unableToCopy(member *cluster.Node, older []string) []string {
	var stuck []string
	for _, p := range member.Health().Peers {
		lags := p.State == mesh.StateAlive && p.Lacks > 0 && p.LacksFor >= copyTolerance
		if lags && slices.Contains(older, p.Name) {
			stuck = append(stuck, p.Name)
		}
	}
	return stuck
}

// bannedName returns the name that `erwik network unban` takes.
func bannedName(store *storage.Store, id storage.NodeID) string {
	for _, ban := range store.Bans() {
		if ban.Node == id && ban.Name != "" {
			return ban.Name
		}
	}
	return id.String()
}
