package storage

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/recovery"
)

// sortEntries is the first pass of a repair. It reads every table and write-ahead log in dir, the folder of the damaged
// database, whether or not Pebble's manifest lists the file. It copies the commits to db, a temporary database that
// sorts them by arrival. Other findings, and descriptions of the unreadable parts, go to found.
func (db *database) sortEntries(dir string, found *repairResult) error {
	names, err := db.dir.fs.List(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("list %s: %w", dir, err)
	}
	slices.Sort(names)
	batch := db.NewBatch()
	defer func() { batch.Close() }()
	flush := func(most int) error {
		if batch.Len() <= most {
			return nil
		}
		if err := batch.Commit(pebble.NoSync); err != nil {
			return db.wrapError(err)
		}
		err := batch.Close()
		batch = db.NewBatch()
		return err
	}
	take := func(e recovery.Entry) error {
		return errors.Join(found.collect(batch, e), flush(rebuildBatch))
	}
	for _, name := range names {
		path, read := filepath.Join(dir, name), recovery.ReadTable
		switch {
		case recovery.IsLog(name):
			read = recovery.ReadLog
		case !recovery.IsTable(name):
			continue
		}
		damaged, err := read(db.dir.fs, path, take)
		found.damaged = append(found.damaged, damaged...)
		if err != nil {
			return err
		}
	}
	return flush(0)
}

// collect routes one key-value pair salvaged from a damaged database. Commits and their validity flags go to batch,
// which fills a temporary database that sorts them. f keeps the length of each commit log, the admissions of nodes to
// the mesh, and the newest version of local data such as [State] values. Everything else is dropped, because the repair
// rebuilds it.
func (f *repairResult) collect(batch pebbleBatch, e recovery.Entry) error {
	if len(e.Key) == 0 {
		return nil
	}
	rest := e.Key[1:]
	switch e.Key[0] {
	case keyPage:
		return collectCommit(batch, e)
	case keyArrival:
		if !e.Deleted {
			return batch.Set(append([]byte{sortIndex}, rest...), e.Value, nil)
		}
	case keyVector:
		// Zeros behind the log mean that the entry is not a branch.
		if len(rest) == LogIDSize+20 && len(e.Value) >= 32 && Hash(rest[LogIDSize:]).IsZero() {
			log := format.LogIDFromBytes(rest)
			f.nodes[log.Node] = true
			f.held[log] = max(f.held[log], binary.BigEndian.Uint64(e.Value[4:]))
		}
	case keyAdmission:
		if len(rest) == 64 {
			f.addAdmission(NodeID(rest[:32]), NodeID(rest[32:]))
		}
	case keyState, keyUnusedChunk, keyPurgeDue:
		if old, known := f.latest[string(e.Key)]; !known || e.Number >= old.Number {
			f.latest[string(e.Key)] = recovery.Entry{Value: bytes.Clone(e.Value), Number: e.Number, Deleted: e.Deleted}
		}
	}
	return nil
}

// collectCommit copies e, the header or the content of a commit salvaged from a damaged database, to batch, for the
// repair's temporary database. A header also gets a key that sorts in the order in which this node got the commits. The
// header of an erased commit is kept under a separate key, so that an older version from an obsolete file cannot
// overwrite it and bring the content back. Deleted keys are ignored.
func collectCommit(batch pebbleBatch, e recovery.Entry) error {
	rest := e.Key[1:]
	if len(rest) < 10 || e.Deleted {
		return nil
	}
	if rest[len(rest)-9] == partEntry { // the key ends with: 0, part, arrival (8 bytes)
		order := append(append([]byte{sortArrival}, rest[len(rest)-8:]...), rest[:len(rest)-10]...)
		if err := batch.Set(order, nil, nil); err != nil {
			return err
		}
		if c, err := format.ParseEntry(e.Value); err == nil && c.Erased {
			return batch.Set(append([]byte{sortStub}, rest[len(rest)-8:]...), e.Value, nil)
		}
	}
	return batch.Set(e.Key, e.Value, nil)
}

// sortedRecord reads and verifies a salvaged commit in the temporary database of a repair. The commit is identified by
// its path and its serial number in the old database. If it was salvaged both from before and after its content was
// erased, the erased form is returned. ok is false if the commit is incomplete or wrongly signed. invalid is true if
// the old database had flagged it as malformed.
func (db *database) sortedRecord(arrival uint64, path string) (r Record, invalid, ok bool, err error) {
	entry, err := db.get(binary.BigEndian.AppendUint64([]byte{sortStub}, arrival))
	if errors.Is(err, ErrNotFound) {
		entry, err = db.get(pageKey(nil, path, partEntry, arrival))
	}
	if err != nil {
		return r, false, false, err
	}
	c, err := format.ParseEntry(entry)
	if err != nil || c.Path != path {
		return r, false, false, nil
	}
	content, err := db.readContent(location{arrival: arrival, path: path})
	if err != nil {
		return r, false, false, err
	}
	if c.Erased {
		content = nil
	}
	if r = (Record{Commit: c, Content: content}); r.Rebuild(&format.Buffers{}) != nil {
		return r, false, false, nil
	}
	if value, err := db.get(binary.BigEndian.AppendUint64([]byte{sortIndex}, arrival)); err == nil {
		if a, err := parseArrival(value); err == nil && a.hash == c.Hash {
			invalid = a.invalid
		}
	}
	return r, invalid, true, nil
}
