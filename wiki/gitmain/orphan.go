package gitmain

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"os"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/table"
	"github.com/erwik/erwik/wiki/gitrepo"
)

// orphan is a decision that main does not follow, although other nodes may have served its commits.
type orphan struct {
	*format.Decision
	parent *orphan // nil if it branches off main, or can't be reached
	tip    storage.Hash
	known  bool // tip is set: the decision was replayed, now or earlier
}

func (o *orphan) key() []byte {
	return append(binary.BigEndian.AppendUint64([]byte{'O'}, o.Number), followedOf(o.Decision).encode()...)
}

// continues reports whether the decision can come after one of a quorum that led to tip.
func (o *orphan) continues(quorum format.QuorumID, tip storage.Hash) bool {
	return o.After == tip && (o.Quorum == quorum || o.Quorum.First == o.Number)
}

// position is the state of main after a step that left no decision to apply.
type position struct {
	db     *table.Table
	repo   *gitrepo.Repo
	quorum format.QuorumID
	number uint64
	tip    storage.Hash
}

// orphans holds the decisions that main does not follow, by number.
type orphans struct {
	at       position
	byNumber map[uint64][]*orphan
}

// findOrphans compares all stored decisions with those that main follows.
func (m *Main) findOrphans(at position) (*orphans, error) {
	all := &orphans{at, make(map[uint64][]*orphan)}
	quorums, err := m.cfg.Store.Quorums()
	if err != nil {
		return nil, err
	}
	for _, q := range quorums {
		for n := q.First; ; n++ {
			copies, err := m.cfg.Store.History(format.DecisionPath(q, n), 0, maxCopies)
			if err = cmp.Or(err, m.ctx.Err()); err != nil {
				return nil, err
			}
			if len(copies) == 0 {
				break
			}
			if err := all.add(m.cfg.Store, q, n, copies); err != nil {
				return nil, err
			}
		}
	}
	return all, nil
}

// add keeps the orphans among the decisions with one quorum and number.
func (all *orphans) add(store *storage.Store, q format.QuorumID, number uint64, copies []storage.Revision) (err error) {
	var main followed
	if number <= all.at.number {
		if main, err = followedIn(all.at.db, number); err != nil || main.quorum == q && len(copies) == 1 {
			return err
		}
	}
	seen := map[followed]bool{main: true}
	for _, r := range copies {
		text, err := store.Content(r.Hash)
		if err != nil {
			return err
		}
		d, err := format.ParseDecision(r.Commit, text)
		if err != nil {
			return err
		}
		if seen[followedOf(d)] || isErasedPush(store, d) {
			continue
		}
		seen[followedOf(d)] = true
		o := &orphan{Decision: d}
		tip, err := lookUp(all.at.db, o.key())
		if err != nil {
			return err
		}
		o.known = copy(o.tip[:], tip) > 0
		all.byNumber[number] = append(all.byNumber[number], o)
	}
	return nil
}

// attach finds the decision before an orphan, and reports whether there is one.
func (all *orphans) attach(o *orphan) (bool, error) {
	if o.Number == all.at.number+1 && o.Quorum == all.at.quorum && o.After == all.at.tip {
		return false, nil // no orphan: it has just arrived, and main is about to follow it
	}
	if o.Number <= all.at.number+1 {
		before, err := followedIn(all.at.db, o.Number-1)
		instead := followed{after: all.at.tip}
		if err == nil && o.Number <= all.at.number {
			instead, err = followedIn(all.at.db, o.Number)
		}
		if err != nil || o.continues(before.quorum, instead.after) {
			return err == nil, err
		}
	}
	for _, p := range all.byNumber[o.Number-1] {
		if p.known && o.continues(p.Quorum, p.tip) {
			o.parent = p
			return true, nil
		}
	}
	return false, nil
}

// isMerged reports whether main is known to contain the commits of an orphan.
func (all *orphans) isMerged(o *orphan) bool {
	return o.known && (o.tip.IsZero() || all.at.repo.Has(o.tip))
}

// replay computes the history that leads to an orphan in an empty branch, and continues it as far as possible. It
// records the tip after each orphan.
func (all *orphans) replay(side *Main, to *orphan) error {
	var path []*orphan
	for o := to; o != nil; o = o.parent {
		path = append(path, o)
	}
	slices.Reverse(path)
	for n := uint64(1); n < path[0].Number; n++ {
		shared, err := followedIn(all.at.db, n)
		if err != nil {
			return err
		}
		d, err := side.builder.decision(shared.quorum, n, shared.after)
		if err != nil || d == nil {
			return cmp.Or(err, errIncomplete)
		}
		if err := side.builder.apply(d); err != nil {
			return err
		}
	}
	for i := 0; i < len(path); i++ {
		o := path[i]
		if err := side.builder.apply(o.Decision); err != nil {
			return err
		}
		o.tip, _ = side.builder.repo.Tip()
		o.known = true
		batch := all.at.db.NewBatch()
		batch.Set(o.key(), o.tip[:])
		if err := batch.Commit(table.Buffered); err != nil {
			return err
		}
		for _, next := range all.byNumber[o.Number+1] {
			if i == len(path)-1 && next.continues(o.Quorum, o.tip) && !all.isMerged(next) {
				path = append(path, next)
			}
		}
	}
	return nil
}

// sideDir is the folder of the branch that withSide makes.
func (m *Main) sideDir() string { return m.cfg.Dir + ".merge" }

// withSide calls fn with an empty, temporary branch that follows no decisions by itself. An erasure ends its context.
func (m *Main) withSide(fn func(side *Main) error) (err error) {
	if m.cfg.Store.DiskFull() {
		return storage.ErrDiskFull
	}
	ctx, cancel := context.WithCancel(m.ctx)
	defer cancel()
	defer m.cfg.Store.WatchErased(cancel)()
	erased := m.cfg.Store.Erased()
	m.eraser.noteSide(erased)
	side := newMain(m.cfg, m.log)
	side.ctx, side.cfg.Dir = ctx, m.sideDir()
	defer func() {
		left := os.RemoveAll(side.cfg.Dir)
		if left == nil {
			m.eraser.noteSide(nil)
		}
		err = errors.Join(err, left)
	}()
	if err := side.builder.openTable(); err != nil {
		return err
	}
	side.eraser.record(erased, nil)
	return errors.Join(fn(side), side.builder.db.Close())
}
