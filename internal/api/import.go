package api

import "time"

// MaxImportItems is the number of items in one [ImportRequest].
const MaxImportItems = 256

// LocatingBase begins an entry of [ImportOptions.Base] that only says which page or file an item is, because it is
// uncertain from which of its versions the item is derived. Earlier releases ignore such an entry.
const LocatingBase = "of:"

// ImportOptions apply to all items of an import.
type ImportOptions struct {
	// Source is any string that is the same whenever the same folder is imported.
	Source string `json:"source"`
	// Related lists the origins, from earlier results, that are this source under another name.
	Related []string `json:"related,omitempty"`
	// Unrelated says that the earlier imports with this Source were of another folder. The items replace none of them.
	Unrelated bool `json:"unrelated,omitempty"`
	// Base lists commits, by their first digits, from which the items are known to be derived. A whole hash also
	// says that the item with the name which that commit has is its page or file, wherever that has moved since.
	Base      []string `json:"base,omitempty"`
	Overwrite bool     `json:"overwrite,omitempty"`
	DryRun    bool     `json:"dry_run,omitempty"`
}

// ImportRequest is the body of POST import/items.
type ImportRequest struct {
	ImportOptions
	Items []ImportItem `json:"items"`
}

// ImportItem is the current version of a page or file in a source.
type ImportItem struct {
	Path string `json:"path"`
	Text string `json:"text,omitempty"`
	// SHA256 makes the item a file. PUT import/files/{path} sends its content.
	SHA256  string    `json:"sha256,omitempty"`
	Author  string    `json:"author,omitempty"`
	Summary string    `json:"summary,omitempty"`
	Time    time.Time `json:"time,omitzero"` // counts only for the operator
	// First and Last are the sources of the page's revisions in POST import, if it has a history.
	First string `json:"first,omitempty"`
	Last  string `json:"last,omitempty"`
	// Deleted asks, in a dry run, about a history whose last revision deletes the page.
	Deleted bool `json:"deleted,omitempty"`
	// Reworded says that the page resembles its revision from a related origin in another form, which an earlier release
	// wrote. Then Text need not resemble that.
	Reworded bool `json:"reworded,omitempty"`
}

// ImportOutcome is what an import does with an item.
type ImportOutcome string

// The outcomes of an import.
const (
	ImportCreated     ImportOutcome = "created"
	ImportUnchanged   ImportOutcome = "unchanged"    // the wiki has or had this version
	ImportUpdated     ImportOutcome = "updated"      // only the source changed
	ImportMerged      ImportOutcome = "merged"       // both changed
	ImportConflict    ImportOutcome = "conflict"     // both versions are kept
	ImportKeptDeleted ImportOutcome = "kept_deleted" // the wiki deleted it
	ImportOverwritten ImportOutcome = "overwritten"
	ImportFailed      ImportOutcome = "failed"
)

// ImportResult is the outcome for one item.
type ImportResult struct {
	Path    string        `json:"path"` // differs from the item's if the wiki renamed the page
	Outcome ImportOutcome `json:"outcome"`
	Detail  string        `json:"detail,omitempty"` // why it failed
	// Origin identifies who made the revision that the item equals or resembles most, unless this
	// source did. OtherSource is set if that is known to be an import of another source.
	Origin      string `json:"origin,omitempty"`
	OtherSource bool   `json:"other_source,omitempty"`
	// Resemblance is the percentage of words that the item shares with the revision of Origin, or, without an Origin,
	// with this source's last import. Files have 0 or 100. It is missing if there is no such revision.
	Resemblance *int `json:"resemblance,omitempty"`
	// Incomplete is set for an unchanged file of which the node lacks bytes.
	Incomplete bool `json:"incomplete,omitempty"`
	// Warnings say why the merge with the wiki's edits may have changed the meaning.
	Warnings []string `json:"warnings,omitempty"`
}

// ImportResponse has a result for each item, in order.
type ImportResponse struct {
	Items  []ImportResult `json:"items"`
	Digest string         `json:"digest"`
	// FileLimit is set in a dry run.
	FileLimit *FileLimit `json:"file_limit,omitempty"`
}

// ImportSecrets is the response of GET import/secrets.
type ImportSecrets struct {
	// Paths has the SHA-256, in hex, of the absolute path of each secret file, without symbolic links.
	Paths []string `json:"paths"`
}

// NamePair is two names of pages or files.
type NamePair struct {
	From string `json:"from"`
	To   string `json:"to"`
}

// ReadersRequest is the body of POST import/readers. It has at most [MaxImportItems] pairs.
type ReadersRequest struct {
	Pairs []NamePair `json:"pairs,omitempty"`
}

// ReadersResponse is the response of POST import/readers.
type ReadersResponse struct {
	HasRules bool `json:"has_rules"` // otherwise all names have the same readers
	// Widens says for each pair whether somebody may read To who may not read From. It is false wherever the caller
	// may not write To, since no import can store anything there.
	Widens []bool `json:"widens"`
}

// Readership says how widely a folder may be read, without naming anybody. It is empty if that is unknown.
type Readership string

// The readerships, from the widest to the narrowest.
const (
	ReadByEveryone Readership = "everyone"
	ReadByUsers    Readership = "users" // all of them, and no visitor
	ReadBySome     Readership = "some"  // the users and groups that its rule names
	ReadByAdmins   Readership = "admins"
)

// ReadRule is an item of GET import/rules.
type ReadRule struct {
	Folder  string     `json:"folder"` // "/" is the whole wiki
	Readers Readership `json:"readers,omitempty"`
}
