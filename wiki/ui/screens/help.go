package screens

import (
	"html/template"

	"github.com/erwik/erwik/internal/lib/manual"
	"github.com/erwik/erwik/wiki/web"
)

// Guide is a page of the manual, without the wiki around it. Of its Chrome, only the title, the contents and the query count.
type Guide struct {
	*web.Chrome
	Heading, Body template.HTML
	Topic         string
	Parts         []manual.Part
	NotFound      bool // the index stands in for an unknown topic

	Matches     []manual.Heading // of the query
	MoreMatches bool
}

func (Guide) templateName() string { return "guide" }

// ErrorWithHelp is an [Error] that links to the manual.
type ErrorWithHelp struct {
	*ErrorData
	Help string // the address of a section, or empty
}

func (ErrorWithHelp) templateName() string { return "error-with-help" }
