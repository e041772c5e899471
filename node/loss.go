package node

import (
	"os"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
)

// dropOutdatedIndex sets the search index aside while commits are missing. It may have lost pages, and its position
// counts arrivals, which have other numbers after a loss.
func dropOutdatedIndex(store *storage.Store, dir string) error {
	if dir == "" || !store.Stats().Regressed {
		return nil
	}
	if _, err := os.Stat(datadir.Aside(dir)); err == nil { // that one may be from before the loss
		return os.RemoveAll(dir)
	}
	return datadir.SetAside(dir)
}
