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
