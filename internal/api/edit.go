package api

import "github.com/erwik/erwik/storage/format"

// SaveRequest is the body of PUT pages/{path}.
type SaveRequest struct {
	Text    *string  `json:"text" jsonschema:"required"`
	Summary string   `json:"summary,omitempty"`
	Author  string   `json:"author,omitempty"`
	Base    []string `json:"base,omitempty"`
	// KeepBoth saves a text that conflicts as a second version, as a disconnected node does.
	KeepBoth bool `json:"keep_both,omitempty"`
	// Confirm lets the edit follow a rename to wider readers, and end a conflict without all changes of its versions.
	Confirm bool `json:"confirm,omitempty"`
}

// MoveRequest is the body of POST move.
type MoveRequest struct {
	From        string   `json:"from" jsonschema:"required"`
	To          string   `json:"to" jsonschema:"required"`
	Author      string   `json:"author,omitempty"`
	Summary     string   `json:"summary,omitempty"`
	Base        []string `json:"base,omitempty"`
	UpdateLinks *bool    `json:"update_links,omitempty"` // nil is true
	DryRun      bool     `json:"dry_run,omitempty"`
	Confirm     bool     `json:"confirm,omitempty"` // the move may change who can read
	// Attachments takes the files along that would keep wider readers than their pages. Nil is true.
	Attachments *bool `json:"attachments,omitempty"`
	// WithFiles takes the files along that lie below the page, and WithRule the rule that it has of its own. Nil is true.
	WithFiles *bool `json:"with_files,omitempty"`
	WithRule  *bool `json:"with_rule,omitempty"`
}

// IsOff reports whether a field whose default is true was set to false.
func IsOff(field *bool) bool { return field != nil && !*field }

// RevertRequest is the body of POST revert.
type RevertRequest struct {
	Path    string   `json:"path" jsonschema:"required"`
	Rev     string   `json:"rev" jsonschema:"required"`
	Author  string   `json:"author,omitempty"`
	Summary string   `json:"summary,omitempty"`
	Base    []string `json:"base,omitempty"`
	Confirm bool     `json:"confirm,omitempty"` // as in [SaveRequest]
}

// RestoreRequest is the body of POST restore.
type RestoreRequest struct {
	Path    string `json:"path" jsonschema:"required"`
	Author  string `json:"author,omitempty"`
	Summary string `json:"summary,omitempty"`
}

// Saved is the response to an edit of a page.
type Saved struct {
	Path   string        `json:"path"`
	Commit format.Hash   `json:"commit"`
	Heads  []format.Hash `json:"heads"`
	Merged bool          `json:"merged"`
	// SameLine: the save and another edit changed one line; Diff shows it.
	SameLine bool   `json:"same_line,omitempty"`
	Diff     string `json:"diff,omitempty"`
	Warning  string `json:"warning,omitempty"`
	// Warnings say why a merge may have changed the meaning.
	Warnings []string `json:"warnings,omitempty"`
	// Redirects is only for a page that is new or restored.
	Redirects Redirects `json:"redirects,omitzero"`
}

// Moved is the response of POST move.
type Moved struct {
	From    string        `json:"from"`
	Path    string        `json:"path"`
	Commit  *format.Hash  `json:"commit,omitempty"` // of the first page; missing in a dry run
	Heads   []format.Hash `json:"heads,omitempty"`
	Pages   int           `json:"pages"`
	Files   int           `json:"files"`
	Updated []string      `json:"updated"`         // pages whose links were changed
	Rules   []string      `json:"rules,omitempty"` // folders that got a copy of a rule
	// Accepted are the moved or updated pages whose merge was to be checked, and now shows no notice.
	Accepted []string `json:"accepted,omitempty"`
	// Left are the files that stay, although they lie below the old name, or have other readers than their page now.
	Left     []string `json:"left,omitempty"`
	Warnings []string `json:"warnings,omitempty"`
}

// ConvertRequest is the body of POST convert.
type ConvertRequest struct {
	HTML string `json:"html"`
}

// Converted is the response of POST convert.
type Converted struct {
	Text string `json:"text"`
	// Dropped counts what Text lacks, by description.
	Dropped map[string]int `json:"dropped,omitempty"`
}

// MergeRequest is the body of POST merge: an edit that is not saved yet.
type MergeRequest struct {
	Path string   `json:"path" jsonschema:"required"`
	Text string   `json:"text" jsonschema:"required"`
	Base []string `json:"base,omitempty"`
}

// Merged is the response of POST merge. Text and Base belong together: Base with any older text undoes the newer edits.
type Merged struct {
	Path string        `json:"path"` // differs from that of the request if the page was renamed
	Text string        `json:"text"`
	Base []format.Hash `json:"base"`
	// Changes turn the text of the request into Text. They are sorted, and all refer to the text of the request.
	Changes []TextChange `json:"changes"`
}

// TextChange replaces a range of a text. Places count UTF-16 code units, as browsers do.
type TextChange struct {
	From   int    `json:"from"`
	To     int    `json:"to"`
	Insert string `json:"insert"`
}

// PreviewRequest is the body of POST preview.
type PreviewRequest struct {
	Path string `json:"path" jsonschema:"required"`
	Text string `json:"text"`
}

// Preview is the response of POST preview.
type Preview struct {
	HTML string `json:"html"`
}

// MergerAddress marks an automatic merge: a commit by which a node has joined the heads of a page, and which adds
// nothing to them. As the committer's, no request can set it.
const MergerAddress = "merge@erwik.invalid"

// IsAutomaticMerge reports whether c has that mark. An old copy of such a commit at the new name of its page has
// kept the mark, but has one parent.
func IsAutomaticMerge(c *format.Commit) bool {
	return c.Committer.Email == MergerAddress && c.Import == "" && len(c.Parents) > 1
}
