package storage

import (
	"errors"
	"path/filepath"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/internal/reach"
)

// A file copy of a running node can have an old database, an old file "vector", and newer folders of derived data.
// What those hold is no proof of a loss: a voter hears of commits before it has them. So each such folder gets a
// "vector" of its own, with one entry: the log of the newest durable commit.

// LeaveTrace notes in a folder how far the store has come, without a sync. A failure can only hide a loss.
func (l *Losses) LeaveTrace(dir string) {
	l.s.pub.mu.Lock()
	at := l.newest
	end := l.held.Ends[at.Log].UpTo(at.Sequence)
	l.s.pub.mu.Unlock()
	if dir == "" || end.Last == 0 {
		return
	}
	if err := reach.WriteOne(l.s.fs, filepath.Join(dir, vectorName), at.Log, end); err != nil {
		l.s.log.Debug("trace not written", "err", err)
	}
}

// ReadTrace finds the loss that the trace in a folder proves. It then removes that trace, so that the loss can be accepted.
func (l *Losses) ReadTrace(dir string) error {
	if dir == "" {
		return nil
	}
	path := filepath.Join(dir, vectorName)
	isAhead := false
	unlock := l.lock()
	for log, end := range reach.Open(l.s.fs, path).Ends {
		if at := l.s.pub.vector[log]; at.Sequence < end.Last && !at.Closed {
			isAhead = true
			l.expect(log, end.Last)
			l.raise(log, end)
		}
	}
	unlock()
	if !isAhead {
		return nil
	}
	if err := l.compare(nil); err != nil || l.s.readOnly {
		return err
	}
	return errors.Join(l.s.fs.Remove(path), datadir.SyncDir(l.s.fs, dir))
}
