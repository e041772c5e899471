package screens

import (
	"html/template"

	"github.com/erwik/erwik/wiki/web"
)

// Search lists the pages and files that match Chrome.Query.
type Search struct {
	*web.Chrome
	Notices      []web.Notice
	In, By, Only string // the values of the filters

	// If a file has all words, the guesses stand below the files, in LaterPages.
	Pages, LaterPages []FoundPage
	Total             int
	NextURL           string
	Create            *web.Link // the page that the query could name
	Exact             int       // of all pages in Total, those that are no guesses
	Guesses           int
	GuessNotes        []string // what became of the words that the guesses lack

	ReadsDocuments  bool // the node searches inside them
	Documents       []FoundDocument
	DocumentTotal   int
	DocumentGuesses int    // among them
	MoreDocuments   string // the address of further ones, or empty
	Unread          int    // documents that were not searched
	Truncated       int    // and those that were searched only in part

	Files     []web.ListItem // further files, whose names have the words
	MoreFiles string         // the address that lists all of them, or empty
}

// FoundPage is a page that matches the words.
type FoundPage struct {
	web.Link
	Folder  string
	Snippet template.HTML
	Lacks   string // the words that a guess does not have

	IsArchived bool
}

// FoundDocument is a file whose text has the words.
type FoundDocument struct {
	web.Link
	Folder  string
	Page    *web.Link // to which it is attached, or nil
	PDFPage int       // 0 for other formats
	Snippet template.HTML
	Lacks   string
}

func (Search) templateName() string { return "search" }
