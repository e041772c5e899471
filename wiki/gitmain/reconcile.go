package gitmain

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

const (
	// leaderDelay lets the rest of another history arrive before the leader merges it. A node that has served that
	// history merges it itself after followerDelay, in case the leader does not.
	leaderDelay   = time.Second
	followerDelay = 15 * time.Second
	// mergeRetry is the pause after a failed merge. It doubles up to maxMergeRetry.
	mergeRetry    = 2 * time.Second
	maxMergeRetry = time.Hour
	// withholdTime is how long a node refuses git rather than serve a main that lacks its former tip.
	withholdTime = 10 * time.Minute
	// maxFormer bounds the former tips that a node waits for.
	maxFormer = 16
)

var errMerging = cause.Mark(errors.New("two histories of main have met and are being merged; try again in a moment"), cause.ErrMerging)

// reconciliation is the state of merging other histories into main. env.mu guards it.
type reconciliation struct {
	wanted  bool            // there may be new orphans
	quorum  format.QuorumID // of the last position
	settled *position       // nil while decisions wait to be applied
	former  []storage.Hash  // tips that this node had before main was made again
	since   time.Time       // when former was read
	hold    time.Time       // until then the leader leaves main where it is, for a merge
	err     error           // of the last attempt
}

// lacksFormer reports whether clones of this node could not fast-forward. The caller holds mu.
func (m *Main) lacksFormer() bool {
	m.merge.former = slices.DeleteFunc(m.merge.former, m.builder.repo.Has)
	return len(m.merge.former) > 0
}

// MergeError returns why commits of another history are not on main, or nil.
func (m *Main) MergeError() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.merge.err
}

// mergeDue reports whether this node has to look for other histories, and after which delay.
func (m *Main) mergeDue() (delay time.Duration, due bool) {
	quorum, last, leads := m.cfg.Quorum.Leading()
	m.mu.Lock()
	defer m.mu.Unlock()
	at := m.merge.settled
	switch {
	case at == nil || m.eraser.isRewriting():
		return 0, false
	case leads:
		goesOn := last == at.number && (quorum == at.quorum || quorum.First == last+1)
		return leaderDelay, goesOn && (m.merge.wanted || m.lacksFormer())
	case m.lacksFormer():
		return followerDelay, true
	}
	m.merge.err = nil // it is the leader's task
	return 0, false
}

// reconcile merges other histories into main, until Close.
func (m *Main) reconcile() {
	backoff := task.Backoff{First: mergeRetry, Max: maxMergeRetry}
	failures := 0
	for m.ctx.Err() == nil && m.await(m.ctx, func() bool { _, due := m.mergeDue(); return due }) {
		due := false
		if !m.poll(func(waited time.Duration) bool {
			var delay time.Duration
			delay, due = m.mergeDue()
			return !due || waited >= delay && m.cfg.Quorum.Unavailable() == nil
		}) || !due {
			continue
		}
		err := m.reconcileOnce()
		if err == nil || m.ctx.Err() != nil {
			failures = 0
			continue
		}
		failures++
		retry := backoff.After(failures)
		m.log.Warn("another history of the git branch main is not merged yet", "err", err, "next_try", retry.String())
		strays := m.countStrays() // a history that is lost for good must not delay the next one
		m.poll(func(waited time.Duration) bool {
			return waited >= retry || waited >= mergeRetry && m.countStrays() != strays
		})
	}
}

func (m *Main) countStrays() uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.strays
}

// poll waits until done returns true. It returns false after Close.
func (m *Main) poll(done func(waited time.Duration) bool) bool {
	for began := m.cfg.Clock(); !done(m.cfg.Clock().Sub(began)); {
		if m.pause(m.ctx) != nil {
			return false
		}
	}
	return true
}

// reconcileOnce merges the orphans of the current position, and records the result.
func (m *Main) reconcileOnce() error {
	m.mu.Lock()
	at := m.merge.settled
	m.merge.wanted = at == nil
	m.mu.Unlock()
	if at == nil {
		return nil
	}
	err := m.mergeOrphans(*at)
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.builder.db != at.db { // the new table looks for its own orphans
		return nil
	}
	if m.merge.settled != nil && m.builder.repo == at.repo && !m.merge.wanted && err == nil && m.lacksFormer() {
		m.log.Warn("a ban has revoked the decisions about a former tip of the git branch main", "commit", m.merge.former[0].String())
		m.merge.former = nil
	}
	m.merge.err, m.merge.wanted = err, m.merge.wanted || err != nil
	return err
}

// mergeOrphans makes the commits of all orphans ancestors of main. One history that fails does not stop the others.
func (m *Main) mergeOrphans(at position) (failed error) {
	all, err := m.findOrphans(at)
	if err != nil {
		return err
	}
	onlyWaits := true
	blocked := make(map[*orphan]bool)
	for _, number := range slices.Sorted(maps.Keys(all.byNumber)) {
		for _, o := range all.byNumber[number] {
			attached, err := all.attach(o)
			if err != nil {
				return err
			}
			if o.known = o.known && attached; !attached || all.isMerged(o) {
				continue
			}
			if blocked[o] = blocked[o.parent]; blocked[o] {
				continue
			}
			if err = checkHeld(m.cfg.Store, o.Decision); err == nil {
				err = m.withSide(func(side *Main) error { // what could be replayed is merged in any case
					return errors.Join(all.replay(side, o), m.mergeSide(at.repo, side))
				})
			}
			if err != nil {
				onlyWaits = onlyWaits && errors.Is(err, errIncomplete)
				blocked[o], failed = true, errors.Join(failed, fmt.Errorf("the history of quorum %.20s from decision %d: %w", o.Quorum, number, err))
			}
		}
	}
	if failed != nil && onlyWaits {
		return cause.Mark(failed, cause.ErrIncomplete)
	}
	return failed
}
