// Package snapshot keeps on disk what the catalog has parsed, so that a start need not parse all pages again.
//
// A snapshot is only a cache. Each entry names the commit that it was parsed from, and counts only while that is the
// page's one head. Only the very program that wrote a snapshot reads it, because another may parse differently.
//
// The file has the checksum of that program, a stream of entries in the encoding gob, and the SHA-256 of both.
package snapshot

import (
	"bytes"
	"crypto/sha256"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/erwik/erwik/internal/diskspace"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/property"
)

const (
	fileName = "snapshot"
	// maxBytes bounds the file. Pages that do not fit are parsed at each start.
	maxBytes = 128 << 20
)

// Entry is what the parser has found in a page.
type Entry struct {
	Name          string
	Head          storage.Hash
	Title         string
	Aliases, Tags []string
	Weight        float64
	HasWeight     bool
	EscapedBars   bool
	Links         []Link
	Tables        []string
	Tasks         []markdown.Task
	Properties    property.Summary
}

// Link is a link of a page.
type Link struct {
	Target, Label string
	Wiki, Embed   bool
	Start         int32  // its place in the text
	Context       uint32 // checksum of the words around it
}

// File is the place of a snapshot. Only one goroutine at a time may read or write it.
type File struct {
	// Dir is a folder that holds nothing else. Write makes it.
	Dir string
	// Program returns the checksum of the running program; see [Program].
	Program func() ([]byte, error)
	// Disk returns the space of the disk, or zeros if that is unknown.
	Disk func() storage.Disk
	// Omits reports whether a page with this text must be read at each start.
	Omits func(text []byte) bool
	Log   *slog.Logger
}

// Read returns the entries by their names. It returns none if the snapshot is missing, damaged, or another program's.
func (f *File) Read() map[string]*Entry {
	entries, err := f.read()
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		f.Log.Info("the snapshot of the catalog is not used, so all pages are read", "reason", err)
	}
	return entries
}

func (f *File) read() (map[string]*Entry, error) {
	path := filepath.Join(f.Dir, fileName)
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if info.Size() > maxBytes {
		return nil, fmt.Errorf("it has %d bytes, at most %d are allowed", info.Size(), maxBytes)
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	program, err := f.Program()
	if err != nil {
		return nil, err
	}
	return decode(content, program)
}

func decode(content, program []byte) (map[string]*Entry, error) {
	end := max(0, len(content)-sha256.Size)
	sum := sha256.Sum256(content[:end])
	if !bytes.Equal(sum[:], content[end:]) {
		return nil, errors.New("it is damaged")
	}
	stream, isOwn := bytes.CutPrefix(content[:end], program)
	if !isOwn {
		return nil, errors.New("another version has written it")
	}
	entries := map[string]*Entry{}
	in := gob.NewDecoder(bytes.NewReader(stream))
	for {
		e := new(Entry)
		err := in.Decode(e)
		if errors.Is(err, io.EOF) {
			return entries, nil
		}
		if err != nil {
			return nil, err
		}
		entries[e.Name] = e
	}
}

// Write replaces the snapshot. After an error or a crash, the old one is still there. It takes no space that saves need.
func (f *File) Write(entries iter.Seq[*Entry]) error {
	program, err := f.Program()
	if err != nil {
		return err
	}
	content, err := encode(entries, program, maxBytes)
	if err != nil {
		return err
	}
	if !diskspace.Fits(f.Disk(), int64(len(content))) {
		return storage.ErrDiskFull
	}
	if err := os.MkdirAll(f.Dir, 0o700); err != nil {
		return err
	}
	err = datadir.WriteFile(nil, f.Dir, fileName, content)
	if err != nil {
		_ = os.Remove(filepath.Join(f.Dir, fileName+".new")) // if it is there
	}
	return err
}

// encode returns a snapshot with as many of the entries as fit into limit bytes.
func encode(entries iter.Seq[*Entry], program []byte, limit int) ([]byte, error) {
	var content bytes.Buffer
	content.Write(program)
	out := gob.NewEncoder(&content)
	for e := range entries {
		before := content.Len()
		if err := out.Encode(e); err != nil {
			return nil, fmt.Errorf("encode %q: %w", e.Name, err)
		}
		if content.Len()+sha256.Size > limit {
			content.Truncate(before)
			break
		}
	}
	sum := sha256.Sum256(content.Bytes())
	return append(content.Bytes(), sum[:]...), nil
}
