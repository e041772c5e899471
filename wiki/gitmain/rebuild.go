package gitmain

import (
	"errors"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/table"
)

// errRebuilding keeps clones from seeing a part of main as the whole.
var errRebuilding = errors.New("the history for git was damaged on this node's disk and is being rebuilt; try again in a moment, or use another node")

// openTable opens the table and reads its state.
func (m *Main) openTable() error {
	db, err := table.Open(m.cfg.Dir, nil, m.log)
	if err != nil {
		return err
	}
	if err := m.load(db); err != nil {
		return errors.Join(err, db.Close())
	}
	return nil
}

// rebuild replaces a damaged table by an empty one. The next steps fill it from the decisions.
func (m *Main) rebuild(damage error) error {
	m.log.Error("the git repository is damaged; it is set aside and rebuilt", "kept", datadir.Aside(m.cfg.Dir), "err", damage)
	m.mu.Lock()
	m.failed = errRebuilding
	m.mu.Unlock()
	if m.db != nil {
		if err := m.db.Close(); err != nil {
			m.log.Warn("close the damaged git repository", "err", err)
		}
	}
	if err := datadir.SetAside(m.cfg.Dir); err != nil {
		return err
	}
	return m.openTable()
}
