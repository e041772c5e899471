package storage

import (
	"slices"
	"time"
)

// pendingCommits are valid commits whose parents or predecessors are not visible yet.
// They are in memory only. After a restart they are pulled again.
type pendingCommits struct {
	logs  map[LogID][]Record // in order of sequence, beginning after the end of the log
	sizes map[LogID]int      // bytes of each log
	since map[LogID]time.Time
	count int
	bytes int
}

func (st *pendingCommits) init() {
	st.logs, st.sizes, st.since = make(map[LogID][]Record), make(map[LogID]int), make(map[LogID]time.Time)
}

// recordSize estimates the memory that a record takes.
func recordSize(r Record) int {
	return len(r.Content) + len(r.Message) + len(r.Path) + len(Hash{})*len(r.Parents) + 1024
}

// push adds a record to its log or branch.
func (st *pendingCommits) push(id LogID, r Record) error {
	size := recordSize(r)
	if st.count >= maxPending || st.bytes+size > maxPendingBytes || len(st.logs[id]) >= maxPendingOfLog || st.sizes[id]+size > maxPendingBytesOfLog {
		return errPendingFull
	}
	st.logs[id] = append(st.logs[id], r)
	st.count++
	st.bytes += size
	st.sizes[id] += size
	return nil
}

func (st *pendingCommits) pop(id LogID) {
	pending := st.logs[id]
	st.count--
	size := recordSize(pending[0])
	st.bytes -= size
	st.sizes[id] -= size
	if len(pending) == 1 {
		delete(st.logs, id)
		delete(st.sizes, id)
		delete(st.since, id)
	} else {
		st.logs[id] = pending[1:]
	}
}

// ids returns the logs with pending commits, sorted.
func (st *pendingCommits) ids() []LogID {
	ids := make([]LogID, 0, len(st.logs))
	for id := range st.logs {
		ids = append(ids, id)
	}
	slices.SortFunc(ids, LogID.Compare)
	return ids
}
