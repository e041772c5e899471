package doctor

import (
	"fmt"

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
	for _, name := range h.BannedSigners {
		text := name + " is banned, so " + VoucherHasFallen
		do := fmt.Sprintf("check the pages. To take that back:  erwik network unban %s --data DIR", name)
		all = append(all, advise(api.LevelNote, about, text, do))
	}
	return all
}

// VoucherFindings reports on the history that came from a restore under a new key.
func VoucherFindings(store *storage.Store) []api.Finding {
	vouched, err := store.Vouched()
	if err != nil {
		return RestoredHistory{Unreadable: err}.Findings()
	}
	nameOf := func(id storage.NodeID) string { return bannedName(store, id) }
	history := RestoredHistory{Unsaved: vouched.Unsaved, BannedSigners: api.Map(vouched.BannedSigners, nameOf)}
	return history.Findings()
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
