package api

import (
	"time"

	"github.com/erwik/erwik/storage/format"
)

// SavedFile is the response to an upload or deletion of a file.
type SavedFile struct {
	Path   string        `json:"path"`
	Commit format.Hash   `json:"commit"`
	Heads  []format.Hash `json:"heads"`
	Merged bool          `json:"merged"`
	Size   int64         `json:"size"`
	SHA256 string        `json:"sha256,omitempty"`
	Link   string        `json:"link,omitempty"` // what stands in a wikilink: ![[Link]]
	// GPSRemoved is whether the file was saved without the GPS position that it was sent with.
	GPSRemoved bool `json:"gps_removed,omitempty"`
	// Redirects is only for a new file.
	Redirects Redirects `json:"redirects,omitzero"`
}

// File is an item of GET files.
type File struct {
	Path     string        `json:"path"`
	Size     int64         `json:"size"`
	SHA256   string        `json:"sha256"`
	Commit   format.Hash   `json:"commit"`
	Heads    []format.Hash `json:"heads"`
	Time     time.Time     `json:"time"`
	Author   string        `json:"author"`
	Missing  int64         `json:"missing"` // bytes that are missing at this node
	Conflict bool          `json:"conflict"`
}

// DeletedFile is an item of GET files/deleted. Commit, Time and Author are those of the deletion, and the rest describes
// the version that a restore brings back.
type DeletedFile struct {
	Path    string      `json:"path"`
	Commit  format.Hash `json:"commit"`
	Time    time.Time   `json:"time"`
	Author  string      `json:"author"`
	Size    int64       `json:"size"`
	SHA256  string      `json:"sha256"`
	Missing int64       `json:"missing"` // as in [File]
}

// FileContent describes what one revision of a file holds.
type FileContent struct {
	Size    int64  `json:"size"`
	SHA256  string `json:"sha256"`
	Missing int64  `json:"missing"` // as in [File]
	Current bool   `json:"current"` // it is a head; a file in conflict has several
}

// FileLimit says how large an upload to a node may be.
type FileLimit struct {
	MaxBytes int64 `json:"max_bytes"`
	// Refusal tells people why a larger file is refused, and what they can do.
	Refusal string `json:"refusal,omitempty"`
}
