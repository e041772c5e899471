package storage

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/storage/datadir"
)

// create makes an empty database under another name and then renames it, so a crash
// leaves a complete database or none. It closes the new database before its first use,
// because Pebble ignores damage in the first write-ahead log of a database.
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
	return datadir.WriteFile(db.dir.fs, dir, datadir.FormatName, []byte(datadir.FormatText))
}

// commitUnsynced writes a batch that can be computed again after a crash.
func (db *database) commitUnsynced(batch *pebble.Batch) error {
	if batch.Empty() {
		return nil
	}
	return db.wrapError(batch.Commit(pebble.NoSync))
}

// awaitSync waits for a batch that was applied. The caller does not hold Store.mu.
func (db *database) awaitSync(batch *pebble.Batch) error {
	err := batch.SyncWait()
	if err == nil {
		return nil
	}
	db.write.Lock()
	defer db.write.Unlock()
	return db.write.poison(err)
}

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
