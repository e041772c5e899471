package screens

import "github.com/erwik/erwik/wiki/web"

// SearchWithFiles is the [Search] for pages, and the files whose names have the same words.
type SearchWithFiles struct {
	*SearchData
	Files     []web.ListItem
	MoreFiles string // the address that lists all of them, or empty
}

func (SearchWithFiles) templateName() string { return "search-with-files" }
