package api

import (
	"time"

	"github.com/erwik/erwik/storage/format"
)

// The kinds of erasures.
const (
	EraseText     = "text"
	EraseRevision = "revision"
	ErasePage     = "page"
	EraseFile     = "file"
)

// EraseRequest is the body of POST erasures.
type EraseRequest struct {
	Kind      string   `json:"kind" jsonschema:"required"`
	Text      string   `json:"text,omitempty"`
	Path      string   `json:"path,omitempty"`      // of the page or file
	Revisions []string `json:"revisions,omitempty"` // hashes, or their beginnings
	Reason    string   `json:"reason,omitempty"`
	Yes       bool     `json:"yes,omitempty"`  // without it, nothing changes
	Plan      string   `json:"plan,omitempty"` // of an earlier response; refuses the request if anything else would go now
}

// ErasePlan says what an erasure takes away.
type ErasePlan struct {
	Erased      bool         `json:"erased"`
	ID          string       `json:"id,omitempty"`
	Plan        string       `json:"plan"`
	Items       []ErasedItem `json:"items"`
	Revisions   int          `json:"revisions"` // of pages and files
	Comments    int          `json:"comments"`  // versions of comments and mentions
	Pushes      int          `json:"pushes"`
	Main        MainRewrite  `json:"main"`
	Effects     []string     `json:"effects"`
	Unreachable []string     `json:"unreachable"` // where the content may remain
}

// ErasedItem is a page or file that loses revisions.
type ErasedItem struct {
	Path      string        `json:"path"`
	Revisions []format.Hash `json:"revisions"`
	Current   string        `json:"current"` // what becomes of what readers see: kept, cleaned, reverted or deleted
}

// MainRewrite says what an erasure does to the git branch main.
type MainRewrite struct {
	Dropped int      `json:"dropped"` // decisions, each about one commit or push
	Kept    int      `json:"kept"`
	Files   []string `json:"files,omitempty"` // that only git has, and that are dropped because they have the text
}

// The states of an erasure on one node.
const (
	ErasureDone    = "done"
	ErasureWorking = "working"
	ErasureHeld    = "held"    // hidden, and waits for the node's operator
	ErasureUnknown = "unknown" // the node has not reported on it
)

// Erasure is an item of GET erasures.
type Erasure struct {
	ID      string        `json:"id"`
	Kind    string        `json:"kind"`
	By      string        `json:"by"`
	Node    string        `json:"node"`
	Time    time.Time     `json:"time"`
	Reason  string        `json:"reason"`
	Commits int           `json:"commits"`
	Late    int           `json:"late"` // those among them that were found afterwards
	Revoked bool          `json:"revoked"`
	Done    bool          `json:"done"` // on all nodes
	Nodes   []ErasureNode `json:"nodes"`
	Review  []ErasedItem  `json:"review,omitempty"` // late edits that may have the content, and were kept
}

// ErasureNode is how far one node has carried out an erasure.
type ErasureNode struct {
	Name    string   `json:"name"`
	State   string   `json:"state"`
	Problem string   `json:"problem,omitempty"`
	Backups []string `json:"backups,omitempty"` // its scheduled backups from before the erasure
	Carried bool     `json:"carried,omitempty"` // its state is unknown until a stick comes from there
}

// EraseConfirmation is the body of POST erasures/confirm.
type EraseConfirmation struct {
	IDs    []string `json:"ids,omitempty"` // default: all that the node holds
	Reason string   `json:"reason,omitempty"`
	Yes    bool     `json:"yes,omitempty"`
}

// ErasureCompletion says which nodes have carried out all of some erasures.
type ErasureCompletion struct {
	Known string          `json:"known"` // the fingerprint of their records
	Nodes []format.NodeID `json:"nodes"`
}
