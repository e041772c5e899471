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

// openPebble opens the database with settings that suit the size of the disk.
func (s *Store) openPebble(name string) error {
	dir := filepath.Join(s.cfg.Dir, name)
	memTable := uint64(memTableSize)
	if s.space.IsSmall() {
		memTable = 1 << 20
	}
	paced := engine.Pace(recovery.NewFS(s.fs, dir, func(err error) { s.log.Warn("length of manifest not recorded", "err", err) }))
	opts := &pebble.Options{
		FS:                    paced,
		ReadOnly:              s.readOnly,
		FormatMajorVersion:    engine.Format,
		Logger:                pebbleLog{s},
		CacheSize:             blockCacheSize + 2*int64(memTable), // Pebble counts up to two memtables in it
		MemTableSize:          memTable,
		L0CompactionThreshold: 10, // fewer, larger merges cost less on a large wiki
		L0StopWritesThreshold: 40,
		MaxOpenFiles:          500,
	}
	opts.EventListener = &pebble.EventListener{
		DataCorruption: func(info pebble.DataCorruptionInfo) {
			s.damage.report(s, fmt.Sprintf("file %s, keys %s: %v (%s)", info.Path, info.Bounds.String(), info.Details, cockroach.FlattenDetails(info.Details)))
		},
		BackgroundError: func(err error) {
			paced.Failed(err)
			s.backgroundError(err)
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
		if err := recovery.CheckDatabase(s.fs, dir, d); err != nil {
			return err
		}
	}
	db, err := pebble.Open(dir, opts)
	if err != nil {
		if err = s.databaseError(err); isContentError(err) {
			err = fmt.Errorf("%w: %w", ErrCorrupt, err)
		}
		return fmt.Errorf("%w (%s)", err, files)
	}
	s.db, s.files, s.heads = db, files, newHeadsCache()
	s.paced = paced
	opts.EnsureDefaults()
	s.tableOptions = opts.MakeWriterOptions(0, db.TableFormat())
	return nil
}

// backgroundError reports a failed flush or compaction. Pebble repeats it without end, and its Open waits
// for that. So a disk that is full although it reports free space, as under a user's quota, ends a start.
func (s *Store) backgroundError(err error) {
	if errno.IsDiskFull(err) && s.cfg.Fatal != nil && !s.damage.isOpen() {
		s.cfg.Fatal(fmt.Errorf("open data directory %s: %w", s.cfg.Dir, datadir.WrapFull(err)))
	}
	s.log.Error("database error in the background", "err", err.Error()) // without its stack trace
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
func (s *Store) checkArrivals() error {
	next := uint64(1)
	err := s.scan([]byte{keyArrival}, func(key, _ []byte) error {
		if len(key) != 8 || binary.BigEndian.Uint64(key) != next {
			return errGap
		}
		next++
		return nil
	})
	if last := s.mu.counters.arrival; err == nil && next != last+1 || errors.Is(err, errGap) {
		return fmt.Errorf("%w: of %d commits, number %d is missing: the database has lost a table (%s)", ErrCorrupt, last, next, s.files)
	}
	return err
}

var errGap = errors.New("storage: a gap")

// databaseError adds the damaged file and offset to an error of the database.
func (s *Store) databaseError(err error) error {
	if err == nil {
		return nil
	}
	if pebble.IsCorruptionError(err) {
		err = fmt.Errorf("%w: database: %w (%s)", ErrCorrupt, err, cockroach.FlattenDetails(err))
		s.damage.report(s, err.Error())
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
type pebbleLog struct{ s *Store }

func (l pebbleLog) Infof(format string, args ...any) {
	if l.s.log.Enabled(context.Background(), slog.LevelDebug) {
		l.s.log.Debug("database", "message", fmt.Sprintf(format, args...))
	}
}

func (l pebbleLog) Errorf(format string, args ...any) {
	l.s.log.Error("database", "message", fmt.Sprintf(format, args...))
}

func (l pebbleLog) Fatalf(format string, args ...any) {
	err := fmt.Errorf("%w: %s", ErrPoisoned, fmt.Sprintf(format, args...))
	l.s.log.Error("database failed", "err", err)
	if l.s.cfg.Fatal != nil {
		l.s.cfg.Fatal(err)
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
func (s *Store) beginCall() bool {
	if s.calls.calls.Add(1) > callsClosed {
		s.endCall()
		return false
	}
	return true
}

func (s *Store) endCall() {
	if s.calls.calls.Add(-1) == callsClosed {
		select {
		case s.calls.idle <- struct{}{}:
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
