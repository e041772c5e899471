package audit

import (
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
)

// banEntries lists the bans of nodes, and their ends. Their commits are no records, and have no notes.
func banEntries(store *storage.Store) ([]entry, error) {
	changes, err := storage.BanChanges(store)
	return api.Map(changes, func(c storage.BanChange) entry {
		action := i18n.Format("banned the node %s", c.Name)
		if c.Kind == storage.KindUnban {
			action = i18n.Format("lifted the ban of the node %s", c.Name)
		}
		e := api.AuditEntry{Time: c.Committer.When().UTC(), Actor: Operator, Node: c.Committer.Name, Action: action.String(), Banned: c.Revoked}
		return entry{e, c.Arrival, c.Hash}
	}), err
}
