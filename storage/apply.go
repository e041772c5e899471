package storage

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"
)

// apply writes the batch without waiting for the disk, and updates the state in
// memory. After an error the store is poisoned.
func (t *tx) apply() error {
	if err := t.writeTotals(); err != nil {
		return err
	}
	return t.applyWith(func() error { return t.s.db.ApplyNoSyncWait(t.batch, pebble.Sync) })
}

// writeTotals adds the ends of the logs and the counters to the batch.
func (t *tx) writeTotals() error {
	s := t.s
	var key, value [128]byte
	for id, l := range t.logs {
		b := t.branch(id)
		entry := l.encode(value[:0])
		if !b.first.IsZero() {
			entry = encodeBranch(value[:0], l, b)
		}
		if err := t.batch.Set(vectorKey(key[:0], b.of, b.first), entry, nil); err != nil {
			return s.mu.poison(err)
		}
	}
	if err := t.batch.Set([]byte{keyMeta, 'c'}, t.counters.encode(), nil); err != nil {
		return s.mu.poison(err)
	}
	if t.recheck {
		if err := t.batch.Set([]byte{keyMeta, metaRecheck}, nil, nil); err != nil {
			return s.mu.poison(err)
		}
	}
	return nil
}

// applyWith is apply for a complete batch, which write makes readable.
func (t *tx) applyWith(write func() error) error {
	s := t.s
	if gate := s.gate.Load(); gate != nil {
		(*gate).BeforeVisible(t.committed)
	}
	s.erased.noteStubs(t.stubs)
	if err := s.db.heads.change(t.heads, write); err != nil {
		return s.mu.poison(err)
	}
	s.mu.counters, s.logs.lastNumber = t.counters, t.lognum
	maps.Copy(s.logs.ends, t.logs)
	t.applyBranches()
	t.applyDetached()
	s.members.noteApplied(t.admissions, t.bans, t.unbans, t.vouchers)
	s.files.noteApplied(t.incomplete, t.usedChunks)
	if t.recheck {
		if err := t.applyFollowUp(); err != nil {
			return s.mu.poison(err)
		}
	}
	s.pub.enqueue(t.committed, t.counters)
	return nil
}

// applyFollowUp recomputes revocations after a ban, an admission, a voucher or a fork.
func (t *tx) applyFollowUp() error {
	s := t.s
	then, err := s.applyRevocations(t.recheckAll, t.affectedPaths)
	if err != nil {
		return fmt.Errorf("compute revocations: %w", err)
	}
	t.followUp, t.counters = then, then.counters
	last := &t.committed[len(t.committed)-1]
	last.MembersChanged = true
	for path, heads := range then.heads {
		last.Moved = append(last.Moved, PathHeads{path, heads})
	}
	slices.SortFunc(last.Moved, func(a, b PathHeads) int { return strings.Compare(a.Path, b.Path) })
	return nil
}

// finish waits for the sync, and publishes this batch and all before it.
func (t *tx) finish() error {
	err := t.batch.SyncWait()
	if t.followUp != nil && err == nil {
		err = errors.Join(t.followUp.batch.SyncWait(), t.followUp.batch.Close())
	}
	if err != nil {
		t.s.mu.Lock()
		defer t.s.mu.Unlock()
		return t.s.mu.poison(err)
	}
	t.s.publish(t.counters.arrival)
	if slices.ContainsFunc(t.committed, func(c Committed) bool { return c.Kind.ChangesMembers() }) {
		t.s.recovery.losses.noteBans()
	}
	return t.batch.Close()
}
