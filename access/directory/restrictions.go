package directory

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// Restrictions implements [authz.Restrictions]. A removed rule counts if its folder now follows a closed parent.
func (d *Directory) Restrictions() ([]authz.Restriction, error) {
	return Read(d, func(s *State) (all []authz.Restriction, err error) {
		if s.Awaiting() {
			return nil, s.WhyAwaiting()
		}
		for _, folder := range slices.Sorted(maps.Keys(s.rules)) {
			if _, r := s.RuleOf(folder); r.Read.MetBy([]string{Everyone}) {
				continue
			}
			stored, err := tablesOf(d).rules.Get("/" + folder)
			if err != nil {
				return nil, err
			}
			for _, v := range slices.Concat(stored.Versions(), stored.Revoked) {
				all = append(all, authz.Restriction{Folder: folder, Version: hex.EncodeToString(v.ID[:])})
			}
		}
		return all, nil
	})
}

// HoldsRestriction implements [authz.Restrictions]. A version that a ban has revoked counts, as it still takes rights away.
func (d *Directory) HoldsRestriction(r authz.Restriction) (held bool, err error) {
	err = d.cfg.Store.RecordCommits(format.RecordPath(ruleType, "/"+r.Folder), func(_ storage.Revision, content []byte) error {
		id := sha256.Sum256(content)
		held = held || hex.EncodeToString(id[:]) == r.Version
		return nil
	})
	return held, err
}
