// Package marker is the format of the hidden file that says which wiki a synced folder belongs to.
// It guarantees that a damaged marker is an error: it never reads as that of an open wiki, or as none.
package marker

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

const (
	// Name has no hyphen, because all releases remove ".erwik-folder" as a temporary file of theirs.
	Name    = ".erwik.folder"
	format  = 1
	maxSize = 16 << 20
)

// ErrUnreadable means that there is a marker, and that nobody knows what it says.
var ErrUnreadable = errors.New("the marker " + Name + " cannot be read")

// Marker has nothing that changes with an edit or differs between nodes, since git or Syncthing may carry it.
type Marker struct {
	// ID is random. It tells the folder from another that has taken its place.
	ID string `json:"id"`
	// Origins are first commits of the wiki's oldest logs. Whoever holds one has that wiki. An empty wiki has none.
	Origins []storage.Hash `json:"origins,omitempty"`
	// Closed says that some rule of the wiki restricts reading. Rules are those that concern the folder.
	Closed bool                `json:"closed"`
	Rules  []route.Restriction `json:"rules,omitempty"`
}

type file struct {
	Format int `json:"format"`
	Marker
	Checksum string `json:"checksum"`
}

// checksum covers the values and not the bytes, so that git may change the line ends.
func (m Marker) checksum() string {
	values, _ := json.Marshal(m) // it has only texts
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE(values))
}

// Encode returns the content of the file.
func (m Marker) Encode() []byte {
	text, _ := json.MarshalIndent(file{format, m, m.checksum()}, "", "  ") // it has only texts and a number
	return append(text, '\n')
}

// Read returns the marker of a folder, or nil if it has none. Each error is an [ErrUnreadable].
func Read(root *os.Root) (*Marker, error) {
	m, err := read(root)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w: %w", ErrUnreadable, err)
	}
	return m, nil
}

func read(root *os.Root) (*Marker, error) {
	info, err := root.Lstat(Name)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() || info.Size() > maxSize {
		return nil, fmt.Errorf("it is not a file of at most %d bytes", maxSize)
	}
	in, err := root.Open(Name)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	text, err := io.ReadAll(io.LimitReader(in, maxSize))
	if err != nil {
		return nil, err
	}
	return parse(text)
}

func parse(text []byte) (*Marker, error) {
	var f file
	if err := json.Unmarshal(page.PlainText(text), &f); err != nil {
		return nil, err
	}
	if f.Format != format {
		return nil, fmt.Errorf("it has format %d, and this release reads %d", f.Format, format)
	}
	if f.ID == "" || f.Checksum != f.checksum() {
		return nil, errors.New("its checksum is wrong")
	}
	return &f.Marker, nil
}
