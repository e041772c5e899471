package directory

import (
	"slices"

	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// Supplement says how many users a backup holds. No directory need be open.
func Supplement(to *storage.Supplement, store *storage.Store) error {
	t := openTables(store)
	defer t.close()
	removals, err := t.removals.All()
	if err != nil {
		return err
	}
	removed := map[string]bool{}
	for _, r := range removals {
		removed[r.Key] = true
	}
	users, err := t.users.All()
	users = slices.DeleteFunc(users, func(r record.Record[User]) bool { return removed[r.Key] })
	if len(users) > 0 {
		to.Holds = append(to.Holds, storage.BackupItem{Kind: BackupKind, Count: len(users)})
	}
	return err
}

// BackupKind is that of users in the inventory of a backup.
const BackupKind = "user"
