package screens

import (
	"html/template"

	"github.com/erwik/erwik/wiki/web"
)

// SearchWithFiles is the [Search] for pages, with its filters and the files that it has found.
type SearchWithFiles struct {
	*SearchData
	In, By, Only string // the values of the filters

	ReadsDocuments bool // the node searches inside them
	Documents      []FoundDocument
	DocumentTotal  int
	MoreDocuments  string // the address of further ones, or empty
	Unread         int    // documents that were not searched

	Files     []web.ListItem // further files, whose names have the words
	MoreFiles string         // the address that lists all of them, or empty
}

// FoundDocument is a file whose text has the words.
type FoundDocument struct {
	web.Link
	Folder  string
	Page    *web.Link // to which it is attached, or nil
	PDFPage int       // 0 for other formats
	Snippet template.HTML
}

func (SearchWithFiles) templateName() string { return "search-with-files" }
