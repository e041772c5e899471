package storage

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/storage/datadir"
)

// create gives a new data directory an empty database, unless it has one, and then writes the file "format". It leaves
// the database closed.
//
// The database is made under another name and then renamed, so a crash leaves a complete database or none. It is closed
// before its first use, because Pebble ignores damage in the first write-ahead log of a database.
func (db *database) create() error {
	dir := db.dir.path
	target := filepath.Join(dir, databaseName)
	if _, err := db.dir.fs.Stat(target); err != nil {
		if err := db.dir.fs.RemoveAll(target + ".new"); err != nil {
			return fmt.Errorf("remove unfinished database: %w", err)
		}
		if err := db.open(databaseName + ".new"); err != nil {
			return err
		}
		if err := db.Close(); err != nil {
			return fmt.Errorf("close new database: %w", err)
		}
		if err := db.dir.fs.Rename(target+".new", target); err != nil {
			return fmt.Errorf("rename new database: %w", err)
		}
		if err := datadir.SyncDir(db.dir.fs, dir); err != nil {
			return err
		}
	}
	return datadir.WriteFile(db.dir.fs, dir, datadir.FormatName, []byte(datadir.OpenText))
}

// commitUnsynced applies batch without waiting for the disk, so a crash may lose it. It is for changes that can be
// computed again, or that the caller flushes later. An empty batch writes nothing. The caller closes batch.
func (db *database) commitUnsynced(batch pebbleBatch) error {
	if batch.Empty() {
		return nil
	}
	return db.wrapError(batch.Commit(pebble.NoSync))
}

// awaitSync waits until batch, which was applied with ApplyNoSyncWait, is on the disk. If the sync fails, it ends all
// writing and returns ErrPoisoned. The caller must not hold the write lock.
func (db *database) awaitSync(batch pebbleBatch) error {
	err := batch.SyncWait()
	if err == nil {
		return nil
	}
	db.write.Lock()
	defer db.write.Unlock()
	return db.write.poison(err)
}

// putState writes the named values in one batch, and deletes those whose Value is nil. sync says whether to wait for
// the disk. A read-only store returns ErrDiskFull. If the write fails, putState takes the write lock to disable all
// further writes, so the caller must not hold that lock.
func (db *database) putState(sync *pebble.WriteOptions, values []State) error {
	if db.dir.readOnly {
		return ErrDiskFull
	}
	if !db.beginCall() {
		return ErrClosed
	}
	defer db.endCall()
	batch := db.NewBatch()
	defer batch.Close()
	for _, v := range values {
		key := append([]byte{keyState}, v.Name...)
		var err error
		if v.Value == nil {
			err = batch.Delete(key, nil)
		} else {
			err = batch.Set(key, v.Value, nil)
		}
		if err != nil {
			return fmt.Errorf("write state %q: %w", v.Name, err)
		}
	}
	if err := batch.Commit(sync); err != nil {
		db.write.Lock()
		defer db.write.Unlock()
		return db.write.poison(errors.Join(errors.New("write state"), err))
	}
	return nil
}
