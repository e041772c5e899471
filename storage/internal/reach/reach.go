// Package reach keeps, outside the database, how far each log has reached on this node.
//
// The file is a list of entries of 128 bytes, one for each log or banned node, which are overwritten in place.
// An entry lies within one sector, and damage costs only the entries that it hits. Numbers are big endian.
//
//	1, log(40), End.Last(8), End.Access(8), End.Rule(8), zeros, CRC-32C of the bytes before it
//	2, log(40) and sequence(8) of a ban, banned node(32), zeros, CRC-32C
//	3, number(8) and SHA-256(32) of the entries that follow, zeros, CRC-32C; only at the beginning of a [Trace]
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
	kindEnd    = 1
	kindBan    = 2
	kindHeader = 3
	entrySize  = 128
	maxBytes   = entrySize << 20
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

// Place is that of a ban. The zero value stands for none.
type Place struct {
	Log      format.LogID
	Sequence uint64
}

// Append appends the entry of a log.
func Append(b []byte, log format.LogID, e End) []byte {
	start := len(b)
	b, _ = log.AppendBinary(append(b, kindEnd))
	b = binary.BigEndian.AppendUint64(b, e.Last)
	b = binary.BigEndian.AppendUint64(b, e.Access)
	b = binary.BigEndian.AppendUint64(b, e.Rule)
	return finish(b, start)
}

// AppendBan appends the entry of a banned node.
func AppendBan(b []byte, node format.NodeID, at Place) []byte {
	start := len(b)
	b, _ = at.Log.AppendBinary(append(b, kindBan))
	b = binary.BigEndian.AppendUint64(b, at.Sequence)
	return finish(append(b, node[:]...), start)
}

func finish(b []byte, start int) []byte {
	b = append(b, make([]byte, start+entrySize-crc32.Size-len(b))...)
	return binary.BigEndian.AppendUint32(b, checksum(b[start:]))
}

// Each calls fn with the intact entries of logs, and their offsets.
func Each(b []byte, fn func(offset int64, log format.LogID, e End)) {
	each(b, kindEnd, func(offset int64, log format.LogID, rest []byte) {
		number := func(i int) uint64 { return binary.BigEndian.Uint64(rest[8*i:]) }
		fn(offset, log, End{number(0), number(1), number(2)})
	})
}

func eachBan(b []byte, fn func(offset int64, node format.NodeID, at Place)) {
	each(b, kindBan, func(offset int64, log format.LogID, rest []byte) {
		fn(offset, format.NodeID(rest[8:]), Place{log, binary.BigEndian.Uint64(rest)})
	})
}

func each(b []byte, kind byte, fn func(offset int64, log format.LogID, rest []byte)) {
	offset := int64(0)
	for entry := range slices.Chunk(b, entrySize) {
		const sumAt = entrySize - crc32.Size
		if len(entry) == entrySize && entry[0] == kind && checksum(entry[:sumAt]) == binary.BigEndian.Uint32(entry[sumAt:]) {
			fn(offset, format.LogIDFromBytes(entry[1:]), entry[1+format.LogIDSize:])
		}
		offset += entrySize
	}
}

func checksum(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }

// key identifies an entry by one of its fields.
type key struct {
	log    format.LogID
	banned format.NodeID
}

// File has the ends of all logs. It is not safe for concurrent use.
type File struct {
	Ends map[format.LogID]End    // only Set changes it
	Bans map[format.NodeID]Place // only SetBan changes it

	fs      vfs.FS
	path    string
	file    vfs.File // nil until the first write, which a full disk may never allow
	offsets map[key]int64
	size    int64
	changed map[key]bool
	buffer  []byte
}

// Open returns what can be read of a file, which may be missing or damaged.
func Open(fs vfs.FS, path string) *File {
	f := &File{fs: fs, path: path, offsets: map[key]int64{}, changed: map[key]bool{}}
	f.Ends, f.Bans = map[format.LogID]End{}, map[format.NodeID]Place{}
	content, _ := datadir.ReadUpTo(fs, path, maxBytes)
	Each(content, func(offset int64, log format.LogID, e End) {
		f.Ends[log] = e
		f.place(key{log: log}, offset)
	})
	eachBan(content, func(offset int64, node format.NodeID, at Place) {
		f.Bans[node] = at
		f.place(key{banned: node}, offset)
	})
	return f
}

func (f *File) place(k key, offset int64) {
	f.offsets[k] = offset
	f.size = max(f.size, offset+entrySize)
}

// Add takes what some entries know beyond the file.
func (f *File) Add(entries []byte) {
	Each(entries, func(_ int64, log format.LogID, e End) { f.Set(log, f.Ends[log].Max(e)) })
	eachBan(entries, func(_ int64, node format.NodeID, at Place) {
		if _, known := f.Bans[node]; !known {
			f.SetBan(node, at)
		}
	})
}

// Set changes the end of a log, for the next Write.
func (f *File) Set(log format.LogID, e End) {
	if f.Ends[log] != e {
		f.Ends[log], f.changed[key{log: log}] = e, true
	}
}

// SetBan changes the place of a node's ban, for the next Write.
func (f *File) SetBan(node format.NodeID, at Place) {
	if f.Bans[node] != at {
		f.Bans[node], f.changed[key{banned: node}] = at, true
	}
}

func (f *File) appendEntry(b []byte, k key) []byte {
	if k.banned.IsZero() {
		return Append(b, k.log, f.Ends[k.log])
	}
	return AppendBan(b, k.banned, f.Bans[k.banned])
}

// Write writes the changed entries without a sync. They survive a crash of the process. After a power failure they
// may be older, which can only hide a loss.
func (f *File) Write() error {
	for k := range f.changed {
		if f.file == nil {
			file, err := f.fs.OpenReadWrite(f.path, vfs.WriteCategoryUnspecified)
			if err != nil {
				return err
			}
			f.file = file
		}
		if _, placed := f.offsets[k]; !placed {
			f.place(k, f.size)
		}
		f.buffer = f.appendEntry(f.buffer[:0], k)
		if _, err := f.file.WriteAt(f.buffer, f.offsets[k]); err != nil {
			return err
		}
		delete(f.changed, k)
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
