package api

import (
	"time"

	"github.com/erwik/erwik/storage/format"
)

// Page is the response of GET pages/{path}.
type Page struct {
	Path     string        `json:"path"`
	Title    string        `json:"title"`
	Text     string        `json:"text"`
	Heads    []format.Hash `json:"heads"`
	Commit   *format.Hash  `json:"commit" jsonschema:"nullable"` // null for a merge of heads and for a conflict
	Author   string        `json:"author"`
	Time     *time.Time    `json:"time" jsonschema:"nullable"`
	Tags     []string      `json:"tags"`
	Conflict bool          `json:"conflict"`
	Versions []Version     `json:"versions,omitempty"`
	// VersionsLeft counts those that are not listed, for their length; Heads names them.
	VersionsLeft int    `json:"versions_left_out,omitempty"`
	Nodes        Spread `json:"nodes"`
	// DisplayName is what people call Author, who then is a user.
	DisplayName string `json:"display_name,omitempty"`
	// Through names the node that the page was read from, while this one copies.
	Through string `json:"through,omitempty"`
	// Outdated means that this node is copying, and may lack newer edits of the page.
	Outdated bool `json:"outdated,omitempty"`
	// Warnings say why the merge of the heads may have changed the meaning.
	Warnings []string `json:"warnings,omitempty"`
}

// Version is one of the versions of a page in conflict.
type Version struct {
	Heads   []format.Hash `json:"heads"`
	Deleted bool          `json:"deleted"`
	Author  string        `json:"author"`
	Time    time.Time     `json:"time"`
	Text    string        `json:"text"`
	LeftOut bool          `json:"left_out,omitempty"` // Text is empty because of its length; ?rev= has it
}

// Spread counts the nodes that hold a commit.
type Spread struct {
	Have int `json:"have"`
	Of   int `json:"of"`
	// Unknown counts the further nodes that may hold it: they are reachable, but have no link to this one.
	Unknown int `json:"unknown,omitempty"`
	// Took is the time until all nodes had it, in milliseconds, if known.
	Took float64 `json:"ms,omitempty"`
}

// OutdatedHeader marks a response that may be incomplete or old, because the node is catching up.
const OutdatedHeader = "Erwik-Outdated"

// PageItem is an item of GET pages.
type PageItem struct {
	Path  string        `json:"path"`
	Title string        `json:"title"`
	Heads []format.Hash `json:"heads"`
	// Properties is present, if only empty, whenever the node has applied a filter.
	Properties map[string][]string `json:"properties,omitzero"`
}

// Conflict is an item of GET conflicts.
type Conflict struct {
	Path     string        `json:"path"`
	Heads    []format.Hash `json:"heads"`
	Versions int           `json:"versions"`
	Author   string        `json:"author"`
	Time     time.Time     `json:"time"`
	// Names is set if nodes have renamed the page differently. Path is then the name that it had.
	Names []string `json:"names,omitempty"`
}

// MergeToCheck is an item of GET merges.
type MergeToCheck struct {
	Path     string        `json:"path"`
	Heads    []format.Hash `json:"heads"`
	Warnings []string      `json:"warnings"`
}

// Orphan is an item of GET orphans.
type Orphan struct {
	Path string `json:"path"`
}

// SearchHit is a page that a search found.
type SearchHit struct {
	Path    string   `json:"path"`
	Title   string   `json:"title"`
	Snippet string   `json:"snippet"`         // escaped HTML, with <mark>
	URL     string   `json:"url"`             // opens the page at the passage of the snippet
	Lacks   []string `json:"lacks,omitempty"` // the words of the query that it does not have; then it is a guess
	// Archived is set only for a search that asks for archived pages last.
	Archived bool `json:"archived,omitempty"`
}

// ArchivedLast is the value of the parameter archived by which search and suggest list such pages last, and mark them.
const ArchivedLast = "last"

// Suggestion is an item of GET suggest. Archived is set only with [ArchivedLast].
type Suggestion struct {
	Path     string `json:"path"`
	Title    string `json:"title"`
	Link     string `json:"link"` // what stands in a wikilink: [[Link]]
	Archived bool   `json:"archived,omitempty"`
}

// SearchGuesses describes those results of a search that lack a word of the query. Its words are about those in Items.
type SearchGuesses struct {
	Total   int           `json:"total"` // they are part of the search's total
	Changed []ChangedWord `json:"changed,omitempty"`
	Dropped []string      `json:"dropped,omitempty"` // words for which some results have nothing
}

// Count returns the number of guesses. g may be nil.
func (g *SearchGuesses) Count() int {
	if g == nil {
		return 0
	}
	return g.Total
}

// ChangedWord is a word of a query in whose place some results have a similar one.
type ChangedWord struct {
	Word string   `json:"word"`
	To   []string `json:"to"` // the first three, as the results spell them
}

// SearchResponse is the response of GET search.
type SearchResponse struct {
	List[SearchHit]
	Total   int            `json:"total"`
	Guesses *SearchGuesses `json:"guesses,omitempty"`
	// Files is missing if only pages were asked for, or if the node does not search inside documents.
	Files *FileHits `json:"files,omitempty"`
	// Outdated means that the search has not waited for all changed pages. Clients get [OutdatedHeader].
	Outdated bool `json:"-"`
}

// The values of the parameter "only" of a search.
const (
	OnlyPages = "pages"
	OnlyFiles = "files"
)

// FileHits lists the attached documents that a search found.
type FileHits struct {
	List[FileHit]
	Total     int            `json:"total"`
	Unread    int            `json:"unread"`    // documents of this reader that the node has yet to read, and so has not searched
	Truncated int            `json:"truncated"` // documents of this reader of which only a part was searched
	Guesses   *SearchGuesses `json:"guesses,omitempty"`
}

// FileHit is an attached document that a search found.
type FileHit struct {
	Path    string   `json:"path"`
	URL     string   `json:"url"`                // opens a PDF at the page of the snippet
	Page    string   `json:"page,omitempty"`     // the nearest wiki page above the file that the reader may read
	PDFPage int      `json:"pdf_page,omitempty"` // counted from 1
	Snippet string   `json:"snippet"`            // escaped HTML, with <mark>
	Lacks   []string `json:"lacks,omitempty"`    // as for a page
}
