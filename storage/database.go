package storage

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync"
	"sync/atomic"

	cockroach "github.com/cockroachdb/errors"
	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/errno"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/internal/engine"
	"github.com/erwik/erwik/storage/recovery"
)

const (
	databaseName = "pebble"
	lockName     = datadir.LockName
	chunksName   = "chunks"
)

type database struct {
	*pebble.DB

	dir    *directory
	write  *writeLock
	log    *slog.Logger
	fatal  func(error) // see [Config].Fatal
	calls  callCounter
	damage damageLog

	// open replaces these fields, together with DB.
	heads        *headsCache
	paced        *engine.PacedFS
	tableOptions sstable.WriterOptions // for tables that the database ingests
	fileNames    string                // of Pebble's own files, for errors
}

func newDatabase(cfg Config, dir *directory, write *writeLock) *database {
	db := &database{dir: dir, write: write, log: cfg.Logger, fatal: cfg.Fatal}
	db.damage = damageLog{dir: dir, log: cfg.Logger, onDamage: cfg.Damaged}
	db.calls.init()
	return db
}

func openUnshared(cfg Config, dir *directory, name string) (*database, error) {
	db := newDatabase(cfg, dir, &writeLock{log: cfg.Logger})
	if err := db.open(name); err != nil {
		return nil, err
	}
	return db, nil
}

// open opens the database with settings that suit the size of the disk.
func (db *database) open(name string) error {
	dir := filepath.Join(db.dir.path, name)
	memTable := uint64(memTableSize)
	if db.dir.space.IsSmall() {
		memTable = 1 << 20
	}
	paced := engine.Pace(recovery.NewFS(db.dir.fs, dir, func(err error) { db.log.Warn("length of manifest not recorded", "err", err) }))
	opts := &pebble.Options{
		FS:                    paced,
		ReadOnly:              db.dir.readOnly,
		FormatMajorVersion:    engine.Format,
		Logger:                pebbleLog{db.log, db.fatal},
		CacheSize:             blockCacheSize + 2*int64(memTable), // Pebble counts up to two memtables in it
		MemTableSize:          memTable,
		L0CompactionThreshold: 10, // fewer, larger merges cost less on a large wiki
		L0StopWritesThreshold: 40,
		MaxOpenFiles:          500,
	}
	opts.EventListener = &pebble.EventListener{
		DataCorruption: func(info pebble.DataCorruptionInfo) {
			db.damage.report(fmt.Sprintf("file %s, keys %s: %v (%s)", info.Path, info.Bounds.String(), info.Details, cockroach.FlattenDetails(info.Details)))
		},
		BackgroundError: func(err error) {
			paced.Failed(err)
			db.backgroundError(err)
		},
	}
	for i := range opts.Levels {
		opts.Levels[i].BlockSize = 32 << 10
		opts.Levels[i].IndexBlockSize = 64 << 10
		opts.Levels[i].FilterPolicy = bloom.FilterPolicy(10) // Pebble ignores it on the last level
	}
	engine.CompactOneAtATime(opts)
	opts.ApplyCompressionSettings(func() pebble.DBCompressionSettings { return pebble.DBCompressionBalanced })
	// An ingested table is then in the manifest when Ingest returns, and never in a write-ahead log.
	opts.Experimental.DisableIngestAsFlushable = func() bool { return true }
	files := describe(dir, opts.FS)
	if d, err := pebble.Peek(dir, opts.FS); err == nil {
		if err := recovery.CheckDatabase(db.dir.fs, dir, d); err != nil {
			return err
		}
	}
	opened, err := pebble.Open(dir, opts)
	if err != nil {
		if err = db.wrapError(err); isContentError(err) {
			err = fmt.Errorf("%w: %w", ErrCorrupt, err)
		}
		return fmt.Errorf("%w (%s)", err, files)
	}
	db.DB, db.fileNames, db.heads = opened, files, newHeadsCache()
	db.paced = paced
	opts.EnsureDefaults()
	db.tableOptions = opts.MakeWriterOptions(0, opened.TableFormat())
	return nil
}

// backgroundError reports a failed flush or compaction. Pebble repeats it without end, and its Open waits
// for that. So a disk that is full although it reports free space, as under a user's quota, ends a start.
func (db *database) backgroundError(err error) {
	if errno.IsDiskFull(err) && db.fatal != nil && !db.damage.isOpen() {
		db.fatal(fmt.Errorf("open data directory %s: %w", db.dir.path, datadir.WrapFull(err)))
	}
	db.log.Error("database error in the background", "err", err.Error()) // without its stack trace
}

// describe names the manifest and the options file, for errors that name no file.
func describe(dir string, fs vfs.FS) string {
	d, err := pebble.Peek(dir, fs)
	if err != nil || !d.Exists {
		return "in " + dir
	}
	return fmt.Sprintf("in %s, with %s and %s", dir, filepath.Base(d.ManifestFilename), filepath.Base(d.OptionsFilename))
}

// checkArrivals returns an error if the commit of an arrival is missing. Pebble opens
// without an error if a damaged manifest has lost a table.
func (db *database) checkArrivals(last uint64) error {
	next := uint64(1)
	err := db.scan([]byte{keyArrival}, func(key, _ []byte) error {
		if len(key) != 8 || binary.BigEndian.Uint64(key) != next {
			return errGap
		}
		next++
		return nil
	})
	if err == nil && next != last+1 || errors.Is(err, errGap) {
		return fmt.Errorf("%w: of %d commits, number %d is missing: the database has lost a table (%s)", ErrCorrupt, last, next, db.fileNames)
	}
	return err
}

var errGap = errors.New("storage: a gap")

// wrapError adds the damaged file and offset to an error of the database.
func (db *database) wrapError(err error) error {
	if err == nil {
		return nil
	}
	if pebble.IsCorruptionError(err) {
		err = fmt.Errorf("%w: database: %w (%s)", ErrCorrupt, err, cockroach.FlattenDetails(err))
		db.damage.report(err.Error())
		return err
	}
	if errors.Is(err, pebble.ErrClosed) {
		return ErrClosed
	}
	if errors.Is(err, pebble.ErrReadOnly) {
		return ErrDiskFull
	}
	return fmt.Errorf("storage: database: %w", err)
}

// pebbleLog passes Pebble's messages to the log. Fatalf must not return.
type pebbleLog struct {
	log   *slog.Logger
	fatal func(error)
}

func (l pebbleLog) Infof(format string, args ...any) {
	if l.log.Enabled(context.Background(), slog.LevelDebug) {
		l.log.Debug("database", "message", fmt.Sprintf(format, args...))
	}
}

func (l pebbleLog) Errorf(format string, args ...any) {
	l.log.Error("database", "message", fmt.Sprintf(format, args...))
}

func (l pebbleLog) Fatalf(format string, args ...any) {
	err := fmt.Errorf("%w: %s", ErrPoisoned, fmt.Sprintf(format, args...))
	l.log.Error("database failed", "err", err)
	if l.fatal != nil {
		l.fatal(err)
	}
	panic(err)
}

// callCounter lets Close wait for running calls, because a closed Pebble must not be
// called.
type callCounter struct {
	calls atomic.Int64  // running calls, plus callsClosed after Close has begun
	idle  chan struct{} // gets a value when the last call ends
	mu    sync.Mutex    // held by Close
}

const callsClosed = 1 << 62

func (g *callCounter) init() { g.idle = make(chan struct{}, 1) }

// beginCall counts a call. It returns false once Close has begun, and never waits.
func (db *database) beginCall() bool {
	if db.calls.calls.Add(1) > callsClosed {
		db.endCall()
		return false
	}
	return true
}

func (db *database) endCall() {
	if db.calls.calls.Add(-1) == callsClosed {
		select {
		case db.calls.idle <- struct{}{}:
		default:
		}
	}
}

// closeAndWait refuses new calls and waits for the running ones.
func (g *callCounter) closeAndWait() {
	g.calls.Add(callsClosed)
	for g.calls.Load() != callsClosed {
		<-g.idle
	}
}
