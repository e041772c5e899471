package gitmain

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/table"
)

// After an erasure the chain ends early, and a new quorum decides the later edits again. Main is not served until it
// has all that it had before.

// rewriteTime is how long a git client waits for that, unless it can be shown the progress.
const rewriteTime = 30 * time.Second

var errRewriting = cause.Mark(errors.New("something was erased, so the history for git is being made again"), cause.ErrMerging)

// whyRewriting is what clients are told meanwhile.
func (m *Main) whyRewriting() error {
	if m.lacksSpace.Load() {
		return errNoSpace
	}
	if err := m.cfg.Quorum.Unavailable(); err != nil {
		return fmt.Errorf("%w; %w", errRewriting, err)
	}
	return fmt.Errorf("%w; try again in a moment", errRewriting)
}

// isErasedPush reports whether a decision cannot be applied, so that a chain ends before it.
func isErasedPush(store *storage.Store, d *format.Decision) bool {
	return d.Push != nil && store.Erased().Has(d.Push.Pack)
}

// breakOff notes that an erasure ends the chain at the last applied decision.
func (m *Main) breakOff() {
	m.broken = true
	m.rewriting.Store(true)
}

// finishRewrite lets main be served again if it is whole. All decisions are applied.
func (m *Main) finishRewrite() error {
	if !m.rewriting.Load() || m.cfg.Store.DiskFull() {
		return nil
	}
	if whole, err := m.isWhole(); err != nil || !whole {
		return err
	}
	batch := m.db.NewBatch()
	batch.Delete([]byte(rewritingKey))
	if err := batch.Commit(table.Buffered); err != nil {
		return err
	}
	m.goal, m.discarded, m.hurries = nil, false, false
	m.rewriting.Store(false)
	return nil
}

// isWhole reports whether a leader has gone on with the chain, up to all edits and files that dropped decisions had.
func (m *Main) isWhole() (bool, error) {
	if m.broken || m.discarded && m.stated != m.erased.fingerprint || m.nextArchive() != nil {
		return false, nil
	}
	quorums, err := m.cfg.Store.Quorums()
	if err != nil || len(quorums) > 0 && quorums[0] != m.quorum {
		return false, err
	}
	if m.goal == nil {
		if m.goal, err = m.findGoal(); err != nil {
			return false, err
		}
	}
	changed, err := m.changedLogs(1)
	for _, l := range changed {
		if len(l.edits) > 0 && l.edits[0].at <= m.goal[l.log] {
			return false, nil
		}
	}
	return err == nil, err
}

// findGoal returns how far main has to contain the logs: as far as any decision names them, and up to the successors of
// erased heads, without which it would lack pages.
func (m *Main) findGoal() (map[storage.LogID]uint64, error) {
	goal := make(map[storage.LogID]uint64)
	err := m.eachDecision(m.ctx, func(d *format.Decision, _ fingerprint) {
		for _, l := range d.Logs {
			goal[l.Log] = max(goal[l.Log], l.Sequence)
		}
	})
	if err != nil {
		return nil, err
	}
	for h := range m.erased.commits {
		successors, err := m.successorsOf(h)
		if err != nil && !errors.Is(err, storage.ErrNotFound) {
			return nil, err
		}
		for _, at := range successors {
			goal[at.Log] = max(goal[at.Log], at.UpTo)
		}
	}
	return goal, nil
}

// successorsOf returns where the heads of a commit's path are that come right after it.
func (m *Main) successorsOf(commit storage.Hash) (all []storage.Span, err error) {
	r, err := m.cfg.Store.Revision(commit)
	if err != nil {
		return nil, err
	}
	heads, err := m.cfg.Store.Heads(r.Path)
	for _, h := range heads {
		if h.Generation != r.Generation+1 {
			continue
		}
		at, err := m.cfg.Store.Locate(h.Hash)
		if err != nil {
			return nil, err
		}
		all = append(all, at)
	}
	return all, err
}

// awaitRewrite waits until main is whole again, for as long as that is worth a client's while.
func (m *Main) awaitRewrite(ctx context.Context) error {
	if _, err := m.Repo(); !errors.Is(err, errRewriting) {
		return nil
	}
	m.fetches.Add(1)
	defer m.fetches.Add(-1)
	look := time.NewTicker(retryEvery)
	defer look.Stop()
	for began := time.Now(); ; {
		_, err := m.Repo()
		if !errors.Is(err, errRewriting) {
			return nil
		}
		limit := rewriteTime
		if m.cfg.Quorum.Unavailable() != nil {
			limit = stallTime
		}
		if time.Since(began) >= limit && m.Progress().Tip.IsZero() {
			return err
		}
		select {
		case <-look.C:
		case <-ctx.Done():
			return err
		case <-m.ctx.Done():
			return err
		}
	}
}
