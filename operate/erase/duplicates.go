package erase

import (
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/storage"
)

// withDuplicates adds the commits that have a target's content because a damaged node has reissued it. The cleaning of
// the heads may just have caused that.
func withDuplicates(store *storage.Store, v ledger.Value) ledger.Value {
	duplicates := storage.Duplicates(store, v.Commits())
	listed := map[storage.Hash]bool{}
	for _, t := range v.Targets {
		listed[t.Commit] = true
	}
	for _, t := range v.Targets {
		for _, h := range duplicates[t.Commit] {
			if !listed[h] {
				listed[h] = true
				v.Targets = append(v.Targets, ledger.Target{Commit: h, Match: t.Match})
			}
		}
	}
	return v
}
