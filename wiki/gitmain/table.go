package gitmain

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/table"
	"github.com/erwik/erwik/wiki/gitrepo"
)

// errRebuilding keeps clones from seeing a part of main as the whole.
var errRebuilding = errors.New("the history for git was damaged on this node's disk and is being rebuilt; try again in a moment, or use another node")

var errNoSpace = errors.New("this node has to build the history for git, but its disk is full; use another node")

// whyDamaged is what clients are told between the discovery of damage and the next step.
func (m *Main) whyDamaged() error {
	if m.readOnly {
		return errNoSpace
	}
	return errRebuilding
}

// openFirstTable opens the table at the start, and replaces a damaged one.
func (b *builder) openFirstTable() error {
	if b.readOnly {
		return b.openReadOnly()
	}
	if b.mayDefer() {
		b.activity.Store(deferred)
		return b.openPlaceholder()
	}
	err := b.openTable()
	if err == nil {
		err = b.checkNotAhead()
	}
	switch {
	case errors.Is(err, errAhead):
		return b.replaceAhead()
	case errors.Is(err, table.ErrDamaged):
		return b.rebuild(err)
	case err != nil && b.db != nil:
		return errors.Join(err, b.db.Close())
	}
	return err
}

// openReadOnly does without git if the table is missing, damaged or outdated, so that pages are still served.
func (b *builder) openReadOnly() error {
	_, err := os.Stat(b.cfg.Dir) // the table would call a missing folder damaged
	if err == nil {
		err = b.adopt(table.OpenReadOnly(b.cfg.Dir, b.log))
	}
	if err == nil {
		err = cmp.Or(b.checkNotAhead(), b.checkApplied())
	}
	if err == nil {
		return nil
	}
	b.log.Warn("git is not served until the disk has space", "err", err.Error())
	b.main.failed = errNoSpace
	if b.db != nil {
		return nil
	}
	b.table.Store(unopened)
	return b.openPlaceholder()
}

// checkApplied returns an error if the table lacks a decision, as after a crash. Clients may have seen its commit.
func (b *builder) checkApplied() error {
	quorums, err := b.cfg.Store.Quorums()
	if err != nil || len(quorums) == 0 {
		return err
	}
	tip, _ := b.repo.Tip()
	d, err := b.next(quorums, b.number+1, tip, b.quorum)
	if d != nil {
		return fmt.Errorf("decision %d is not applied", d.Number)
	}
	return err
}

// openTable opens the table and reads its state.
func (b *builder) openTable() error { return b.adopt(table.Open(b.cfg.Dir, nil, b.log)) }

// adopt makes a table that was just opened the current one.
func (b *builder) adopt(db *table.Table, err error) error {
	if err != nil {
		return err
	}
	if err := b.load(db); err != nil {
		return errors.Join(err, db.Close())
	}
	return nil
}

// rebuild replaces a damaged table by an empty one. The next steps fill it from the decisions.
func (b *builder) rebuild(damage error) error {
	b.log.Error("the git repository is damaged; it is set aside and rebuilt", "kept", datadir.Aside(b.cfg.Dir), "err", damage)
	b.mu.Lock()
	b.main.failed = errRebuilding
	b.mu.Unlock()
	if b.db != nil {
		if err := b.db.Close(); err != nil {
			b.log.Warn("close the damaged git repository", "err", err)
		}
	}
	if err := datadir.SetAside(b.cfg.Dir); err != nil {
		return err
	}
	return b.openTable()
}

// load reads the state of a table, and makes it the current one.
func (b *builder) load(db *table.Table) error {
	state, err := lookUp(db, []byte{'S'})
	if err != nil {
		return err
	}
	b.number, b.quorum = 0, format.QuorumID{}
	if len(state) > 8 {
		b.number = binary.BigEndian.Uint64(state)
		if b.quorum, err = format.ParseQuorumID(string(state[8:])); err != nil {
			return err
		}
	}
	b.applied.Store(b.number)
	repo, err := gitrepo.Open(db, func(commit storage.Hash) (io.ReadCloser, error) { return openFile(b.cfg.Store, commit) })
	if err != nil {
		return err
	}
	former, formerErr := hashesIn(db, "F")
	erased, erasedErr := hashesIn(db, erasedKey)
	stated, statedErr := lookUp(db, []byte(fingerprintKey))
	if err := cmp.Or(formerErr, erasedErr, statedErr); err != nil {
		return err
	}
	b.stated, b.stored = 0, nil
	if stated != nil {
		b.stated = fingerprint(binary.BigEndian.Uint64(stated))
	}
	if mayHave(db, []byte(rewritingKey)) {
		b.eraser.beginRewrite()
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.db, b.repo = db, repo
	b.eraser.noteTable(erased)
	b.main.merge = reconciliation{wanted: true, since: time.Now(), former: former}
	return nil
}

// lookUp returns the value of a key, or nil if the table lacks it.
func lookUp(db *table.Table, key []byte) ([]byte, error) {
	value, err := db.Get(key)
	if errors.Is(err, table.ErrNotFound) {
		return nil, nil
	}
	return value, err
}

func hashesIn(db *table.Table, key string) (all []storage.Hash, err error) {
	list, err := lookUp(db, []byte(key))
	for h := range slices.Chunk(list, len(storage.Hash{})) {
		all = append(all, storage.Hash(h))
	}
	return all, err
}

// mayHave reports whether a table has a key, or cannot tell.
func mayHave(db *table.Table, key []byte) bool {
	_, err := db.Get(key)
	return !errors.Is(err, table.ErrNotFound)
}

// openPlaceholder lets an empty table in memory stand in.
func (b *builder) openPlaceholder() error {
	err := b.adopt(table.OpenReadOnly("", b.log))
	if err == nil {
		b.table.CompareAndSwap(onDisk, placeholder) // an unopened folder stays so until it is deleted
	}
	return err
}

// replacePlaceholder creates the table on disk.
func (b *builder) replacePlaceholder() error {
	if b.checkSpace() != nil {
		return errNoSpace
	}
	old := b.db
	if err := b.openTable(); err != nil {
		return err
	}
	b.table.Store(onDisk)
	return old.Close()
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

// trashDir takes the folder of the table before it is deleted, so that a crash leaves no half of a table.
func (b *builder) trashDir() string { return b.cfg.Dir + ".erased" }

// deleteTable closes the table that the placeholder has replaced, and deletes its folder.
func (b *builder) deleteTable(old *table.Table) error {
	b.remade = false
	if err := old.Close(); err != nil {
		b.log.Warn("close the outdated git repository", "err", err)
	}
	if err := os.Rename(b.cfg.Dir, b.trashDir()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	b.table.Store(placeholder)
	return os.RemoveAll(b.trashDir())
}

// measureEvery is how often a build asks for the free space. The store's answer can be a second old, in which a
// build writes megabytes.
const measureEvery = 100 * time.Millisecond

// checkSpace returns storage.ErrDiskFull if main must not grow, because Pebble panics or stalls if a write fails. Only
// the goroutine calls it.
func (b *builder) checkSpace() error {
	if b.lacksSpace.Load() || time.Since(b.measured) >= measureEvery {
		b.measured = time.Now()
		b.lacksSpace.Store(!b.fitsOn(b.cfg.Store.Disk()))
	}
	if b.lacksSpace.Load() || b.cfg.Store.DiskFull() {
		return storage.ErrDiskFull
	}
	return nil
}

// fitsOn reports whether main may grow. A long build leaves room for saves, since any reader's clone can begin one.
// A leader does not, because all nodes wait for it.
func (b *builder) fitsOn(disk storage.Disk) bool {
	if disk.Free >= disk.Reserve+disk.Reserve/2 {
		return true
	}
	_, _, leads := b.cfg.Quorum.Leading()
	return disk.Free >= disk.Reserve && (leads || !b.main.isFarBehind())
}
