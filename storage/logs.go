package storage

import (
	"fmt"

	"github.com/erwik/erwik/storage/format"
)

type logTable struct {
	db *database

	ends        map[LogID]logState // of each log and branch; applied, but perhaps not durable yet
	lastNumber  uint32             // highest number of a log in the keys of the database
	forked      map[LogID]bool     // logs in which two commits with one sequence were seen
	branches    map[LogID]branch   // all branches of logs with a fork; see branch.go
	logBranches map[LogID][]LogID  // log with a fork → its branches, the trunk (the part before the fork) first
	detached    detachedCommits
}

func (lt *logTable) load() error {
	lt.ends = make(map[LogID]logState)
	lt.forked = make(map[LogID]bool)
	lt.branches = make(map[LogID]branch)
	lt.logBranches = make(map[LogID][]LogID)
	return lt.db.scan([]byte{keyVector}, func(key, value []byte) error {
		if len(key) != LogIDSize+20 {
			return fmt.Errorf("%w: vector key of %d bytes", ErrCorrupt, len(key))
		}
		log, first := format.LogIDFromBytes(key), Hash(key[LogIDSize:]) // first commit of a branch, or zeros
		if !first.IsZero() {
			return lt.loadBranch(log, first, value)
		}
		l, err := parseLogState(value)
		lt.ends[log] = l
		lt.lastNumber = max(lt.lastNumber, l.number)
		return err
	})
}
