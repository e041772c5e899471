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
	if !m.builder.awaitFirstUse() {
		return
	}
	for {
		old := m.builder.db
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
		damaged := m.builder.db.Damaged()
		if known && m.builder.db == old { // the step could not replace it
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
func (m *Main) step() time.Duration {
	if wait, done := m.builder.build(); !done {
		return wait
	}
	m.fail(nil)
	return m.leader.lead()
}

// build brings the table up to the decisions on this node. If it is not done, it returns when to try again.
func (b *builder) build() (wait time.Duration, done bool) {
	if err := b.ensureTable(); err != nil {
		b.main.fail(err)
		return time.Second, false
	}
	if b.readOnly {
		return time.Hour, false
	}
	if damage := b.db.Err(); damage != nil {
		if err := b.rebuild(damage); err != nil {
			b.main.fail(err)
			return time.Minute, false
		}
	}
	b.activity.CompareAndSwap(idle, applying)
	defer b.activity.Store(idle) // last, so that whoever waits for it finds a rewrite finished
	wait, done = b.applyAll()
	if done {
		if err := b.eraser.finishRewrite(); err != nil && b.ctx.Err() == nil {
			b.log.Warn("check whether the git branch main is whole", "err", err)
		}
	}
	return wait, done
}

// ensureTable deletes a table that an erasure has outdated, and creates one if there is none.
func (b *builder) ensureTable() error {
	if err := b.eraser.follow(); err != nil || b.readOnly || b.table.Load() == onDisk {
		return err
	}
	if err := b.replacePlaceholder(); err != nil {
		return err
	}
	return b.eraser.follow()
}

// applyAll applies the decisions that are here. If it is not done, it returns when to try again.
func (b *builder) applyAll() (wait time.Duration, done bool) {
	for b.ctx.Err() == nil {
		if err := b.ensureTable(); err != nil {
			b.main.fail(err)
			return time.Second, false
		}
		began, work := time.Now(), pace.Begin(b.cfg.Pages.Position)
		applied, err := b.applyNext()
		if b.eraser.view.set != b.cfg.Store.Erased() { // that may be why it has failed
			continue
		}
		b.incomplete.Store(errors.Is(err, errIncomplete))
		if !applied || err != nil {
			b.main.settle(err == nil)
		}
		if errors.Is(err, storage.ErrDiskFull) {
			return time.Second, false
		}
		if errors.Is(err, errIncomplete) {
			b.main.fail(nil)
			return max(retryEvery, 10*time.Since(began)), false // a large decision takes long to try
		}
		if err != nil {
			b.main.fail(err)
			return time.Minute, false
		}
		if !applied {
			break
		}
		work.Yield(b.ctx, b.main.isAwaited)
		b.brake.Hold(b.ctx, b.main.isAwaited)
	}
	return 0, true
}

// settle publishes where main stands, if all decisions are applied.
func (m *Main) settle(complete bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.merge.settled, m.merge.quorum = nil, m.builder.quorum
	if complete {
		m.merge.settled = m.builder.position()
	}
}

// urgentWork returns what main gives way to: a copy, and then the catalog and the search. A leader does not wait for
// those two, because all nodes wait for it.
func (b *builder) urgentWork() *api.Copy {
	work := api.Copy{Missing: b.main.uncopied()}
	if _, _, leads := b.cfg.Quorum.Leading(); !leads {
		work.Missing += b.cfg.Unindexed()
	}
	return &work
}

// urgentProgress grows while commits arrive or are indexed.
func (b *builder) urgentProgress() uint64 {
	arrived := b.cfg.Store.LastArrival()
	indexed := arrived - min(arrived, b.cfg.Unindexed())
	return arrived + indexed
}
