package api

import (
	"time"

	"github.com/erwik/erwik/storage/format"
)

// Origin is where a moved page came from.
type Origin struct {
	Path   string      `json:"path"`
	Commit format.Hash `json:"commit"`
}

// Revision is an item of GET history/{path} and GET recent.
type Revision struct {
	Commit     format.Hash   `json:"commit"`
	Path       string        `json:"path"`
	Kind       format.Kind   `json:"kind"`
	Author     string        `json:"author"`
	User       string        `json:"user,omitempty"`       // the ID of the author, if logged in; otherwise the name is a claim
	CoAuthors  []CoAuthor    `json:"co_authors,omitempty"` // who have written it together with the author
	Sender     string        `json:"sender,omitempty"`     // the name of the logged-in user who imported or pushed it
	SenderID   string        `json:"sender_id,omitempty"`
	Time       time.Time     `json:"time"`
	Node       string        `json:"node"`
	Summary    string        `json:"summary"`
	Parents    []format.Hash `json:"parents"`
	Generation uint64        `json:"generation"`
	Log        format.LogID  `json:"log"`
	Sequence   uint64        `json:"sequence"`
	From       *Origin       `json:"from,omitempty"`
	Source     string        `json:"source,omitempty"` // what it was imported from: a git commit
	Erased     bool          `json:"erased,omitempty"` // its text, summary and author are gone
	ErasedBy   string        `json:"erased_by,omitempty"`
	// AutomaticMerge says that a node has made it from its parents. Author then lists their writers.
	AutomaticMerge bool `json:"automatic_merge,omitempty"`
	// File is only in the history of a file, for uploads that are not erased.
	File *FileContent `json:"file,omitempty"`
}

// CoAuthor is somebody who has written a revision together with its author.
type CoAuthor struct {
	Name string `json:"name"`
	User string `json:"user,omitempty"` // the ID, if logged in; otherwise the name is a claim
}

// Diff is the response of GET diff/{path}.
type Diff struct {
	Path string       `json:"path"`
	From *format.Hash `json:"from" jsonschema:"nullable"`
	To   *format.Hash `json:"to" jsonschema:"nullable"` // null: a merge of the heads
	Diff string       `json:"diff"`
}

// BlamedLine is an item of GET blame/{path}.
type BlamedLine struct {
	Line    int          `json:"line"`
	Text    string       `json:"text"`
	Author  string       `json:"author"`
	Sender  string       `json:"sender,omitempty"` // as in [Revision]
	Time    *time.Time   `json:"time" jsonschema:"nullable"`
	Commit  *format.Hash `json:"commit" jsonschema:"nullable"` // null: the text comes with the program
	Earlier bool         `json:"earlier,omitempty"`
}

// Byline returns an author's name, with that of the sender if that is somebody else.
func Byline(author, sender string) string {
	if sender == "" || sender == author {
		return author
	}
	return author + " (sent by " + sender + ")"
}
