package gitmain

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/table"
	"github.com/erwik/erwik/wiki/gitrepo"
)

// A table is valid for one set of erased commits. If the store's set comes to differ in a commit that the table has
// read, the folder is deleted, and the decisions are applied again.

const (
	erasedKey      = "E"
	fingerprintKey = "T"
	rewritingKey   = "W"
)

func revokedKey(path string) []byte { return append([]byte{'R'}, path...) }

// errErasedChanged means that a change has to be computed again.
var errErasedChanged = errors.New("something was erased meanwhile")

// erasedView is the erased set for which the table is valid. It is replaced, never changed.
type erasedView struct {
	set         *storage.ErasedSet // nil until it was compared with the store's
	commits     map[storage.Hash]bool
	fingerprint fingerprint
}

func viewOf(set *storage.ErasedSet) erasedView {
	v := erasedView{set, make(map[storage.Hash]bool), fingerprintOf(set)}
	for h := range set.All() {
		v.commits[h] = true
	}
	return v
}

func (v erasedView) encode() (b []byte) {
	for h := range v.commits {
		b = append(b, h[:]...)
	}
	return b
}

// changes returns the commits that only set has, and those that it lacks.
func (v erasedView) changes(set *storage.ErasedSet) (erased, restored []storage.Hash) {
	for h := range set.All() {
		if !v.commits[h] {
			erased = append(erased, h)
		}
	}
	for h := range v.commits {
		if !set.Has(h) {
			restored = append(restored, h)
		}
	}
	return erased, restored
}

// noteTable takes the erased commits for which a new table is valid. The caller holds mu.
func (e *eraser) noteTable(erased []storage.Hash) {
	e.view, e.goal = erasedView{commits: make(map[storage.Hash]bool)}, nil
	for _, h := range erased {
		e.view.commits[h] = true
	}
}

// noteSide takes the erased set under which withSide writes its files, or nil once they are deleted.
func (e *eraser) noteSide(set *storage.ErasedSet) { e.sideErased.Store(set) }

// isOutdated reports whether the table is invalid for an erased set.
func (e *eraser) isOutdated(set *storage.ErasedSet) bool {
	e.mu.Lock()
	db, repo, view := e.builder.db, e.builder.repo, e.view
	e.mu.Unlock()
	if view.set == set {
		return false
	}
	erased, restored := view.changes(set)
	return slices.ContainsFunc(append(erased, restored...), func(h storage.Hash) bool { return e.mayHold(db, repo, h) })
}

// mayHold reports whether a table depends on a commit, or has bytes of it. In doubt it does.
func (e *eraser) mayHold(db *table.Table, repo *gitrepo.Repo, commit storage.Hash) bool {
	opaque := e.builder.table.Load() == unopened || mayHave(db, []byte{'F'}) // a reset leaves the former history in the files
	if !opaque && !mayHave(db, []byte{'S'}) {
		return false
	}
	r, err := e.cfg.Store.Revision(commit)
	switch {
	case err != nil:
		return !errors.Is(err, storage.ErrNotFound)
	case !r.Erasable() || r.Kind == storage.KindRecord:
		return false
	case opaque:
		return true
	case r.Kind == storage.KindPush:
		return repo.Has(tipOf(r.Commit)) || mayHave(db, archiveKey(commit))
	case r.Revoked || mayHave(db, revokedKey(r.Path)):
		return true
	}
	read, err := e.hasRead(db, r.Commit)
	return read || err != nil
}

// hasRead reports whether main contains an edit, or may have used it as the base of a merge.
func (e *eraser) hasRead(db *table.Table, c *storage.Commit) (bool, error) {
	at, err := e.cfg.Store.Place(c)
	if err != nil {
		return false, err
	}
	for _, place := range []storage.LogPlace{at, {Log: c.Log, Sequence: c.Sequence}} { // they differ in a forked log
		if end, err := containedIn(db, place.Log); err != nil || place.Sequence <= end.Sequence {
			return true, err
		}
	}
	heads, err := headsIn(db, c.Path)
	return slices.ContainsFunc(heads, func(h storage.Head) bool { return h.Generation > c.Generation }), err
}

// follow makes the table valid for the store's erased set. It leaves a placeholder if it has to delete it.
func (e *eraser) follow() (err error) {
	set := e.cfg.Store.Erased()
	if e.view.set == set {
		return nil
	}
	e.builder.dropChanges()
	e.gone.Store(nil) // it keeps the repository and its caches
	if e.err != nil || e.isOutdated(set) {
		e.archiveBeforeUndo(set)
		err = e.discard()
	}
	e.record(set, err)
	return err
}

// record notes that the table is valid for an erased set, or why it is not.
func (e *eraser) record(set *storage.ErasedSet, err error) {
	view := viewOf(set)
	e.mu.Lock()
	defer e.mu.Unlock()
	e.err = err
	if err == nil {
		e.view = view
		e.main.merge.wanted = true // a push that is no longer erased may be an orphan
	}
}

// discard deletes the table with its files. That needs no free space.
func (e *eraser) discard() error {
	e.log.Info("an erasure changes the git branch main; its history is made again")
	e.beginRewrite()
	old, commits := e.builder.db, e.builder.repo.Descendants(storage.Hash{})
	if err := e.builder.openPlaceholder(); err != nil {
		return err
	}
	e.state.Store(discarded)
	e.mu.Lock()
	e.main.saves, e.main.pushed = e.main.saves+1, 0
	e.served = commits
	e.main.failed = nil
	if e.readOnly {
		e.main.failed = errNoSpace
	}
	e.mu.Unlock()
	return e.builder.deleteTable(old)
}

// Forget returns when no file of main has a byte of what is erased now. It does not wait until main is made again.
func (m *Main) Forget(ctx context.Context) error { return m.eraser.awaitForgotten(ctx) }

func (e *eraser) awaitForgotten(ctx context.Context) error {
	e.forgets.Add(1)
	defer e.forgets.Add(-1)
	for {
		set := e.cfg.Store.Erased()
		e.mu.Lock()
		followed, err := e.view.set == set, e.err
		e.mu.Unlock()
		if err != nil {
			return fmt.Errorf("delete the history for git: %w", err)
		}
		if side := e.sideErased.Load(); followed && (side == nil || side == set) {
			return nil
		}
		e.main.wakeUp()
		if err := e.main.pause(ctx); err != nil {
			return err
		}
	}
}
