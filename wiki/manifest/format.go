// This file has what all exports share: the paths of their files, and the hidden manifest that says what
// those were in their wiki.

package manifest

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage/format"
)

const (
	// File is the name of the manifest, at the top of the folder.
	File = ".erwik.export"

	// Version is that of the format.
	Version = 1
	// MaxSize is in bytes. An entry takes about 450.
	MaxSize = 256 << 20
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
	Path   string        `json:"path"` // in the folder, with slashes
	Name   string        `json:"name"` // in the wiki
	Kind   Kind          `json:"kind"`
	SHA256 string        `json:"sha256"`
	Author string        `json:"author,omitempty"`
	Time   time.Time     `json:"time,omitzero"`
	Heads  []format.Hash `json:"heads,omitempty"`
	// Rule is the access rule that held for it. It is zero if that is unknown, as in the exports of 0.8.0.
	Rule api.ReadRule `json:"rule,omitzero"`
	// Gone says that the wiki has since deleted or renamed it.
	Gone bool `json:"gone,omitempty"`
}

// Versioned is a manifest as its file has it.
type Versioned struct {
	Format int `json:"format"`
	Manifest
}

// Encode returns the content of the file.
func (m Manifest) Encode() ([]byte, error) {
	text, err := json.MarshalIndent(Versioned{Version, m}, "", " ")
	if len(text) >= MaxSize {
		return nil, fmt.Errorf("the manifest would have more than %d bytes", MaxSize)
	}
	return append(text, '\n'), err
}
