package gitmain

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/table"
)

// This file deals with commits that the store has lost, although the table or a decision names them.

var errAhead = errors.New("the git repository has commits that the database lacks")

// checkNotAhead returns errAhead if a table was made from more than the store holds, and tells the store of that.
func (b *builder) checkNotAhead() error {
	store := b.cfg.Store
	var lost []storage.LogPlace
	err := b.db.Scan([]byte{'L'}, []byte{'L' + 1}, func(key, value []byte) error {
		if len(key) != 1+storage.LogIDSize || len(value) < 8 {
			return fmt.Errorf("%w: the end of a log has a wrong length", table.ErrDamaged)
		}
		at := storage.LogPlace{Log: format.LogIDFromBytes(key[1:]), Sequence: binary.BigEndian.Uint64(value)}
		if held := store.Position(at.Log); held.Sequence < at.Sequence && !held.Closed {
			lost = append(lost, at)
		}
		return nil
	})
	if err != nil || b.number == 0 {
		return err
	}
	if len(lost) > 0 {
		if err := store.Losses().Expect(lost...); err != nil {
			return err
		}
		return errAhead
	}
	copies, err := store.Revisions(format.DecisionPath(b.quorum, b.number))
	if err == nil && len(copies) == 0 {
		return errAhead
	}
	return err
}

// replaceAhead begins an empty table. The old one may have the last copy of some pages, so no later one displaces it.
func (b *builder) replaceAhead() error {
	if err := b.db.Close(); err != nil {
		b.log.Warn("close the git repository", "err", err)
	}
	kept, err := datadir.KeepAside(b.cfg.Dir)
	if err != nil {
		return err
	}
	b.log.Error("the git repository is ahead of the database; it is set aside and rebuilt", "kept", kept)
	b.main.failed = errRebuilding
	return b.openTable()
}

// Blocked reports whether the next decision names commits or files that are not on this node.
func (m *Main) Blocked() bool { return m.builder.incomplete.Load() }

// isGivenUp reports whether this node leads a new quorum that is to decide in the place of d.
func (b *builder) isGivenUp(d *format.Decision) bool {
	quorum, last, leads := b.cfg.Quorum.Leading()
	return leads && last == b.number && quorum.First == d.Number && b.cfg.Store.CompareQuorums(quorum, d.Quorum) < 0
}

// checkHeld returns errIncomplete if the store lacks commits of a decision. That spares a replay which must fail.
func checkHeld(store *storage.Store, d *format.Decision) error {
	for _, end := range d.Logs {
		if held := store.Position(end.Log); held.Sequence < end.Sequence && !held.Closed {
			return errIncomplete
		}
	}
	return nil
}
