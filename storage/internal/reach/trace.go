package reach

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
)

// A Trace is a set of entries that were written together, behind a header with their number and their hash.
type Trace struct {
	Ends map[format.LogID]End
	Bans map[format.NodeID]Place
	// Whole says that these are exactly the entries of one WriteTrace, so a reader may draw conclusions from an entry
	// that is absent. It is false after damage, after a torn write or read, and for the single entry of release 0.6.0.
	Whole bool
}

// WriteTrace overwrites the beginning of the file at path with entries, which come from Append and AppendBan. It does
// not sync. The rest of a longer trace stays in the file, and ReadTrace ignores it.
func WriteTrace(fs vfs.FS, path string, entries []byte) error {
	file, err := fs.OpenReadWrite(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = file.WriteAt(append(header(entries), entries...), 0)
	return errors.Join(err, file.Close())
}

// ReadTrace returns what can be read of the file at path, which may be missing or damaged.
func ReadTrace(fs vfs.FS, path string) Trace {
	content, _ := datadir.ReadUpTo(fs, path, maxBytes)
	entries, whole := cutHeader(content)
	t := Trace{Ends: map[format.LogID]End{}, Bans: map[format.NodeID]Place{}, Whole: whole}
	Each(entries, func(_ int64, log format.LogID, e End) { t.Ends[log] = t.Ends[log].Max(e) })
	eachBan(entries, func(_ int64, node format.NodeID, at Place) { t.Bans[node] = at })
	return t
}

func header(entries []byte) []byte {
	sum := sha256.Sum256(entries)
	b := binary.BigEndian.AppendUint64([]byte{kindHeader}, uint64(len(entries)/entrySize))
	return finish(append(b, sum[:]...), 0)
}

// cutHeader returns the entries that the header of content covers. Without a matching header, it returns all of content.
func cutHeader(content []byte) (entries []byte, found bool) {
	if len(content) < entrySize {
		return content, false
	}
	first, rest := content[:entrySize], content[entrySize:]
	count := binary.BigEndian.Uint64(first[1:])
	if count > uint64(len(rest)/entrySize) {
		return content, false
	}
	entries = rest[:count*entrySize]
	if !bytes.Equal(first, header(entries)) {
		return content, false
	}
	return entries, true
}
