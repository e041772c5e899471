package recovery

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"strings"

	cockroach "github.com/cockroachdb/errors"
	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/filesys"
)

const (
	blockTrailer = 5 // kind of compression, CRC-32C (4, little endian)
	// minCheckedRead is the smallest read that is checked. Larger reads are one block
	// with its trailer. Other parts of a table, such as the footer, are much smaller.
	minCheckedRead = 1024
)

// IsTable reports whether name is that of a table.
func IsTable(name string) bool { return strings.HasSuffix(name, ".sst") }

// tableFile is a table whose blocks are checked when they are read. Pebble would
// search a damaged block for the flipped bit, which takes minutes for a large page.
type tableFile struct {
	vfs.File
	path string
}

func openTable(fs vfs.FS, path string, opts ...vfs.OpenOption) (vfs.File, error) {
	f, err := fs.Open(path, opts...)
	if err != nil {
		return nil, err
	}
	return &tableFile{f, path}, nil
}

// CheckTable reads all blocks of a table from the disk, and verifies their checksums.
func CheckTable(fs vfs.FS, path string) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("table %s: %w", path, err)
		}
	}()
	f, err := openTable(fs, path)
	if err != nil {
		return err
	}
	filesys.Uncache(f.Fd())
	readable, err := sstable.NewSimpleReadable(f)
	if err != nil {
		return errors.Join(err, f.Close())
	}
	var options pebble.Options
	options.Levels[0].FilterPolicy = bloom.FilterPolicy(10) // so that the reader knows the blocks of filters
	options.EnsureDefaults()
	reader, err := sstable.NewReader(context.Background(), readable, options.MakeReaderOptions())
	if err != nil {
		return errors.Join(err, f.Close())
	}
	return errors.Join(reader.ValidateBlockChecksums(), reader.Close())
}

// ReadAt reads one block, or a part of the table that is no block.
func (f *tableFile) ReadAt(b []byte, at int64) (int, error) {
	n, err := f.File.ReadAt(b, at)
	if err != nil || n < minCheckedRead {
		return n, err
	}
	if got, want := blockSum(b[:n-4]), binary.LittleEndian.Uint32(b[n-4:n]); got != want {
		err = cockroach.Newf("%s: block %d/%d: checksum %08x, not %08x", f.path, at, n-blockTrailer, got, want)
		return 0, cockroach.Mark(err, pebble.ErrCorruption)
	}
	return n, nil
}

// blockSum returns the checksum of a block and its kind: CRC-32C, masked as in
// LevelDB.
func blockSum(b []byte) uint32 {
	c := crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli))
	return (c>>15 | c<<17) + 0xa282ead8
}
