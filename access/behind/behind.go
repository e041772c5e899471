// Package behind remembers across restarts that a node on a full disk has heard of commits that it could not
// store. They may hold access rules, so the node must not trust those that it has.
package behind

import (
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/erwik/erwik/storage/datadir"
)

// FileName is the file of a [Mark]. It is empty, so that it fits on a full disk.
const FileName = "behind"

// Mark is a file in the data directory. It is safe for concurrent use.
type Mark struct {
	dir string
	log *slog.Logger
	set atomic.Bool // changes under mu

	mu        sync.Mutex
	inherited bool // an earlier run has set it, so what is missing is unknown
	written   bool
}

// Open reads the mark. A node without other members has nobody to be behind.
func Open(dir string, alone bool, log *slog.Logger) *Mark {
	_, err := os.Stat(filepath.Join(dir, FileName))
	found := !errors.Is(err, fs.ErrNotExist)
	m := &Mark{dir: dir, log: log, inherited: found && !alone, written: found}
	m.set.Store(found)
	return m
}

// Stuck reports whether the node refuses commits and knows that it lacks some, and updates the file.
func (m *Mark) Stuck(behind bool, refuses func() bool) bool {
	if !behind && !m.set.Load() {
		return false
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	stuck := (behind || m.inherited) && refuses()
	switch {
	case stuck && !m.written:
		err := m.write()
		m.written = err == nil
		if err != nil && !m.set.Load() {
			m.log.Warn("a restart would forget that this node is behind", "err", err)
		}
	case !stuck && m.set.Load():
		m.inherited, m.written = false, false
		err := os.Remove(filepath.Join(m.dir, FileName))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			m.log.Warn("remove the mark that this node is behind", "err", err)
		}
	}
	m.set.Store(stuck)
	return stuck
}

func (m *Mark) write() error {
	if err := os.WriteFile(filepath.Join(m.dir, FileName), nil, 0o600); err != nil {
		return err
	}
	return datadir.SyncDir(nil, m.dir)
}
