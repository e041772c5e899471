// Package table keeps an ordered table of keys and values in a folder.
//
// It is for data that other packages compute or agree on, beside the commits of the wiki. The
// repository of the branch main and the log of the quorum are such tables.
//
// # Guarantees
//
//  1. A batch is written as a whole, or not at all.
//  2. After a crash, the table holds all batches up to some point in their order. Batches that
//     were committed with [Synced] are not lost.
//  3. Damaged files cause [ErrDamaged], never a panic. Only damage near the end of the write-ahead log
//     goes unnoticed: it loses the last batches, like a crash.
//
// All methods may be called concurrently, except those of one [Batch]. Pebble runs goroutines of
// its own; Close ends them, and waits for running calls.
package table

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"sync"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/internal/engine"
	"github.com/erwik/erwik/storage/recovery"
)

// The memory of a table, in bytes.
const (
	cacheSize    = 2 << 20
	memTableSize = 1 << 20
)

var (
	// ErrNotFound means that a key has no value.
	ErrNotFound = errors.New("table: not found")
	// ErrClosed is returned after Close.
	ErrClosed = errors.New("table: closed")
)

// Durability says whether a batch survives a loss of power from the moment it is committed.
type Durability bool

// The two kinds of durability. A batch that is only Buffered survives Close, but a crash of the
// process can lose it.
const (
	Synced   Durability = true
	Buffered Durability = false
)

// Table is an open table.
type Table struct {
	db     any          // see pebbleOf
	mu     sync.RWMutex // held for reading by each call, because a closed Pebble must not be called
	closed bool

	readOnly bool

	once    sync.Once
	damage  error
	damaged chan struct{} // closed after damage is set
}

// begin begins a call, which must end with t.mu.RUnlock if there is no error.
func (t *Table) begin() error {
	t.mu.RLock()
	if t.closed {
		t.mu.RUnlock()
		return ErrClosed
	}
	return nil
}

// Open opens a table, or creates it. Nil for fs means the disk.
func Open(dir string, fs vfs.FS, log *slog.Logger) (*Table, error) {
	return openTable(dir, fs, log, false)
}

// OpenReadOnly opens an existing table without writing to the disk. An empty name opens an empty table in memory.
func OpenReadOnly(dir string, log *slog.Logger) (*Table, error) {
	if dir == "" {
		return openTable("empty", vfs.NewMem(), log, false)
	}
	return openTable(dir, nil, log, true)
}

func openTable(dir string, fs vfs.FS, log *slog.Logger, readOnly bool) (*Table, error) {
	if fs == nil {
		fs = vfs.Default
	}
	t := &Table{damaged: make(chan struct{}), readOnly: readOnly}
	if err := t.open(dir, fs, cmp.Or(log, slog.New(slog.DiscardHandler))); err != nil {
		return nil, fmt.Errorf("open table %s: %w", dir, t.classify(err))
	}
	return t, nil
}

func (t *Table) open(dir string, fs vfs.FS, log *slog.Logger) (err error) {
	defer func() {
		if caught := recover(); caught != nil { // see quiet.Fatalf
			if err, _ = caught.(error); err == nil {
				err = fmt.Errorf("%v", caught)
			}
		}
	}()
	if d, err := pebble.Peek(dir, fs); err == nil {
		if err := recovery.CheckDatabase(fs, dir, d); err != nil {
			return err
		}
	}
	paced := engine.Pace(recovery.NewFS(fs, dir, func(err error) { log.Warn("length of manifest not recorded", "err", err) }))
	opts := &pebble.Options{
		FS: paced, ReadOnly: t.readOnly,
		FormatMajorVersion: engine.Format, Logger: quiet{log}, MemTableSize: memTableSize, MaxOpenFiles: 100,
		CacheSize: cacheSize + 2*memTableSize, // Pebble counts up to two memtables in it
		EventListener: &pebble.EventListener{
			DataCorruption: func(info pebble.DataCorruptionInfo) { t.classify(fmt.Errorf("%s: %w", info.Path, info.Details)) }, // the default is fatal
			BackgroundError: func(err error) {
				paced.Failed(err)
				log.Error("database error in the background", "err", err.Error())
			},
		},
	}
	engine.CompactOneAtATime(opts)
	t.db, err = pebble.Open(dir, opts)
	return err
}

// Close closes the table.
func (t *Table) Close() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed {
		return nil
	}
	t.closed = true
	return pebbleOf(t).Close()
}

// Get returns a copy of the value of a key, or ErrNotFound.
func (t *Table) Get(key []byte) ([]byte, error) {
	if err := t.begin(); err != nil {
		return nil, err
	}
	defer t.mu.RUnlock()
	value, closer, err := pebbleOf(t).Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, ErrNotFound
	}
	if err != nil {
		return nil, fmt.Errorf("table: read: %w", t.classify(err))
	}
	defer closer.Close()
	return append([]byte{}, value...), nil
}

// Scan calls fn with all keys from one up to, but without, another, until fn returns an error. fn must
// not keep the slices.
func (t *Table) Scan(from, to []byte, fn func(key, value []byte) error) (err error) {
	if err := t.begin(); err != nil {
		return err
	}
	defer t.mu.RUnlock()
	it, err := pebbleOf(t).NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: to})
	if err != nil {
		return fmt.Errorf("table: scan: %w", err)
	}
	defer func() { err = errors.Join(err, t.classify(it.Close())) }()
	for ok := it.First(); ok; ok = it.Next() {
		if err := fn(it.Key(), it.Value()); err != nil {
			return err
		}
	}
	return nil
}

// Last returns the last key from one up to, but without, another, or nil.
func (t *Table) Last(from, to []byte) (key []byte, err error) {
	if err := t.begin(); err != nil {
		return nil, err
	}
	defer t.mu.RUnlock()
	it, err := pebbleOf(t).NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: to})
	if err != nil {
		return nil, fmt.Errorf("table: scan: %w", err)
	}
	defer func() { err = errors.Join(err, t.classify(it.Close())) }()
	if it.Last() {
		key = append([]byte{}, it.Key()...)
	}
	return key, nil
}

// Batch collects changes. Its methods return no error; Commit does.
type Batch struct {
	t   *Table
	b   any // see batchOf
	err error
}

// NewBatch returns an empty batch. Call Commit or Drop in the end.
func (t *Table) NewBatch() *Batch { return &Batch{t: t, b: pebbleOf(t).NewBatch()} }

// Set sets the value of a key.
func (b *Batch) Set(key, value []byte) { b.err = errors.Join(b.err, batchOf(b).Set(key, value, nil)) }

// Delete deletes a key.
func (b *Batch) Delete(key []byte) { b.err = errors.Join(b.err, batchOf(b).Delete(key, nil)) }

// DeleteRange deletes all keys from one up to, but without, another.
func (b *Batch) DeleteRange(from, to []byte) {
	b.err = errors.Join(b.err, batchOf(b).DeleteRange(from, to, nil))
}

// Commit writes the batch. The batch must not be used afterwards.
func (b *Batch) Commit(d Durability) error {
	if err := b.t.begin(); err != nil {
		return err
	}
	defer b.t.mu.RUnlock()
	err := b.err
	if err == nil {
		sync := pebble.NoSync
		if d == Synced {
			sync = pebble.Sync
		}
		err = batchOf(b).Commit(sync)
	}
	if err = errors.Join(err, batchOf(b).Close()); err != nil {
		return fmt.Errorf("table: write: %w", err)
	}
	return nil
}

// Drop forgets the batch.
func (b *Batch) Drop() { _ = batchOf(b).Close() } // nothing was written

// quiet passes only errors of Pebble to the log.
type quiet struct{ log *slog.Logger }

func (quiet) Infof(string, ...any) {}

func (q quiet) Errorf(format string, args ...any) {
	q.log.Error("table", "message", fmt.Sprintf(format, args...))
}

// Fatalf must not return.
func (q quiet) Fatalf(format string, args ...any) {
	q.Errorf(format, args...)
	for _, arg := range args {
		if err, ok := arg.(error); ok { // open has to tell a full disk from damage
			panic(err)
		}
	}
	panic(fmt.Sprintf(format, args...))
}

// pebbleOf returns the table's database. If a field or method named its type, each package that uses a Table would
// compile the generic types of Pebble again.
func pebbleOf(t *Table) *pebble.DB { return t.db.(*pebble.DB) }

// batchOf returns Pebble's batch, which is hidden for the same reason.
func batchOf(b *Batch) *pebble.Batch { return b.b.(*pebble.Batch) }
