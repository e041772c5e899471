package recovery

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"path/filepath"
	"strconv"
	"strings"

	cockroach "github.com/cockroachdb/errors"
	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/batchrepr"
	"github.com/cockroachdb/pebble/v2/record"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/sstable/block"
	"github.com/cockroachdb/pebble/v2/sstable/block/blockkind"
	"github.com/cockroachdb/pebble/v2/sstable/colblk"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/datadir"
)

// Entry is one entry of a table or of a write-ahead log. Of two entries with the same
// key, the one with the higher number is newer.
type Entry struct {
	Key, Value []byte // valid until the next entry
	Number     uint64
	Deleted    bool
}

func isSet(kind pebble.InternalKeyKind) bool {
	return kind == pebble.InternalKeyKindSet || kind == pebble.InternalKeyKindSetWithDelete
}

// prefixBundle is Pebble's default for its key schema.
const prefixBundle = 16

// ReadTable calls fn for every entry of a table that can be read, but may leave out one that a later entry
// of the table overwrites. It returns a text for each damaged block.
func ReadTable(fs vfs.FS, path string, fn func(Entry) error) (damaged []string, err error) {
	unread := func(err error) ([]string, error) {
		return []string{fmt.Sprintf("%s: no block is readable: %v (%s)", path, err, cockroach.FlattenDetails(err))}, nil
	}
	file, err := openTable(fs, path)
	if err != nil {
		return unread(err)
	}
	readable, err := sstable.NewSimpleReadable(file)
	if err != nil {
		return unread(joinClose(err, file))
	}
	schema := colblk.DefaultKeySchema(pebble.DefaultComparer, prefixBundle)
	options := sstable.ReaderOptions{Comparer: pebble.DefaultComparer, KeySchemas: sstable.MakeKeySchemas(&schema)}
	reader, err := sstable.NewReader(context.Background(), readable, options)
	if err != nil {
		return unread(joinClose(err, readable))
	}
	defer func() { err = joinClose(err, reader) }()
	layout, err := reader.Layout()
	if err != nil {
		return unread(err)
	}
	initBlock := func(md *block.Metadata, data []byte) error { return colblk.InitDataBlockMetadata(&schema, md, data) }
	for _, at := range layout.Data {
		handle, err := reader.BlockReader().Read(context.Background(), block.NoReadEnv, nil, at.Handle, blockkind.SSTableData, initBlock)
		if err != nil {
			damaged = append(damaged, fmt.Sprintf("%s: %d bytes from offset %d: %v", path, at.Length, at.Offset, err))
			continue
		}
		var it colblk.DataBlockIter
		older := newOlderValue(zeroOf(it.First).V)
		it.InitOnce(&schema, pebble.DefaultComparer, older)
		if err := it.InitHandle(pebble.DefaultComparer, handle, block.NoTransforms); err != nil {
			damaged = append(damaged, fmt.Sprintf("%s: %d bytes from offset %d: %v", path, at.Length, at.Offset, err))
			continue
		}
		for kv := it.First(); kv != nil; kv = it.Next() {
			if older.take() {
				continue
			}
			kind := kv.K.Kind()
			e := Entry{Key: kv.K.UserKey, Value: kv.InPlaceValue(), Number: uint64(kv.K.SeqNum()), Deleted: !isSet(kind)}
			if err := fn(e); err != nil {
				return damaged, joinClose(err, &it)
			}
		}
		if err := it.Close(); err != nil {
			return damaged, err
		}
	}
	return damaged, nil
}

func joinClose(err error, c io.Closer) error {
	if closing := c.Close(); err == nil {
		return closing
	}
	return err
}

// logBlock is the size of a block of a write-ahead log.
const logBlock = 32 << 10

// maxLogFile bounds the part of a write-ahead log that is read, in bytes.
const maxLogFile = 512 << 20

// IsLog reports whether name is that of a write-ahead log.
func IsLog(name string) bool { return strings.HasSuffix(name, ".log") }

// ReadLog calls fn for every entry of a write-ahead log that can be read. After a
// damaged record it continues at the next block. It returns a text for each damage
// that readable records follow. Damage at the end looks like the end of the log.
func ReadLog(fs vfs.FS, path string, fn func(Entry) error) (damaged []string, err error) {
	name, _, _ := strings.Cut(filepath.Base(path), ".")
	number, err := strconv.ParseUint(name, 10, 64)
	if err != nil {
		return []string{path + ": not the name of a log"}, nil
	}
	content, err := datadir.ReadUpTo(fs, path, maxLogFile)
	if err != nil {
		damaged = append(damaged, err.Error())
	}
	hole := int64(-1)
	for from := int64(0); from < int64(len(content)); {
		if hole >= 0 && !ofLog(content[from:], uint32(number)) { // never written, or part of an older log
			from += logBlock
			continue
		}
		r := newLogReader(record.NewReader, bytes.NewReader(content[from:]), number)
		for {
			at := from + r.Offset()
			one, err := r.Next()
			var batch []byte
			if err == nil {
				batch, err = io.ReadAll(one)
			}
			if err != nil {
				if hole < 0 {
					hole = at
				}
				from = (at/logBlock + 1) * logBlock
				break
			}
			if hole >= 0 {
				damaged = append(damaged, fmt.Sprintf("%s: up to %d bytes from offset %d", path, at-hole, hole))
				hole = -1
			}
			if err := readBatch(batch, fn); err != nil {
				return damaged, err
			}
		}
	}
	return damaged, nil
}

// ofLog reports whether a block belongs to the log with that number. It begins with
// checksum (4), length (2), kind (1) and the low half of the number (4, little endian).
func ofLog(b []byte, number uint32) bool {
	return len(b) >= 11 && binary.LittleEndian.Uint32(b[7:]) == number
}

// newLogReader calls open with the type of log numbers, which Pebble does not export.
func newLogReader[N ~uint64](open func(io.Reader, N) *record.Reader, r io.Reader, number uint64) *record.Reader {
	return open(r, N(number))
}

// readBatch calls fn for the entries of one batch.
func readBatch(batch []byte, fn func(Entry) error) error {
	header, ok := batchrepr.ReadHeader(batch)
	if !ok {
		return nil
	}
	number := uint64(header.SeqNum)
	for r := batchrepr.Read(batch); ; number++ {
		kind, key, value, ok, err := r.Next()
		if !ok || err != nil {
			return nil
		}
		if err := fn(Entry{Key: key, Value: value, Number: number, Deleted: !isSet(kind)}); err != nil {
			return err
		}
	}
}
