package storage

import (
	"io"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/batchrepr"
	"github.com/cockroachdb/pebble/v2/sstable"
)

// Go compiles the methods of a generic type again in each package that can reach the type through fields or the
// signatures of methods, exported or not. Pebble's DB, Batch, Iterator and Snapshot lead to about 300 such methods, and
// most of our packages use a Store. So no type that Store reaches names them. They are held as any, and only functions
// take or return them, never methods. TestSharedTypesReachFewGenericMethods checks that.

// pebbleOf returns the open Pebble database, for the calls that db has no method for.
func pebbleOf(db *database) *pebble.DB {
	return db.handle.(*pebble.DB)
}

// tableOptionsOf returns the options for writing a table that db will ingest.
func tableOptionsOf(db *database) sstable.WriterOptions {
	return db.tableOptions.(sstable.WriterOptions)
}

// newIterator returns an iterator over the keys from lower up to, but without, upper. The caller closes it.
func newIterator(db *database, lower, upper []byte) (*pebble.Iterator, error) {
	return pebbleOf(db).NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upper})
}

// The following methods pass the call on to [pebble.DB].

func (db *database) Get(key []byte) ([]byte, io.Closer, error) {
	return pebbleOf(db).Get(key)
}

func (db *database) Set(key, value []byte, options *pebble.WriteOptions) error {
	return pebbleOf(db).Set(key, value, options)
}

func (db *database) Delete(key []byte, options *pebble.WriteOptions) error {
	return pebbleOf(db).Delete(key, options)
}

func (db *database) NewBatch() pebbleBatch {
	return pebbleBatch{pebbleOf(db).NewBatch()}
}

func (db *database) NewBatchWithSize(size int) pebbleBatch {
	return pebbleBatch{pebbleOf(db).NewBatchWithSize(size)}
}

func (db *database) ApplyNoSyncWait(b pebbleBatch, options *pebble.WriteOptions) error {
	return pebbleOf(db).ApplyNoSyncWait(batchOf(b), options)
}

func (db *database) Flush() error {
	return pebbleOf(db).Flush()
}

func (db *database) Close() error {
	return pebbleOf(db).Close()
}

// pebbleBatch passes its calls on to a [pebble.Batch]. An interface would hide that type as well, but would move each
// key from the caller's stack to the heap.
type pebbleBatch struct {
	handle any // see batchOf
}

func batchOf(b pebbleBatch) *pebble.Batch {
	return b.handle.(*pebble.Batch)
}

func (b pebbleBatch) Set(key, value []byte, options *pebble.WriteOptions) error {
	return batchOf(b).Set(key, value, options)
}

func (b pebbleBatch) Delete(key []byte, options *pebble.WriteOptions) error {
	return batchOf(b).Delete(key, options)
}

func (b pebbleBatch) Commit(options *pebble.WriteOptions) error {
	return batchOf(b).Commit(options)
}

func (b pebbleBatch) SyncWait() error          { return batchOf(b).SyncWait() }
func (b pebbleBatch) Close() error             { return batchOf(b).Close() }
func (b pebbleBatch) Empty() bool              { return batchOf(b).Empty() }
func (b pebbleBatch) Len() int                 { return batchOf(b).Len() }
func (b pebbleBatch) Count() uint32            { return batchOf(b).Count() }
func (b pebbleBatch) Reader() batchrepr.Reader { return batchOf(b).Reader() }
