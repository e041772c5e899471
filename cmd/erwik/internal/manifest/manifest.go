// Package manifest is the format of the hidden file that says what the files of an export were in their wiki.
//
// Anybody may have written a manifest. [Read] guarantees that each entry has a valid name, and a path within the
// folder that is not hidden. It says nothing about the content of a file, or about who may import it.
package manifest

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

const (
	// File is the name of the manifest, at the top of the folder.
	File = ".erwik.export"

	format = 1
	// maxSize is in bytes. An entry takes about 400.
	maxSize = 256 << 20
)

// Manifest describes a folder, to which several exports may have written.
type Manifest struct {
	// Closed says that access rules restricted the reading of some pages.
	Closed  bool              `json:"closed,omitempty"`
	Order   []api.FolderOrder `json:"order,omitempty"`
	Entries []Entry           `json:"entries"`
}

// Kind is what a file was in the wiki.
type Kind string

// The kinds of entries.
const (
	Page       Kind = "page"
	Attachment Kind = "file"
)

// Entry is a file as an export has written it.
type Entry struct {
	Path   string         `json:"path"` // in the folder, with slashes
	Name   string         `json:"name"` // in the wiki
	Kind   Kind           `json:"kind"`
	SHA256 string         `json:"sha256"`
	Author string         `json:"author,omitempty"`
	Time   time.Time      `json:"time,omitzero"`
	Heads  []storage.Hash `json:"heads,omitempty"`
	// Gone says that the wiki has since deleted or renamed it.
	Gone bool `json:"gone,omitempty"`
}

type versioned struct {
	Format int `json:"format"`
	Manifest
}

// Encode returns the content of the file.
func (m Manifest) Encode() ([]byte, error) {
	text, err := json.MarshalIndent(versioned{format, m}, "", " ")
	if len(text) >= maxSize {
		return nil, fmt.Errorf("the manifest would have more than %d bytes", maxSize)
	}
	return append(text, '\n'), err
}

// Read returns the manifest of a folder. It is empty if the folder has none.
func Read(folder fs.FS) (Manifest, error) {
	m, err := read(folder)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return Manifest{}, fmt.Errorf("the manifest %s cannot be read: %w", File, err)
	}
	return m, nil
}

func read(folder fs.FS) (Manifest, error) {
	info, err := fs.Lstat(folder, File)
	if err != nil {
		return Manifest{}, err
	}
	if !info.Mode().IsRegular() || info.Size() > maxSize {
		return Manifest{}, fmt.Errorf("it is not a file of at most %d bytes", maxSize)
	}
	file, err := folder.Open(File)
	if err != nil {
		return Manifest{}, err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, maxSize))
	if err != nil {
		return Manifest{}, err
	}
	return parse(text)
}

func parse(text []byte) (Manifest, error) {
	text = page.PlainText(text)
	if !utf8.Valid(text) { // package json would replace the letters of names
		return Manifest{}, errors.New("it is not valid UTF-8")
	}
	var v versioned
	if err := json.Unmarshal(text, &v); err != nil {
		return Manifest{}, err
	}
	if v.Format != format {
		return Manifest{}, fmt.Errorf("it has format %d, and this release reads %d", v.Format, format)
	}
	listed := map[string]bool{}
	for _, e := range v.Entries {
		if listed[e.Path] {
			return Manifest{}, fmt.Errorf("it lists %.200q twice", e.Path)
		}
		listed[e.Path] = true
		if err := e.check(); err != nil {
			return Manifest{}, fmt.Errorf("entry %.200q: %w", e.Path, err)
		}
	}
	return v.Manifest, nil
}

func (e Entry) check() (err error) {
	switch {
	case !fs.ValidPath(e.Path) || strings.ContainsAny(e.Path, `\:`):
		err = errors.New("its path is not within the folder")
	case strings.Contains("/"+e.Path, "/."):
		err = errors.New("its file is hidden")
	case e.Kind == Page && page.IsPageFile(e.Path):
		_, err = page.ParseName(e.Name)
	case e.Kind == Attachment && !page.IsPageFile(e.Path):
		_, err = page.ParseFileName(e.Name)
	default:
		err = fmt.Errorf("its kind %.20q does not fit its ending", e.Kind)
	}
	return err
}
