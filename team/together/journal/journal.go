// Package journal keeps the log of a session on its host's disk, so that a confirmed change survives a crash.
//
// A journal is one file, with a line for its header and one for each later entry. A line is the CRC-32 of a JSON value
// in eight hex digits, a space, and that value.
package journal

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"time"

	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/team/together/session"
)

const (
	version = 1
	// maxAppended is after how many bytes of entries a journal should be written anew.
	maxAppended = 16 << 20
	prefixSize  = len("00000000 ")
)

// ErrDamaged marks a journal that cannot be read to its end.
var ErrDamaged = errors.New("damaged journal")

// Header is the first line.
type Header struct {
	Version int `json:"version"` // Write sets it
	// Term counts the takeovers of the session.
	Term int `json:"term"`
	// Origin is the page as the session has found it.
	Origin   pageref.Ref      `json:"origin"`
	Snapshot session.Snapshot `json:"snapshot"`
}

// File is a journal that takes entries. It holds no descriptor between them.
type File struct {
	path           string
	size, appended int64
	hasEntries     bool
}

// Write makes a journal, or replaces one so that a crash leaves the old or the new.
func Write(path string, h Header) (*File, error) {
	h.Version = version
	line, err := encode(h)
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, err
	}
	if err := datadir.WriteFile(nil, filepath.Dir(path), filepath.Base(path), line); err != nil {
		return nil, err
	}
	return &File{path: path, size: int64(len(line)), hasEntries: len(h.Snapshot.Recent) > 0}, nil
}

func encode[T Header | session.Entry](value T) ([]byte, error) {
	text, err := json.Marshal(value)
	return fmt.Appendf(nil, "%08x %s\n", crc32.ChecksumIEEE(text), text), err
}

func decode[T Header | session.Entry](line []byte) (value T, err error) {
	text := bytes.TrimSuffix(line[min(prefixSize, len(line)):], []byte("\n"))
	if !bytes.HasPrefix(line, fmt.Appendf(nil, "%08x ", crc32.ChecksumIEEE(text))) {
		return value, errors.New("wrong checksum")
	}
	err = json.Unmarshal(text, &value)
	return value, err
}

// Append returns when the disk has the entry. After an error, the next entry takes its place.
func (f *File) Append(e session.Entry) error {
	line, err := encode(e)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(f.path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = file.WriteAt(line, f.size)
	if err == nil {
		err = file.Sync()
	}
	if err != nil {
		return errors.Join(err, file.Truncate(f.size), file.Close())
	}
	f.size += int64(len(line))
	f.appended += int64(len(line))
	f.hasEntries = true
	return file.Close()
}

// HasEntries reports whether the journal has more than the latest text.
func (f *File) HasEntries() bool { return f.hasEntries }

// IsLong reports whether the journal should be written anew.
func (f *File) IsLong() bool { return f.appended > maxAppended }

// Remove deletes the journal.
func (f *File) Remove() error {
	if err := os.Remove(f.path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

// Loaded is a journal that was read.
type Loaded struct {
	Header
	Log      *session.Log // nil if even the header is unreadable
	File     *File
	Modified time.Time
}

// Load reads a journal. A last line that a crash has cut off is no error, because nobody was told of its entry. With
// [ErrDamaged], the result has all that precedes the damage.
func Load(path string) (Loaded, error) {
	info, err := os.Stat(path)
	if err != nil {
		return Loaded{}, err
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return Loaded{}, err
	}
	l, size, damage := parse(content)
	l.File, l.Modified = &File{path: path, size: size, appended: size}, info.ModTime()
	l.File.hasEntries = l.Log != nil && l.Log.Position() != l.Snapshot.Start
	if l.Log != nil && size < info.Size() {
		err = os.Truncate(path, size)
	}
	return l, errors.Join(damage, err)
}

// UnsavedPage returns the page of a journal that has changes which no commit holds, or "". It changes nothing, so the
// host may be writing.
func UnsavedPage(path string) string {
	content, _ := os.ReadFile(path) // one that cannot be read has none
	l, _, _ := parse(content)
	if l.Log == nil || len(l.Log.Unsaved()) == 0 {
		return ""
	}
	return l.Log.Page()
}

// parse also returns how many bytes are sound.
func parse(content []byte) (l Loaded, size int64, err error) {
	for line := range bytes.Lines(content) {
		if !bytes.HasSuffix(line, []byte("\n")) {
			break
		}
		if err := l.take(line); err != nil {
			return l, size, fmt.Errorf("%w at byte %d: %w", ErrDamaged, size, err)
		}
		size += int64(len(line))
	}
	if l.Log == nil {
		return l, 0, fmt.Errorf("%w: it has no header", ErrDamaged)
	}
	return l, size, nil
}

func (l *Loaded) take(line []byte) error {
	if l.Log != nil {
		e, err := decode[session.Entry](line)
		if err != nil {
			return err
		}
		return l.Log.Append(e)
	}
	h, err := decode[Header](line)
	if err != nil {
		return err
	}
	if h.Version != version {
		return fmt.Errorf("it has version %d, and this program reads %d", h.Version, version)
	}
	l.Header, l.Log = h, session.Restore(h.Snapshot)
	return nil
}
