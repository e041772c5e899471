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
func (b *builder) openFirstTable() error {
	if b.readOnly {
		return b.openReadOnly()
	}
	if b.mayDefer() {
		b.activity.Store(deferred)
		return b.openPlaceholder()
	}
	err := b.openTable()
	if errors.Is(err, table.ErrDamaged) {
		return b.rebuild(err)
	}
	return err
}

// openReadOnly does without git if the table is missing, damaged or outdated, so that pages are still served.
func (b *builder) openReadOnly() error {
	_, err := os.Stat(b.cfg.Dir) // the table would call a missing folder damaged
	if err == nil {
		err = b.adopt(table.OpenReadOnly(b.cfg.Dir, b.log))
	}
	if err == nil {
		err = b.checkApplied()
	}
	if err == nil {
		return nil
	}
	b.log.Warn("git is not served until the disk has space", "err", err.Error())
	b.main.failed = errNoSpace
	if b.db != nil {
		return nil
	}
	b.table.Store(unopened)
	return b.openPlaceholder()
}

// checkApplied returns an error if the table lacks a decision, as after a crash. Clients may have seen its commit.
func (b *builder) checkApplied() error {
	quorums, err := b.cfg.Store.Quorums()
	if err != nil || len(quorums) == 0 {
		return err
	}
	tip, _ := b.repo.Tip()
	d, err := b.next(quorums, b.number+1, tip, b.quorum)
	if d != nil {
		return fmt.Errorf("decision %d is not applied", d.Number)
	}
	return err
}

// openTable opens the table and reads its state.
func (b *builder) openTable() error { return b.adopt(table.Open(b.cfg.Dir, nil, b.log)) }

// adopt makes a table that was just opened the current one.
func (b *builder) adopt(db *table.Table, err error) error {
	if err != nil {
		return err
	}
	if err := b.load(db); err != nil {
		return errors.Join(err, db.Close())
	}
	return nil
}

// rebuild replaces a damaged table by an empty one. The next steps fill it from the decisions.
func (b *builder) rebuild(damage error) error {
	b.log.Error("the git repository is damaged; it is set aside and rebuilt", "kept", datadir.Aside(b.cfg.Dir), "err", damage)
	b.mu.Lock()
	b.main.failed = errRebuilding
	b.mu.Unlock()
	if b.db != nil {
		if err := b.db.Close(); err != nil {
			b.log.Warn("close the damaged git repository", "err", err)
		}
	}
	if err := datadir.SetAside(b.cfg.Dir); err != nil {
		return err
	}
	return b.openTable()
}
