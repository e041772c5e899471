package api

import (
	"time"
)

// ImportRevision is a line of the body of POST import.
type ImportRevision struct {
	Path    string        `json:"path"`
	Text    string        `json:"text,omitempty"`
	Deleted bool          `json:"deleted,omitempty"`
	Author  string        `json:"author"`
	Time    time.Time     `json:"time"`
	Summary string        `json:"summary"`
	Parents []string      `json:"parents"` // null means the current heads
	Source  string        `json:"source"`
	From    *ImportOrigin `json:"from,omitempty"`
}

// ImportOrigin is the revision that an [ImportRevision] renames.
type ImportOrigin struct {
	Path   string `json:"path"`
	Source string `json:"source"`
}

// ImportFailure is a line that was not imported.
type ImportFailure struct {
	Line   int    `json:"line"`
	Path   string `json:"path"`
	Detail string `json:"detail"`
}

// ImportProgress is a line of the response of POST import.
type ImportProgress struct {
	Done     int             `json:"done"`
	Skipped  int             `json:"skipped"`
	Failed   int             `json:"failed"`
	Failures []ImportFailure `json:"failures,omitempty"`
	Final    bool            `json:"final,omitempty"`
	Digest   string          `json:"digest,omitempty"`
	Error    string          `json:"error,omitempty"`
}
