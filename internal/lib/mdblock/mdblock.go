// Package mdblock has the types that say where the headings and code blocks of a Markdown text are. The wiki's
// parser fills them; see markdown.Blocks. They stand here so that features, which cannot import the wiki, can use them.
package mdblock

// Reader returns the blocks of the page with the Markdown source text.
type Reader func(text string) Blocks

// Blocks lists parts of a page as its readers get them. Each list is in the order of the text.
type Blocks struct {
	Headings []Heading
	Code     []Code
	// Boxes are the callouts that stand between code fences, as in "```ad-note". Other programs show them as code.
	Boxes []Span
	// Hidden has the lines with text that the body of the page omits: the front matter, and comments that are not
	// within a paragraph.
	Hidden []Span
}

// Span is the part text[Start:End] of a page's source. Offsets count bytes, and include the front matter.
type Span struct{ Start, End int }

// Of returns the part of text that s covers.
func (s Span) Of(text string) string { return text[s.Start:s.End] }

// Compare orders s and other by their beginnings, for sorting.
func (s Span) Compare(other Span) int { return s.Start - other.Start }

// Heading is a heading of a page, written with "#" or with an underline.
type Heading struct {
	Start int    // the offset of its first line
	Level int    // 1 to 6
	Text  string // as it was written, with inline markup
	// Nested says that the marks or the indentation of a quotation, list or box precede the heading on its line.
	Nested bool
}

// Code is a fenced code block. Its Span covers whole lines, with the fences and whatever precedes them.
type Code struct {
	Span
	Language string // the first word behind the opening fence
	Lines    []Line // between the fences
	// Body covers all of Lines. It is empty, but in the right place, if the block has none.
	Body Span
	// Closed says that the block has a closing fence. Otherwise it ends with its container, or with the text.
	Closed bool
	// Prefix is what precedes the closing fence, such as "> " in a quotation. A new line must begin with it to
	// belong to the block.
	Prefix string
	// Nested says that the marks or the indentation of a quotation, list or box precede the opening fence.
	Nested bool
}

// Line is one line of a code block. Its Span covers the whole line of the source, and Text is what readers see of it:
// in a quotation, the line "> a = 1\n" has the Text "a = 1\n".
type Line struct {
	Span
	Text string
}
