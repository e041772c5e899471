package gitmain

import (
	"context"
	"errors"
	"io/fs"
	"os"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/table"
)

// Building main reads every version of every page, and most nodes never serve git. So a node without a repository
// defers that until its first use. The folder is the only record of this: once it exists, main stays current.

// mayDefer reports whether main can wait for its first use.
func (m *Main) mayDefer() bool {
	_, err := os.Stat(m.cfg.Dir)
	return m.cfg.Needed != nil && errors.Is(err, fs.ErrNotExist)
}

// openPlaceholder lets an empty table in memory stand in until the first use.
func (m *Main) openPlaceholder() error {
	m.placeholder = true
	m.deferred.Store(true)
	return m.adopt(table.OpenReadOnly("", m.log))
}

// awaitFirstUse returns when main has to be built. It returns false after Close.
func (m *Main) awaitFirstUse() bool {
	for m.placeholder && !m.used.Load() && !m.cfg.Needed() {
		m.fail(m.followErased())
		select {
		case <-m.wake:
		case <-m.ctx.Done():
			return false
		}
	}
	return true
}

// replacePlaceholder creates the table on disk.
func (m *Main) replacePlaceholder() error {
	if m.checkSpace() != nil {
		return errNoSpace
	}
	placeholder := m.db
	if err := m.openTable(); err != nil {
		return err
	}
	m.placeholder = false
	return placeholder.Close()
}

// use ends the wait for the first use.
func (m *Main) use() {
	if !m.used.Swap(true) {
		m.wakeUp()
	}
}

// Build waits until the decisions on this node are applied, or cannot be, however long that takes. It fails only if
// ctx ends or main is closed before; [Main.Repo] tells whether git can be served.
func (m *Main) Build(ctx context.Context) error {
	m.use()
	if _, err := m.Repo(); err != nil && !errors.Is(err, errRewriting) {
		return nil
	}
	m.fetches.Add(1)
	defer m.fetches.Add(-1)
	stepped := false // under constant saves, the next step begins at once
	built := m.await(ctx, func() bool {
		done := stepped || !m.applying.Load()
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
	if m.deferred.Load() && m.Build(m.ctx) != nil {
		return false
	}
	repo, err := m.Repo()
	return err == nil && repo.Has(commit)
}
