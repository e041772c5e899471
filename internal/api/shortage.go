package api

import "github.com/erwik/erwik/internal/lib/words"

// Shortage describes a node that has no room for all files. It passes those that it lacks through from its neighbors.
type Shortage struct {
	// Files counts the revisions of files, and the packs of git pushes, that are not wholly on the node.
	Files int `json:"files"`
	// Bytes is what they lack, and Needed is how much more room the node needs for that. Both are 0 for a caller from
	// whom access rules hide files.
	Bytes  int64 `json:"bytes,omitempty"`
	Needed int64 `json:"needed_bytes,omitempty"`
	// ByChoice means that they exceed the bound that the operator has set, whatever the disk could hold.
	ByChoice bool `json:"by_choice"`
	// OnlyLarge means that there is room for all files of up to 64 MiB, so that git works.
	OnlyLarge bool `json:"only_large,omitempty"`
}

// StopsGit reports whether the node lacks room for files that git carries. s may be nil.
func (s *Shortage) StopsGit() bool { return s != nil && !s.OnlyLarge }

// Describe says for people what the node lacks, and why.
func (s *Shortage) Describe() string {
	text := "missing at this node: " + words.Count(s.Files, "file revision")
	if s.Bytes > 0 {
		text += " (" + words.Size(uint64(s.Bytes)) + ")"
	}
	if s.ByChoice {
		return text + ", because of --file-space"
	}
	return text + ", because its disk has no room for all"
}

// The values with which a node announces a shortage in the replicated map.
const (
	lacksAnyFiles   = "\x01"
	lacksLargeFiles = "\x02"
)

// Announcement returns the value of the node's entry in the replicated map, or nil if s is nil.
func (s *Shortage) Announcement() []byte {
	switch {
	case s == nil:
		return nil
	case s.OnlyLarge:
		return []byte(lacksLargeFiles)
	}
	return []byte(lacksAnyFiles)
}

// AnnouncesNoGit is [Shortage.StopsGit] for a result of [Shortage.Announcement].
func AnnouncesNoGit(value []byte) bool { return value != nil && string(value) != lacksLargeFiles }
