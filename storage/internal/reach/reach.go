// Package reach keeps, outside the database, how far each log has reached on this node.
//
// The file is a list of entries of 128 bytes, one for each log, which are overwritten in place. An entry lies within
// one sector, and damage costs only the entries that it hits. Numbers are big endian.
//
//	version (1), log(40), End.Last(8), End.Access(8), End.Rule(8), zeros, CRC-32C of the bytes before it
package reach

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
)

const (
	version   = 1
	entrySize = 128
	maxBytes  = entrySize << 20
)

// End holds sequences of one log. Each is 0 if there is no such commit.
type End struct {
	Last   uint64
	Access uint64 // the last commit that decides who may read or write something
	Rule   uint64 // the last of those that is an access rule
}

// Max returns the end that includes both.
func (e End) Max(other End) End {
	return End{max(e.Last, other.Last), max(e.Access, other.Access), max(e.Rule, other.Rule)}
}

// UpTo returns the end of a log that is cut after a sequence.
func (e End) UpTo(sequence uint64) End {
	return End{min(e.Last, sequence), min(e.Access, sequence), min(e.Rule, sequence)}
}

// Append appends an entry.
func Append(b []byte, log format.LogID, e End) []byte {
	start := len(b)
	b, _ = log.AppendBinary(append(b, version))
	b = binary.BigEndian.AppendUint64(b, e.Last)
	b = binary.BigEndian.AppendUint64(b, e.Access)
	b = binary.BigEndian.AppendUint64(b, e.Rule)
	b = append(b, make([]byte, start+entrySize-crc32.Size-len(b))...)
	return binary.BigEndian.AppendUint32(b, checksum(b[start:]))
}

// Each calls fn with the intact entries, and their offsets.
func Each(b []byte, fn func(offset int64, log format.LogID, e End)) {
	offset := int64(0)
	for entry := range slices.Chunk(b, entrySize) {
		const sumAt = entrySize - crc32.Size
		if len(entry) == entrySize && entry[0] == version && checksum(entry[:sumAt]) == binary.BigEndian.Uint32(entry[sumAt:]) {
			number := func(i int) uint64 { return binary.BigEndian.Uint64(entry[1+format.LogIDSize+8*i:]) }
			fn(offset, format.LogIDFromBytes(entry[1:]), End{number(0), number(1), number(2)})
		}
		offset += entrySize
	}
}

func checksum(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }

// File has the ends of all logs. It is not safe for concurrent use.
type File struct {
	Ends map[format.LogID]End // only Set changes it

	fs      vfs.FS
	path    string
	file    vfs.File // nil until the first write, which a full disk may never allow
	offsets map[format.LogID]int64
	size    int64
	changed map[format.LogID]bool
	buffer  []byte
}

// Open returns what can be read of a file, which may be missing or damaged.
func Open(fs vfs.FS, path string) *File {
	f := &File{fs: fs, path: path, Ends: map[format.LogID]End{}, offsets: map[format.LogID]int64{}, changed: map[format.LogID]bool{}}
	content, _ := datadir.ReadUpTo(fs, path, maxBytes)
	Each(content, func(offset int64, log format.LogID, e End) {
		f.Ends[log], f.offsets[log], f.size = e, offset, offset+entrySize
	})
	return f
}

// Set changes the end of a log, for the next Write.
func (f *File) Set(log format.LogID, e End) {
	if f.Ends[log] != e {
		f.Ends[log], f.changed[log] = e, true
	}
}

// Write writes the changed entries without a sync. They survive a crash of the process. After a power failure they
// may be older, which can only hide a loss.
func (f *File) Write() error {
	for log := range f.changed {
		if f.file == nil {
			file, err := f.fs.OpenReadWrite(f.path, vfs.WriteCategoryUnspecified)
			if err != nil {
				return err
			}
			f.file = file
		}
		if _, placed := f.offsets[log]; !placed {
			f.offsets[log] = f.size
			f.size += entrySize
		}
		f.buffer = Append(f.buffer[:0], log, f.Ends[log])
		if _, err := f.file.WriteAt(f.buffer, f.offsets[log]); err != nil {
			return err
		}
		delete(f.changed, log)
	}
	return nil
}

// Sync is Write, and waits for the disk.
func (f *File) Sync() error {
	if err := f.Write(); err != nil || f.file == nil {
		return err
	}
	return errors.Join(f.file.Sync(), datadir.SyncDir(f.fs, f.fs.PathDir(f.path)))
}

// Close closes the file.
func (f *File) Close() error {
	if f.file == nil {
		return nil
	}
	return f.file.Close()
}
