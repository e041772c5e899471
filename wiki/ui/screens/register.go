package screens

import (
	"html/template"

	"github.com/erwik/erwik/wiki/web"
)

// Heading is the head of a column in a [Register].
type Heading struct {
	Name string
	// Ascending and Descending are the indexes of the rows after a click, between spaces. Without them, the browser sorts
	// by what the cells show.
	Ascending, Descending string
}

// Register is what a pages block shows. It stands within a page, and has no layout.
type Register struct {
	*web.Chrome
	Mistake  string // why there is no table, or empty
	Source   string // the text of a block with a mistake
	Filter   string // as JSON, for the editor's form; only previews have it
	Headings []Heading
	Rows     template.HTML // the tr elements
	Count    string        // how many pages it shows, as a sentence
	Notes    []web.Notice  // what it may lack
	Hints    []string      // why it may have fewer rows or values than expected
	// NewURL leads to a new page in its folder, and TemplateURL to the editor of their template. Each is empty if the
	// reader may not write there.
	NewURL, TemplateURL string
	HasTemplate         bool
}

func (Register) templateName() string { return "register" }

// Review asks for the date of the next review.
type Review struct {
	*web.Chrome
	Notices     []web.Notice
	Today, Next string // as in ISO 8601
}

func (Review) templateName() string { return "review" }
