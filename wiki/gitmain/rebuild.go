package gitmain

import (
	"errors"
	"fmt"
	"os"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/table"
)

// errRebuilding keeps clones from seeing a part of main as the whole.
var errRebuilding = errors.New("the history for git was damaged on this node's disk and is being rebuilt; try again in a moment, or use another node")

var errNoSpace = errors.New("this node has to build the history for git, but its disk is full; use another node")

// whyDamaged is what clients are told between the discovery of damage and the next step.
func (m *Main) whyDamaged() error {
	if m.readOnly {
		return errNoSpace
	}
	return errRebuilding
}

// openFirstTable opens the table at the start, and replaces a damaged one.
func (m *Main) openFirstTable() error {
	m.readOnly, _ = m.cfg.Store.ReadOnly()
	if m.readOnly {
		return m.openReadOnly()
	}
	if m.mayDefer() {
		return m.openPlaceholder()
	}
	err := m.openTable()
	if errors.Is(err, table.ErrDamaged) {
		return m.rebuild(err)
	}
	return err
}

// openReadOnly does without git if the table is missing, damaged or outdated, so that pages are still served.
func (m *Main) openReadOnly() error {
	_, err := os.Stat(m.cfg.Dir) // the table would call a missing folder damaged
	if err == nil {
		err = m.adopt(table.OpenReadOnly(m.cfg.Dir, m.log))
	}
	if err == nil {
		err = m.checkApplied()
	}
	if err == nil {
		return nil
	}
	m.log.Warn("git is not served until the disk has space", "err", err.Error())
	m.failed = errNoSpace
	if m.db != nil {
		return nil
	}
	m.unopened.Store(true)
	return m.adopt(table.OpenReadOnly("", m.log))
}

// checkApplied returns an error if the table lacks a decision, as after a crash. Clients may have seen its commit.
func (m *Main) checkApplied() error {
	quorums, err := m.cfg.Store.Quorums()
	if err != nil || len(quorums) == 0 {
		return err
	}
	tip, _ := m.repo.Tip()
	d, err := m.next(quorums, m.number+1, tip, m.quorum)
	if d != nil {
		return fmt.Errorf("decision %d is not applied", d.Number)
	}
	return err
}

// openTable opens the table and reads its state.
func (m *Main) openTable() error { return m.adopt(table.Open(m.cfg.Dir, nil, m.log)) }

// adopt makes a table that was just opened the current one.
func (m *Main) adopt(db *table.Table, err error) error {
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
