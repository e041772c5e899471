package screens

import (
	"html/template"

	"github.com/erwik/erwik/wiki/web"
)

// Onward is the part of a page's view that leads to its subpages, and to the pages before and after it.
type Onward struct {
	*web.Chrome    // empty, because this is no whole screen
	Subpages       []web.Branch
	MoreURL        string    // lists all subpages; empty if none is left out
	Files          *web.Link // nil if it has none
	Previous, Next *web.Link
}

func (Onward) templateName() string { return "onward" }

// Section is a page with all that lies below it, for printing.
type Section struct {
	*web.Chrome
	Pages []SectionPage
	// Total is how many pages the section has, and Printed how many of them are in Pages. Folders count for neither.
	Total, Printed int
	// MaxPages and MaxMegabytes are the limits that leave pages out.
	MaxPages, MaxMegabytes int
}

// SectionPage is one page of a [Section], or the heading of a folder that has none.
type SectionPage struct {
	web.Link
	Depth    int           // 0 at the top of the section
	Heading  template.HTML // an h1 element
	Body     template.HTML // made safe by package markdown
	Lang     string        // that the page declares, or empty
	Conflict bool          // Body is only one of its versions
	Archived bool
}

func (Section) templateName() string { return "section" }
