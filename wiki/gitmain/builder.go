package gitmain

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/table"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/throttle"
)

// builder applies decisions to the table and the repository. Its states are an activity and a tableState.
//
// Invariants:
//  1. db, repo, quorum, number and stated describe the same decision. One batch takes the table to the next.
//  2. Decisions are applied only to a table that is onDisk, and valid for the eraser's view.
//  3. Only the goroutine replaces db and repo, so it reads them without mu.
type builder struct {
	*env
	main   *Main
	eraser *eraser
	blobs  *lru.Cache[storage.Hash, storage.Hash] // commit → the hash of its text

	// These belong to the goroutine.
	quorum       format.QuorumID    // of the last decision
	number       uint64             // of the last decision
	stated       fingerprint        // holds for the last decision
	appliedAt    time.Time          // when it was applied
	afterArchive bool               // it was an archive, which names no result
	chainEnded   bool               // an erasure ends the chain there
	remade       bool               // main was made again, because this node had computed another commit
	stored       *storage.ErasedSet // what the table has under erasedKey, if that is known
	proposed     proposal
	brake        *throttle.Brake
	measured     time.Time // the free space

	// mu guards these.
	db        *table.Table
	repo      *gitrepo.Repo
	late      map[format.QuorumID]uint64 // the first decision of each quorum that came after main had one of its number
	reordered bool                       // another quorum may be the most important one

	activity   atomic.Int32
	table      atomic.Int32  // a tableState
	applied    atomic.Uint64 // copy of number
	incomplete atomic.Bool   // the last decision that it tried lacks commits or files
	lacksSpace atomic.Bool   // see checkSpace
	used       atomic.Bool   // somebody has asked for main since the start
}

// activity is what a builder does: deferred → idle ⇄ applying. On a full disk it begins and stays idle.
type activity = int32

const (
	idle     activity = iota // it has applied all that it can
	applying                 // or is about to, after the start
	deferred                 // it waits for the first use, or makes the build that this has begun
)

// tableState says where a builder's table is: unopened → placeholder ⇄ onDisk.
type tableState = int32

const (
	onDisk      tableState = iota
	placeholder            // empty and in memory: before the first use, and after an erasure has deleted the folder
	unopened               // the same, but the folder may hold a table that could not be opened; only if readOnly
)

func (b *builder) isApplying() bool { return b.activity.Load() != idle }
func (b *builder) isDeferred() bool { return b.activity.Load() == deferred }

// start comes before the goroutine, so that a client who is faster than that waits for the first build.
func (b *builder) start() {
	if !b.readOnly {
		b.activity.CompareAndSwap(idle, applying)
	}
	b.brake = throttle.NewBrake(b.urgentWork, b.urgentProgress)
}

// Building main reads every version of every page, and most nodes never serve git. So a node without a repository
// defers that until its first use. The folder is the only record of this: once it exists, main stays current.

// mayDefer reports whether main can wait for its first use.
func (b *builder) mayDefer() bool {
	_, err := os.Stat(b.cfg.Dir)
	return b.cfg.Needed != nil && errors.Is(err, fs.ErrNotExist)
}

// awaitFirstUse returns when main has to be built. It returns false after Close.
func (b *builder) awaitFirstUse() bool {
	for b.isDeferred() && !b.used.Load() && !b.cfg.Needed() {
		b.main.fail(b.eraser.follow())
		select {
		case <-b.main.wake:
		case <-b.ctx.Done():
			return false
		}
	}
	return true
}

// use ends the wait for the first use.
func (b *builder) use() {
	if !b.used.Swap(true) {
		b.main.wakeUp()
	}
}

// Build waits until the decisions on this node are applied, or cannot be, however long that takes. It fails only if
// ctx ends or main is closed before; [Main.Repo] tells whether git can be served.
func (m *Main) Build(ctx context.Context) error {
	if m.cfg.Shortage() != nil {
		return nil
	}
	m.builder.use()
	if _, err := m.Repo(); err != nil && !errors.Is(err, errRewriting) {
		return nil
	}
	m.fetches.Add(1)
	defer m.fetches.Add(-1)
	stepped := false // under constant saves, the next step begins at once
	built := m.await(ctx, func() bool {
		done := stepped || !m.builder.isApplying()
		stepped = true
		return done
	})
	if !built {
		return errBacklog
	}
	_ = m.awaitRewrite(ctx) // Repo tells that, and a recovery must go on without
	return nil
}

// Has reports whether a commit is on main. That is a use of it, so the first call may take long.
func (m *Main) Has(commit storage.Hash) bool {
	if m.builder.isDeferred() && m.Build(m.ctx) != nil {
		return false
	}
	repo, err := m.Repo()
	return err == nil && repo.Has(commit)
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

// applyAll applies the decisions that are here. If it is not done, it returns when to try again.
func (b *builder) applyAll() (wait time.Duration, done bool) {
	for b.ctx.Err() == nil {
		if err := b.ensureTable(); err != nil {
			b.main.fail(err)
			return time.Second, false
		}
		if b.cfg.Shortage() != nil {
			b.main.settle(false)
			return time.Second, false
		}
		began, work := time.Now(), throttle.Begin(b.cfg.Pages.Position)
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
