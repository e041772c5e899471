package api

import (
	"io"
	"time"

	"github.com/erwik/erwik/storage/format"
)

// The kinds of erasures.
const (
	EraseText     = "text"
	EraseRevision = "revision"
	ErasePage     = "page"
	EraseFile     = "file"
	EraseDeleted  = "deleted" // all deleted files, to make room
)

// EraseRequest is the body of POST erasures.
type EraseRequest struct {
	Kind      string   `json:"kind" jsonschema:"required"`
	Text      string   `json:"text,omitempty"`
	Path      string   `json:"path,omitempty"`      // of the page or file
	Paths     []string `json:"paths,omitempty"`     // of several files, in place of path
	Revisions []string `json:"revisions,omitempty"` // hashes, or their beginnings
	Reason    string   `json:"reason,omitempty"`
	Yes       bool     `json:"yes,omitempty"`  // without it, nothing changes
	Plan      string   `json:"plan,omitempty"` // of an earlier response; refuses the request if anything else would go now

	// These leave some matches of a text out.
	WholeWords bool     `json:"whole_words,omitempty"`
	SkipBinary bool     `json:"skip_binary,omitempty"`
	Except     []string `json:"except,omitempty"` // pages, files, and folders with a slash at their end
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

	Commented []ErasedItem `json:"commented,omitempty"` // pages, with the versions of their comments as revisions
	LeftOut   []string     `json:"left_out,omitempty"`  // pages and files that keep matches, as the request asks
	// These have the text, whether or not the request leaves them out.
	LongerWords []ErasedMatch `json:"longer_words,omitempty"`
	BinaryFiles []string      `json:"binary_files,omitempty"`
}

// ErasedItem is a page or file that loses revisions.
type ErasedItem struct {
	Path      string        `json:"path"`
	Revisions []format.Hash `json:"revisions"`
	Current   string        `json:"current"` // what becomes of what readers see: kept, cleaned, reverted or deleted

	Of          int           `json:"of,omitempty"`   // all revisions under that name
	First       time.Time     `json:"first,omitzero"` // of those that go
	Last        time.Time     `json:"last,omitzero"`
	Absent      bool          `json:"absent,omitempty"`     // it was deleted or renamed before
	Restorable  bool          `json:"restorable,omitempty"` // its last version is kept without the erased content
	Binary      bool          `json:"binary,omitempty"`
	Matches     []ErasedMatch `json:"matches,omitempty"`      // the most frequent first
	MoreMatches int           `json:"more_matches,omitempty"` // with surroundings beyond the limit
}

// ErasedMatch is a surrounding of an erased text.
type ErasedMatch struct {
	Surrounding string `json:"surrounding"` // with ••• for the text
	Count       int    `json:"count"`       // in all revisions
	InWord      bool   `json:"in_word,omitempty"`
	InSummary   bool   `json:"in_summary,omitempty"`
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

	LateCopies []ErasedItem `json:"late_copies,omitempty"` // without a path if that is erased too, or for comments and pushes
	Pending    []ErasedItem `json:"pending,omitempty"`     // from erasures/confirm: the late copies that it takes too
	Cancelled  bool         `json:"cancelled,omitempty"`   // then it is also revoked
	UpheldBy   string       `json:"upheld_by,omitempty"`   // the node whose confirmation has defeated a cancellation
}

// ErasureNode is how far one node has carried out an erasure.
type ErasureNode struct {
	Name    string   `json:"name"`
	State   string   `json:"state"`
	Problem string   `json:"problem,omitempty"`
	Backups []string `json:"backups,omitempty"` // its scheduled backups from before the erasure
	Carried bool     `json:"carried,omitempty"` // its state is unknown until a stick comes from there
	Mirrors []string `json:"mirrors,omitempty"` // its git mirrors that have not taken the new history
	Unsaved []string `json:"unsaved,omitempty"` // pages whose unsaved text had it, while people wrote together there
}

// EraseConfirmation is the body of POST erasures/confirm.
type EraseConfirmation struct {
	IDs    []string `json:"ids,omitempty"` // needed with Yes; otherwise all that the node holds are listed
	Reason string   `json:"reason,omitempty"`
	Yes    bool     `json:"yes,omitempty"`
}

// EraseCancellation is the body of POST erasures/cancel.
type EraseCancellation struct {
	ID     string `json:"id" jsonschema:"required"`
	Reason string `json:"reason,omitempty"`
	Yes    bool   `json:"yes,omitempty"` // without it, nothing changes
}

// CancelPlan says what the cancellation of an erasure brings back.
type CancelPlan struct {
	Erasure  Erasure  `json:"erasure"`
	Restored []string `json:"restored"` // pages and files whose current version gets its content back
	Comments int      `json:"comments"`
	// Merged are those among them that were changed or renamed since, and so may get a conflict.
	Merged []string `json:"merged"`
	// Unchanged are those that keep their cleaned version, because they were deleted or erased since.
	Unchanged []string `json:"unchanged"`
	Effects   []string `json:"effects"`
}

// CleanerAddress marks the commits that take the place of erased heads, and RestorerAddress those that undo this. As
// the committer's, no request can set them.
const (
	CleanerAddress  = "erasure@erwik.invalid"
	RestorerAddress = "cancelled-erasure@erwik.invalid"
)

// RoundErasedMark stands for an erased text where the brackets of [format.ErasedMark] would be syntax.
const RoundErasedMark = "(erased)"

// ErasureCompletion says which nodes have carried out all of some erasures.
type ErasureCompletion struct {
	Known string          `json:"known"` // the fingerprint of their records
	Nodes []format.NodeID `json:"nodes"`
}

// GitErasure says what an erasure takes from git, besides its commits.
type GitErasure struct {
	// Holds reports whether a content has the erased text. It is nil if no text is erased.
	Holds func(io.Reader) (bool, error)
	// SparesFiles is for an erasure that only makes room. Its content is no secret, so the files that only git has stay,
	// even if they equal what is erased.
	SparesFiles bool
}
