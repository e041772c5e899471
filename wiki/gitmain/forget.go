package gitmain

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"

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

// loadErased reads what a table says about erasures.
func (m *Main) loadErased(db *table.Table) (erasedView, error) {
	v := erasedView{commits: make(map[storage.Hash]bool)}
	list, err := db.Get([]byte(erasedKey))
	if err != nil && !errors.Is(err, table.ErrNotFound) {
		return v, err
	}
	for h := range slices.Chunk(list, len(storage.Hash{})) {
		v.commits[storage.Hash(h)] = true
	}
	stated, err := db.Get([]byte(fingerprintKey))
	if err != nil && !errors.Is(err, table.ErrNotFound) {
		return v, err
	}
	m.stated, m.stored, m.goal = 0, nil, nil
	if err == nil {
		m.stated = fingerprint(binary.BigEndian.Uint64(stated))
	}
	if mayHave(db, []byte(rewritingKey)) {
		m.rewriting.Store(true)
	}
	return v, nil
}

// mayHave reports whether a table has a key, or cannot tell.
func mayHave(db *table.Table, key []byte) bool {
	_, err := db.Get(key)
	return !errors.Is(err, table.ErrNotFound)
}

// isOutdated reports whether the table is invalid for an erased set.
func (m *Main) isOutdated(set *storage.ErasedSet) bool {
	m.mu.Lock()
	db, repo, view := m.db, m.repo, m.erased
	m.mu.Unlock()
	if view.set == set {
		return false
	}
	erased, restored := view.changes(set)
	return slices.ContainsFunc(append(erased, restored...), func(h storage.Hash) bool { return m.mayHold(db, repo, h) })
}

// mayHold reports whether a table depends on a commit, or has bytes of it. In doubt it does.
func (m *Main) mayHold(db *table.Table, repo *gitrepo.Repo, commit storage.Hash) bool {
	opaque := m.unopened.Load() || mayHave(db, []byte{'F'}) // a reset leaves the former history in the files
	if !opaque && !mayHave(db, []byte{'S'}) {
		return false
	}
	r, err := m.cfg.Store.Revision(commit)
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
	read, err := m.hasRead(db, r.Commit)
	return read || err != nil
}

// hasRead reports whether main contains an edit, or may have used it as the base of a merge.
func (m *Main) hasRead(db *table.Table, c *storage.Commit) (bool, error) {
	at, err := m.cfg.Store.Place(c)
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

// followErased makes the table valid for the store's erased set. It leaves a placeholder if it has to delete it.
func (m *Main) followErased() (err error) {
	set := m.cfg.Store.Erased()
	if m.erased.set == set {
		return nil
	}
	m.dropChanges()
	m.gone.Store(nil) // it keeps the repository and its caches
	if m.forgetErr != nil || m.isOutdated(set) {
		m.archiveBeforeUndo(set)
		err = m.discard()
	}
	view := viewOf(set)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.forgetErr = err
	if err == nil {
		m.erased = view
		m.merge.wanted = true // a push that is no longer erased may be an orphan
	}
	return err
}

// dropChanges forgets what was computed ahead.
func (m *Main) dropChanges() {
	m.keep(storage.Hash{}, nil)
	if m.proposed.change != nil {
		m.proposed.change.Drop()
	}
	m.proposed = proposal{}
}

// trashDir takes the folder of the table before it is deleted, so that a crash leaves no half of a table.
func (m *Main) trashDir() string { return m.cfg.Dir + ".erased" }

// discard deletes the table with its files. That needs no free space.
func (m *Main) discard() error {
	m.log.Info("an erasure changes the git branch main; its history is made again")
	m.rewriting.Store(true)
	old, commits := m.db, m.repo.Descendants(storage.Hash{})
	if err := m.adopt(table.OpenReadOnly("", m.log)); err != nil {
		return err
	}
	m.placeholder, m.discarded, m.hurries, m.remade = true, true, true, false
	m.mu.Lock()
	m.saves, m.pushed = m.saves+1, 0
	m.served = commits
	m.failed = nil
	if m.readOnly {
		m.failed = errNoSpace
	}
	m.mu.Unlock()
	if err := old.Close(); err != nil {
		m.log.Warn("close the outdated git repository", "err", err)
	}
	if err := os.Rename(m.cfg.Dir, m.trashDir()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	m.unopened.Store(false)
	return os.RemoveAll(m.trashDir())
}

// Forget returns when no file of main has a byte of what is erased now. It does not wait until main is made again.
func (m *Main) Forget(ctx context.Context) error {
	look := time.NewTicker(retryEvery)
	defer look.Stop()
	m.forgets.Add(1)
	defer m.forgets.Add(-1)
	for {
		set := m.cfg.Store.Erased()
		m.mu.Lock()
		followed, err := m.erased.set == set, m.forgetErr
		m.mu.Unlock()
		if err != nil {
			return fmt.Errorf("delete the history for git: %w", err)
		}
		if side := m.sideErased.Load(); followed && (side == nil || side == set) {
			return nil
		}
		m.wakeUp()
		select {
		case <-look.C:
		case <-ctx.Done():
			return ctx.Err()
		case <-m.ctx.Done():
			return m.ctx.Err()
		}
	}
}
