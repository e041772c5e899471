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

// database is one Pebble database, with the functions that read commits from its keys. All parts of the store share it.
// It applies no rule: it returns invalid, revoked and hidden commits as they are stored.
//
// Invariants:
//  1. handle is replaced only before the store is shared between goroutines. Reads need no lock of the store.
//  2. A call from outside the package uses handle only between beginCall and endCall, because a closed Pebble panics.
//  3. Corruption that Pebble reports is recorded in damage, so that it leads to a repair.
//  4. Only putState and awaitSync take the write lock, and only to record a failed write.
type database struct {
	handle any // see pebbleOf

	dir    *directory
	write  *writeLock
	log    *slog.Logger
	fatal  func(error) // see [Config].Fatal
	calls  callCounter
	damage damageLog

	// open replaces these fields, together with handle.
	heads        *headsCache
	paced        *engine.PacedFS
	tableOptions any    // see tableOptionsOf
	fileNames    string // of Pebble's own files, for errors
}

// newDatabase returns an unopened database in dir. cfg supplies the logger and the callbacks for failure and damage.
// The parameter write is the lock that serializes saves. The database records a failed write there, which makes all
// later saves fail.
func newDatabase(cfg Config, dir *directory, write *writeLock) *database {
	db := &database{dir: dir, write: write, log: cfg.Logger, fatal: cfg.Fatal}
	db.damage = damageLog{dir: dir, log: cfg.Logger, onDamage: cfg.Damaged}
	db.calls.init()
	return db
}

// openUnshared opens or creates a standalone database in the named subfolder of dir. It is for work that needs no
// Store, such as restoring a backup. A failed write or damage in this database does not affect the store. The caller
// must close it.
func openUnshared(cfg Config, dir *directory, name string) (*database, error) {
	db := newDatabase(cfg, dir, &writeLock{log: cfg.Logger})
	if err := db.open(name); err != nil {
		return nil, err
	}
	return db, nil
}

// open opens or creates the Pebble database in the named subfolder of the data directory, with settings that suit the
// size of the disk. It returns ErrCorrupt if the files are damaged. It may be called again after Close, as happens
// after a repair; nothing stays cached from before.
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
	db.handle, db.fileNames, db.heads = opened, files, newHeadsCache()
	db.paced = paced
	opts.EnsureDefaults()
	db.tableOptions = opts.MakeWriterOptions(0, opened.TableFormat())
	return nil
}

// backgroundError logs err, the error of a flush or compaction. If the disk is full and the store is still opening, it
// also calls [Config].Fatal: Pebble repeats the work without end, and would never finish opening. That happens if a
// disk reports free space but refuses writes, as under a user's quota.
func (db *database) backgroundError(err error) {
	if errno.IsDiskFull(err) && db.fatal != nil && !db.damage.isOpen() {
		db.fatal(fmt.Errorf("open data directory %s: %w", db.dir.path, datadir.WrapFull(err)))
	}
	db.log.Error("database error in the background", "err", err.Error()) // without its stack trace
}

// describe returns a phrase such as "in data/pebble, with MANIFEST-000001 and OPTIONS-000003" for the database in dir.
// It is added to errors of Pebble that name no file. If fs has no readable database there, the phrase names only dir.
func describe(dir string, fs vfs.FS) string {
	d, err := pebble.Peek(dir, fs)
	if err != nil || !d.Exists {
		return "in " + dir
	}
	return fmt.Sprintf("in %s, with %s and %s", dir, filepath.Base(d.ManifestFilename), filepath.Base(d.OptionsFilename))
}

// checkArrivals returns ErrCorrupt unless the serial numbers of the stored commits run exactly from 1 to last, the
// number of commits according to the stored totals. Open needs this check, because Pebble opens without an error if a
// damaged manifest has lost a table.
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

// wrapError translates err, an error of Pebble, into an error of this package; nil stays nil. Corruption becomes
// ErrCorrupt with the damaged file and offset, and is also recorded so that a repair follows. A closed database gives
// ErrClosed, and a read-only one ErrDiskFull.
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

// pebbleLog implements pebble.Logger. It passes Pebble's messages to the store's log, and fatal errors to
// [Config].Fatal.
type pebbleLog struct {
	log   *slog.Logger
	fatal func(error)
}

// Infof logs a routine message of Pebble at the debug level. It skips the formatting if that level is off.
func (l pebbleLog) Infof(format string, args ...any) {
	if l.log.Enabled(context.Background(), slog.LevelDebug) {
		l.log.Debug("database", "message", fmt.Sprintf(format, args...))
	}
}

// Errorf logs an error after which Pebble can go on.
func (l pebbleLog) Errorf(format string, args ...any) {
	l.log.Error("database", "message", fmt.Sprintf(format, args...))
}

// Fatalf handles an error after which Pebble cannot go on, such as a failed sync. It logs the error, passes it to
// [Config].Fatal if that is set, and then panics, because Pebble relies on Fatalf never returning.
func (l pebbleLog) Fatalf(format string, args ...any) {
	err := fmt.Errorf("%w: %s", ErrPoisoned, fmt.Sprintf(format, args...))
	l.log.Error("database failed", "err", err)
	if l.fatal != nil {
		l.fatal(err)
	}
	panic(err)
}

// callCounter counts the calls that are using the database. It lets [Store.Close] refuse new calls and wait for the
// running ones, because a closed Pebble must not be called.
type callCounter struct {
	calls atomic.Int64  // running calls, plus callsClosed after Close has begun
	idle  chan struct{} // gets a value when the last call ends
	mu    sync.Mutex    // held by Close
}

const callsClosed = 1 << 62

// init makes the channel on which closeAndWait waits. It must run before the first call is counted.
func (g *callCounter) init() { g.idle = make(chan struct{}, 1) }

// beginCall keeps the database open until the caller calls endCall. Once [Store.Close] has begun it returns false; the
// caller must then neither use the database nor call endCall. It never waits, so calls may be nested.
func (db *database) beginCall() bool {
	if db.calls.calls.Add(1) > callsClosed {
		db.endCall()
		return false
	}
	return true
}

// endCall ends a use of the database that beginCall has allowed. If [Store.Close] is waiting and this was the last use,
// endCall wakes it.
func (db *database) endCall() {
	if db.calls.calls.Add(-1) == callsClosed {
		select {
		case db.calls.idle <- struct{}{}:
		default:
		}
	}
}

// closeAndWait makes every later beginCall fail, and returns when all running calls have ended. Pebble can be closed
// safely then. It must be called only once.
func (g *callCounter) closeAndWait() {
	g.calls.Add(callsClosed)
	for g.calls.Load() != callsClosed {
		<-g.idle
	}
}
