package gitmain

import (
	"errors"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/internal/pace"
)

// run applies decisions, and makes them while this node leads.
func (m *Main) run() {
	if !m.awaitFirstUse() {
		return
	}
	for {
		old := m.db
		known := old.Err() != nil
		wait := m.step()
		full := m.cfg.Store.DiskFull() // then no other node is to blame
		m.mu.Lock()
		if m.saves == m.included || full {
			m.waitingSince = time.Time{}
		} else if m.waitingSince.IsZero() {
			m.waitingSince = m.cfg.Clock()
		}
		close(m.changed)
		m.changed = make(chan struct{})
		m.mu.Unlock()
		damaged := m.db.Damaged()
		if known && m.db == old { // the step could not replace it
			damaged = nil
		}
		timer := time.NewTimer(wait)
		select {
		case <-m.ctx.Done():
			timer.Stop()
			return
		case <-m.wake:
		case <-damaged:
		case <-timer.C:
		}
		timer.Stop()
	}
}

// step does what can be done now. It returns when to look again, if nothing happens before.
func (m *Main) step() (wait time.Duration) {
	if err := m.ensureTable(); err != nil {
		m.fail(err)
		return time.Second
	}
	if m.readOnly {
		return time.Hour
	}
	if damage := m.db.Err(); damage != nil {
		if err := m.rebuild(damage); err != nil {
			m.fail(err)
			return time.Minute
		}
	}
	m.applying.Store(true)
	wait, done := m.applyAll()
	if done {
		if err := m.finishRewrite(); err != nil && m.ctx.Err() == nil {
			m.log.Warn("check whether the git branch main is whole", "err", err)
		}
	}
	m.deferred.Store(false)
	m.applying.Store(false)
	if !done {
		return wait
	}
	m.fail(nil)
	return m.lead()
}

// ensureTable deletes a table that an erasure has outdated, and creates one if there is none.
func (m *Main) ensureTable() error {
	if err := m.followErased(); err != nil || m.readOnly || !m.placeholder {
		return err
	}
	if err := m.replacePlaceholder(); err != nil {
		return err
	}
	return m.followErased()
}

// applyAll applies the decisions that are here. If it is not done, it returns when to try again.
func (m *Main) applyAll() (wait time.Duration, done bool) {
	for m.ctx.Err() == nil {
		if err := m.ensureTable(); err != nil {
			m.fail(err)
			return time.Second, false
		}
		began, work := time.Now(), pace.Begin(m.cfg.Pages.Position)
		applied, err := m.applyNext()
		if m.erased.set != m.cfg.Store.Erased() { // that may be why it has failed
			continue
		}
		m.incomplete.Store(errors.Is(err, errIncomplete))
		if !applied || err != nil {
			m.settle(err == nil)
		}
		if errors.Is(err, storage.ErrDiskFull) {
			return time.Second, false
		}
		if errors.Is(err, errIncomplete) {
			m.fail(nil)
			return max(retryEvery, 10*time.Since(began)), false // a large decision takes long to try
		}
		if err != nil {
			m.fail(err)
			return time.Minute, false
		}
		if !applied {
			break
		}
		work.Yield(m.ctx, m.isAwaited)
		m.brake.Hold(m.ctx, m.isAwaited)
	}
	return 0, true
}

// settle publishes where main stands, if all decisions are applied.
func (m *Main) settle(complete bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.merge.settled, m.merge.quorum = nil, m.quorum
	if complete {
		m.merge.settled = m.position()
	}
}

// urgentWork returns what main gives way to: a copy, and then the catalog and the search. A leader does not wait for
// those two, because all nodes wait for it.
func (m *Main) urgentWork() *api.Copy {
	work := api.Copy{Missing: m.uncopied()}
	if _, _, leads := m.cfg.Quorum.Leading(); !leads {
		work.Missing += m.cfg.Unindexed()
	}
	return &work
}

// urgentProgress grows while commits arrive or are indexed.
func (m *Main) urgentProgress() uint64 {
	arrived := m.cfg.Store.LastArrival()
	indexed := arrived - min(arrived, m.cfg.Unindexed())
	return arrived + indexed
}
