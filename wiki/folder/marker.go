package folder

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// This file has the format of the hidden file that says which wiki a synced folder belongs to.
// A damaged marker is an error: it never reads as that of an open wiki, or as none.

const (
	// MarkerName has no hyphen, because ".erwik-folder" would count as a temporary file, and be removed.
	MarkerName    = ".erwik.folder"
	markerFormat  = 1
	maxMarkerSize = 16 << 20
)

// errUnreadableMarker means that there is a marker, and that nobody knows what it says.
var errUnreadableMarker = errors.New("the marker " + MarkerName + " cannot be read")

// marker has nothing that changes with an edit or differs between nodes, since git or Syncthing may carry it.
type marker struct {
	// ID is random. It tells the folder from another that has taken its place.
	ID string `json:"id"`
	// Origins are first commits of the wiki's oldest logs. Whoever holds one has that wiki. An empty wiki has none.
	Origins []storage.Hash `json:"origins,omitempty"`
	// Closed says that some rule of the wiki restricts reading. Rules are those that concern the folder.
	Closed bool                `json:"closed"`
	Rules  []authz.Restriction `json:"rules,omitempty"`
}

type markerFile struct {
	Format int `json:"format"`
	marker
	Checksum string `json:"checksum"`
}

// checksum covers the values and not the bytes, so that git may change the line ends.
func (m marker) checksum() string {
	values, _ := json.Marshal(m) // it has only texts
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE(values))
}

// encode returns the content of the file.
func (m marker) encode() []byte {
	text, _ := json.MarshalIndent(markerFile{markerFormat, m, m.checksum()}, "", "  ") // it has only texts and a number
	return append(text, '\n')
}

// readMarker returns the marker of a folder, or nil if it has none. Each error is an [errUnreadableMarker].
func readMarker(root *os.Root) (*marker, error) {
	m, err := readMarkerFile(root)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w: %w", errUnreadableMarker, err)
	}
	return m, nil
}

func readMarkerFile(root *os.Root) (*marker, error) {
	info, err := root.Lstat(MarkerName)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() || info.Size() > maxMarkerSize {
		return nil, fmt.Errorf("it is not a file of at most %d bytes", maxMarkerSize)
	}
	in, err := root.Open(MarkerName)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	text, err := io.ReadAll(io.LimitReader(in, maxMarkerSize))
	if err != nil {
		return nil, err
	}
	return parseMarker(text)
}

func parseMarker(text []byte) (*marker, error) {
	var f markerFile
	if err := json.Unmarshal(page.PlainText(text), &f); err != nil {
		return nil, err
	}
	if f.Format != markerFormat {
		return nil, fmt.Errorf("it has format %d, and this release reads %d", f.Format, markerFormat)
	}
	if f.ID == "" || f.Checksum != f.checksum() {
		return nil, errors.New("its checksum is wrong")
	}
	return &f.marker, nil
}

// ClosedFolders returns the folders of its wiki whose rules closed pages of a synced folder, by the text of its marker.
// "" is the whole wiki.
func ClosedFolders(marker []byte) ([]string, error) {
	m, err := parseMarker(marker)
	if err != nil {
		return nil, err
	}
	return api.Map(m.Rules, func(r authz.Restriction) string { return r.Folder }), nil
}
