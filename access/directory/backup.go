package directory

import (
	"slices"

	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// Supplement says how many users and rules a backup holds. No directory need be open.
func Supplement(to *storage.Supplement, store *storage.Store) error {
	t := openTables(store)
	defer t.Close()
	removals, err := t.removals.All()
	if err != nil {
		return err
	}
	removed := map[string]bool{}
	for _, r := range removals {
		removed[r.Key] = true
	}
	users, err := t.users.All()
	if err != nil {
		return err
	}
	users = slices.DeleteFunc(users, func(r record.Record[User]) bool { return removed[r.Key] })
	if len(users) > 0 {
		to.Holds = append(to.Holds, storage.BackupItem{Kind: BackupKind, Count: len(users)})
	}
	rules, err := t.rules.All()
	rules = slices.DeleteFunc(rules, func(r record.Record[Rule]) bool { return r.Value.Removed() })
	if len(rules) > 0 {
		to.Holds = append(to.Holds, storage.BackupItem{Kind: ruleBackupKind, Count: len(rules)})
	}
	return err
}

// BackupKind is that of users in the inventory of a backup, and ruleBackupKind that of rules.
const BackupKind, ruleBackupKind = "user", "access rule"
