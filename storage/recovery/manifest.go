package recovery

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/record"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/datadir"
)

// Pebble's manifest is a list of edits that name the tables of the database. Pebble
// takes the first unreadable edit for the end of the list, and removes the tables of
// later edits. So this file checks each edit before Pebble opens.

const manifestPrefix = "MANIFEST-"

// ErrNoManifest means that a directory has tables but no manifest.
var ErrNoManifest = errors.New("storage: tables without a manifest")

// CheckDatabase returns an error if the manifest of a closed database is damaged or
// missing. Pebble would remove tables then.
func CheckDatabase(fs vfs.FS, dir string, d *pebble.DBDesc) error {
	if d.Exists {
		return checkEdits(fs, dir, d.ManifestFilename)
	}
	names, err := fs.List(dir)
	if err != nil {
		return nil // there is no database yet
	}
	for _, name := range names {
		if IsLog(name) || IsTable(name) {
			return fmt.Errorf("%w in %s", ErrNoManifest, dir)
		}
	}
	return nil
}

// checkEdits reads all edits of a manifest. They must reach the end of the file.
func checkEdits(fs vfs.FS, dir, path string) error {
	end, size, err := readEdits(fs, path)
	if err != nil {
		return err
	}
	if end < size {
		return fmt.Errorf("%w: manifest %s is not readable after offset %d of %d", datadir.ErrCorrupt, path, end, size)
	}
	return checkLength(path, end, readManifestLengths(fs, dir))
}

// CheckManifest reads the manifest of an open database, up to its last sync. It
// returns the number of bytes read.
func CheckManifest(fs vfs.FS, dir string) (int64, error) {
	about, err := pebble.Peek(dir, fs)
	if err != nil {
		return 0, err
	}
	if !about.Exists {
		return 0, fmt.Errorf("the name of the manifest in %s: %w", dir, os.ErrNotExist)
	}
	path := about.ManifestFilename
	lengths := readManifestLengths(fs, dir) // before the edits, which may grow
	end, _, err := readEdits(fs, path)
	if err != nil {
		return 0, err
	}
	return end, checkLength(path, end, lengths)
}

func checkLength(path string, end int64, lengths *manifestLengths) error {
	number, _ := manifestNumber(path)
	if length := lengths.of(number); end < length {
		return fmt.Errorf("%w: manifest %s is readable up to offset %d, but was %d bytes long", datadir.ErrCorrupt, path, end, length)
	}
	return nil
}

// readEdits returns the end of the last readable edit, and the size of the file.
func readEdits(fs vfs.FS, path string) (end, size int64, err error) {
	f, err := fs.Open(path)
	if err != nil {
		return 0, 0, fmt.Errorf("open manifest %s: %w", path, err)
	}
	defer func() { err = joinClose(err, f) }()
	info, err := f.Stat()
	if err != nil {
		return 0, 0, fmt.Errorf("stat manifest %s: %w", path, err)
	}
	for r := newLogReader(record.NewReader, f, 0); err == nil; {
		var edit io.Reader
		if edit, err = r.Next(); err == nil {
			_, err = io.Copy(io.Discard, edit)
		}
		if err == nil || errors.Is(err, io.EOF) {
			end = r.Offset()
		}
	}
	for _, ended := range []error{io.EOF, record.ErrUnexpectedEOF, record.ErrInvalidChunk, record.ErrZeroedChunk} {
		if errors.Is(err, ended) {
			return end, info.Size(), nil
		}
	}
	return end, info.Size(), fmt.Errorf("read manifest %s after offset %d: %w", path, end, err)
}

func manifestNumber(path string) (number uint64, ok bool) {
	digits, ok := strings.CutPrefix(filepath.Base(path), manifestPrefix)
	number, err := strconv.ParseUint(digits, 10, 64)
	return number, ok && err == nil
}
