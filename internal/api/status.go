package api

import (
	"time"

	"github.com/erwik/erwik/storage/format"
)

// Status is the response of GET status.
type Status struct {
	Node         format.NodeID           `json:"node"`
	Name         string                  `json:"name"`
	Version      string                  `json:"version"`
	Ready        bool                    `json:"ready"`
	Reason       string                  `json:"reason,omitempty"`
	Pages        uint64                  `json:"pages"`
	Files        uint64                  `json:"files"`
	Commits      uint64                  `json:"commits"`
	Digest       string                  `json:"digest"`
	Vector       map[format.LogID]uint64 `json:"vector"`
	Staged       int                     `json:"staged"`
	Regressed    bool                    `json:"regressed,omitempty"`
	FilesMissing int                     `json:"files_missing"`
	Voter        bool                    `json:"voter"`
	Leader       *string                 `json:"leader" jsonschema:"nullable"`
	Voters       []string                `json:"voters"`
	Term         uint64                  `json:"term"`
	Cut          uint64                  `json:"cut"`
	Main         *string                 `json:"main" jsonschema:"nullable"`
	Neighbors    []Neighbor              `json:"neighbors"`
	Folders      []Folder                `json:"folders,omitempty"`
	// Copying is set while the node lacks commits, in a first copy or after an absence.
	Copying *Copy `json:"copying,omitempty"`
	// FileState is that of this node, and Copies sums up those of all.
	FileState FileState `json:"file_state"`
	Copies    Copies    `json:"copies"`
	// Backlog is what the node has yet to fetch from its neighbors.
	Backlog *Backlog `json:"backlog,omitempty"`
	// Shortage is set while the node has no room for all files.
	Shortage *Shortage `json:"shortage,omitempty"`
	// MainDeferred means that the node builds main at its first use. Main is then null if it is not known.
	MainDeferred bool `json:"main_deferred,omitempty"`
	// Partial means that access rules may hide pages and files from the caller. Pages leaves those out, and Files is 0.
	Partial bool `json:"partial,omitempty"`
	// Open means that the node admits everybody only because it runs with --open: "/" has no rule.
	Open bool `json:"open,omitempty"`
	// Data is the data directory, quoted for a shell. Only readers at this machine see it.
	Data string `json:"data,omitempty"`
}

// Folder is the state of a synced folder.
type Folder struct {
	Name    string            `json:"name"` // the last part of Dir
	Dir     string            `json:"-"`
	Prefix  string            `json:"prefix,omitempty"`
	Files   int               `json:"files"`             // equal to their pages, or in conflict
	Waiting int               `json:"waiting"`           // to be compared
	Changed time.Time         `json:"changed,omitzero"`  // the last change in either direction
	Missing bool              `json:"missing,omitempty"` // the folder is not there
	Gone    int               `json:"gone,omitempty"`    // files that vanished at once; a user must confirm
	OneSide int               `json:"one_side,omitempty"`
	Unfit   map[string]string `json:"-"` // the files and pages that stay on one side → reason
	// Conflicts counts its pages and attachments in conflict, and InConflict has their names.
	Conflicts  int      `json:"conflicts,omitempty"`
	InConflict []string `json:"-"`
	// Guarded are the git paths of the files that are read-only, because they are open elsewhere.
	Guarded []string `json:"-"`
	// Unshared counts the open files of which other nodes are not told, because there are too many.
	Unshared int `json:"-"`
	// Skipped are the directories that count as a system's by a name which people may have chosen, such as Recycler.
	Skipped []string `json:"-"`
	// Withheld marks those of Unfit that hold secrets.
	Withheld map[string]bool `json:"-"`
	// Advice says how to go on with those of them that need more than another name or content.
	Advice map[string]string `json:"-"`
	// Postponed says that nothing is compared before the node has joined and caught up.
	Postponed bool `json:"postponed,omitempty"`
	// Failure is why the folder or one of its files cannot be read or written. It is tried again.
	Failure string `json:"-"`
	// Held is why no file is read or written, and HeldWhy says it in words.
	Held    FolderHold `json:"held,omitempty"`
	HeldWhy string     `json:"-"`
	// Exposed are the folders of the wiki in which the files of a held folder may get wider readers than they had.
	Exposed []string `json:"-"`
	// Foreign says that the files have come from another, open wiki.
	Foreign bool `json:"foreign,omitempty"`
}

// Claim says that a program has a file open in a synced folder. It is advice, and keeps nobody from saving.
type Claim struct {
	File   string      // its name among pages and files
	Commit format.Hash // a revision of it, which leads to its name after a rename
	Holder string      // what its lock file calls the user: unverified text, which may be empty
	Node   string      // the name of the node at which it is open
}

// FolderHold is a reason not to sync a folder.
type FolderHold string

const (
	HoldOtherWiki  FolderHold = "other_wiki"    // its marker names a wiki that is not here
	HoldRules      FolderHold = "rules_missing" // or rules that are not here
	HoldUnreadable FolderHold = "marker_unreadable"
	HoldUnmarked   FolderHold = "marker_missing" // and so are all files
)

// AdoptRequest is the body of POST folder/adopt.
type AdoptRequest struct {
	Dir string `json:"dir" jsonschema:"required"` // the absolute path of a synced folder
	// Confirm accepts that everybody can read pages that were closed.
	Confirm bool `json:"confirm,omitempty"`
}
