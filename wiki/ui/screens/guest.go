package screens

import (
	"html/template"

	"github.com/erwik/erwik/wiki/web"
)

// Guest is a page without the wiki around it. Of its Chrome, only the title and the brand count.
type Guest struct {
	*web.Chrome
	Heading, Body template.HTML // without a heading, the title is shown
	Lang          string        // of the text, or empty
	Advice        string        // in place of the text, if the link does not work
	InConflict    bool
}

func (Guest) templateName() string { return "guest" }
