package gitmain

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/table"
)

// eraser keeps erased content off main. After an erasure the chain ends early, and a new quorum decides the later edits
// again. Its state is a rewriteState.
//
// Invariants:
//  1. The table has no byte of the commits in view. While err is set, the folder may.
//  2. Git is served only in the state whole, and only from a table that the store's erased set has not outdated.
//  3. Each decision that is applied in another state stores rewritingKey, so a restart goes on in the state rewriting.
type eraser struct {
	*env
	main    *Main
	builder *builder

	goal map[storage.LogID]uint64 // belongs to the goroutine; see findGoal

	// mu guards these. Only the goroutine replaces them, so it reads them without.
	view   erasedView
	err    error          // why an outdated table is not deleted
	served []storage.Hash // the commits of the last table that was deleted

	state      atomic.Int32
	forgets    atomic.Int32                      // calls of Forget that wait
	sideErased atomic.Pointer[storage.ErasedSet] // see noteSide
	gone       atomic.Pointer[gone]
}

// rewriteState goes whole → rewriting → discarded ⇄ recovered. Only finishRewrite leads back to whole, from any of them.
type rewriteState = int32

const (
	whole     rewriteState = iota // main has all that it had before any erasure, except what was erased
	rewriting                     // the decisions or the table show that it has not
	discarded                     // and this node has deleted its table, so it waits for a leader to state its fingerprint
	recovered                     // and it has begun a quorum since, so a further one takes stuckTime again
)

func (e *eraser) isRewriting() bool { return e.state.Load() != whole }
func (e *eraser) beginRewrite()     { e.state.CompareAndSwap(whole, rewriting) }
func (e *eraser) noteRecovery()     { e.state.CompareAndSwap(discarded, recovered) }

// rewriteTime is how long a git client waits for that, unless it can be shown the progress.
const rewriteTime = 30 * time.Second

var errRewriting = cause.Mark(errors.New("something was erased, so the history for git is being made again"), cause.ErrMerging)

// whyRewriting is what clients are told meanwhile.
func (m *Main) whyRewriting() error {
	if m.builder.lacksSpace.Load() {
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

// finishRewrite lets main be served again if it is whole. All decisions are applied.
func (e *eraser) finishRewrite() error {
	if !e.isRewriting() || e.cfg.Store.DiskFull() {
		return nil
	}
	if done, err := e.isWhole(); err != nil || !done {
		return err
	}
	batch := e.builder.db.NewBatch()
	batch.Delete([]byte(rewritingKey))
	if err := batch.Commit(table.Buffered); err != nil {
		return err
	}
	e.goal = nil
	e.state.Store(whole)
	return nil
}

// isWhole reports whether a leader has gone on with the chain, up to all edits and files that dropped decisions had.
func (e *eraser) isWhole() (bool, error) {
	if e.builder.chainEnded || e.state.Load() != rewriting && e.builder.stated != e.view.fingerprint || e.builder.nextArchive() != nil {
		return false, nil
	}
	quorums, err := e.cfg.Store.Quorums()
	if err != nil || len(quorums) > 0 && quorums[0] != e.builder.quorum {
		return false, err
	}
	if e.goal == nil {
		if e.goal, err = e.findGoal(); err != nil {
			return false, err
		}
	}
	changed, err := e.builder.changedLogs(1)
	for _, l := range changed {
		if len(l.edits) > 0 && l.edits[0].at <= e.goal[l.log] {
			return false, nil
		}
	}
	return err == nil, err
}

// findGoal returns how far main has to contain the logs: as far as any decision names them, and up to the successors of
// erased heads, without which it would lack pages.
func (e *eraser) findGoal() (map[storage.LogID]uint64, error) {
	goal := make(map[storage.LogID]uint64)
	err := e.decisions.each(e.ctx, func(d *format.Decision, _ fingerprint) {
		for _, l := range d.Logs {
			goal[l.Log] = max(goal[l.Log], l.Sequence)
		}
	})
	if err != nil {
		return nil, err
	}
	for h := range e.view.commits {
		successors, err := successorsOf(e.cfg.Store, h)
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
func successorsOf(store *storage.Store, commit storage.Hash) (all []storage.Span, err error) {
	r, err := store.Revision(commit)
	if err != nil {
		return nil, err
	}
	heads, err := store.Heads(r.Path)
	for _, h := range heads {
		if h.Generation != r.Generation+1 {
			continue
		}
		at, err := store.Locate(h.Hash)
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
		if m.pause(ctx) != nil {
			return err
		}
	}
}
