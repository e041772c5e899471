package node

import (
	"errors"
	"os"
	"path/filepath"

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

// readTraces tells the store of the commits that it had when the search index and the votes were written.
func readTraces(n *Node) error {
	losses := n.store.Losses()
	return errors.Join(losses.ReadTrace(n.searchDir()), losses.ReadTrace(filepath.Join(n.cfg.Data, "quorum")))
}
