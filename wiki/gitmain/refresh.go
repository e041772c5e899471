package gitmain

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/erwik/erwik/storage"
)

const (
	// freshTime is how long a fetch waits for the saves of the last moment.
	freshTime = 2 * time.Second
	// firstTime is how long it waits for the first commit, or the last one of a backlog.
	firstTime = 10 * time.Second
	// backlogTime is how long it waits for a main that is far behind, as after a copy, an import or a restore.
	backlogTime = time.Minute
)

// errNoCommit means that the wiki has saves, but main is still empty.
var errNoCommit = errors.New("the history for git is not ready yet; try again in a few seconds")

// errBacklog means that main is far behind the wiki.
var errBacklog = errors.New("this node is still building the history for git; try again in a minute, or use another node")

// Refresh waits a moment until main has all saves of this node. It returns an error rather than let
// git take an empty branch, or an early part of it, for the whole wiki. A main that can't catch up is
// served; see [Main.Warning].
func (m *Main) Refresh(ctx context.Context) error {
	m.awaitServed(ctx)
	backlog, endBacklog := context.WithTimeout(ctx, backlogTime)
	defer endBacklog()
	if !m.awaitBacklog(backlog) {
		return errBacklog
	}
	caughtUp, err := m.awaitCatchUp(backlog)
	if err != nil {
		return err
	}
	if m.awaitsCopy() {
		return errBacklog
	}
	wait := freshTime
	if caughtUp || m.empty() {
		wait = firstTime
	} else if m.cfg.Quorum.Unavailable() != nil {
		return nil
	}
	if m.showsAll() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	defer m.cfg.Quorum.Request(storage.Hash{})() // a wish for a decision
	if m.await(ctx, m.showsAll) || !m.empty() {
		return nil
	}
	return cmp.Or(m.cfg.Quorum.Unavailable(), errNoCommit)
}

// awaitBacklog waits until the decisions that are here are applied, or cannot be, and reports whether they are.
func (m *Main) awaitBacklog(ctx context.Context) bool {
	if _, err := m.Repo(); err != nil {
		return true // the caller reports it
	}
	m.fetches.Add(1)
	defer m.fetches.Add(-1)
	stepped := false // under constant saves, the next step begins at once
	return m.await(ctx, func() bool {
		done := stepped || !m.applying.Load()
		stepped = true
		return done
	})
}

// awaitServed waits a moment for a merge or a rebuild to end.
func (m *Main) awaitServed(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, firstTime)
	defer cancel()
	m.await(ctx, func() bool {
		_, err := m.Repo()
		return !errors.Is(err, errMerging) && !errors.Is(err, errRebuilding)
	})
}

func (m *Main) empty() bool {
	repo, err := m.Repo()
	if err != nil {
		return false
	}
	tip, _ := repo.Tip()
	return tip.IsZero()
}
