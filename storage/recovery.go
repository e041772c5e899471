package storage

import (
	"log/slog"
	"sync"
)

type recoverer struct {
	dir     *directory
	log     *slog.Logger
	damage  *damageLog                    // of the store's database
	rebuild func() (*repairResult, error) // fills "pebble.new" from the damaged database

	repaired *repairResult // of the repair by Open, or nil
	pool     *membersCopy
	scrub    *scrubber
	losses   *Losses
	reissues *reissues
	merging  sync.Mutex // held by MergeBackup, which needs "pebble.sort" for itself
}

func (rc *recoverer) start() {
	rc.pool.save()
	rc.damage.opened()
	rc.scrub.start()
}
