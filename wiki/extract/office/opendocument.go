package office

import (
	"cmp"
	"path"
	"strings"

	"github.com/erwik/erwik/internal/lib/doctext"
)

const manifestName = "META-INF/manifest.xml"

// openDocument reads texts, spreadsheets, presentations and drawings of OpenDocument.
type openDocument struct {
	*document
	styles     styles
	style      *style // that is being defined
	isText     bool
	paragraphs int // that are open
}

func readOpenDocument(d *document) {
	if isEncrypted(d) {
		d.out.Lose(doctext.Password)
		return
	}
	o := &openDocument{document: d, styles: styles{}, style: &style{}}
	hasStyles := d.has("styles.xml")
	if hasStyles {
		d.walk("styles.xml", ignored, visitor{start: o.defineStyle})
	}
	o.readPart("content.xml", shown)
	// The styles of a text hold its headers and footers. Those of other documents
	// are full of placeholders that nobody wrote.
	if hasStyles && o.isText {
		o.readPart("styles.xml", shown)
	} else if hasStyles {
		o.readPart("styles.xml", hidden)
	}
	for _, name := range d.unseenXML() {
		if path.Base(name) != "settings.xml" {
			o.readPart(name, hidden)
		}
	}
}

func isEncrypted(d *document) (found bool) {
	if d.has(manifestName) {
		d.walk(manifestName, ignored, visitor{start: func(e *element) {
			found = found || e.name == "encryption-data"
		}})
	}
	return found
}

func (o *openDocument) readPart(name string, within visibility) {
	o.paragraphs = 0
	o.walk(name, within, visitor{start: o.start, end: o.end, text: o.text})
}

// defineStyle learns from e, if it is a style or one of its properties.
func (o *openDocument) defineStyle(e *element) {
	if e.name == "style" {
		o.style = &style{parent: e.attr("parent-style-name")}
		o.styles[e.attr("name")] = o.style
	} else if e.parent.name == "style" && displayOf(e) != "" {
		o.style.hides = new(isInvisible(e))
	}
}

func displayOf(e *element) string { return cmp.Or(e.attr("display"), e.attr("visibility")) }

// isInvisible passes "collapse" and "filter", which only rows and columns have: see [sheet].
func isInvisible(e *element) bool {
	switch displayOf(e) {
	case "none", "false", "hidden":
		return true
	}
	return isTrue(e.attr("is-hidden"))
}

func (o *openDocument) start(e *element) {
	o.defineStyle(e)
	e.hideIf(isInvisible(e) || o.styles.hides(e.attr("style-name")))
	for _, name := range []string{"href", "formula", "string-value", "current-value"} {
		o.out.Note(e.attr(name))
	}
	switch e.name {
	case "text":
		o.isText = o.isText || e.parent.name == "body"
	case "p", "h":
		o.paragraphs++
		o.write(e, " ")
	case "s", "tab":
		o.write(e, " ")
	case "line-break":
		o.write(e, "\n")
	case "table":
		o.out.Note(e.attr("name"))
	case "tracked-changes", "annotation", "ruby-text", "content-validations", "desc", "covered-table-cell":
		e.hideIf(true)
	case "title": // of a picture, unless it is a field in the text
		e.hideIf(e.parent.name != "p" && e.parent.name != "h" && e.parent.name != "span")
	case "hidden-paragraph":
		e.parent.hideIf(isInvisible(e))
	case "note-citation", "binary-data", "page-number", "page-count":
		e.visibility = ignored
	}
}

func (o *openDocument) text(e *element, text string) {
	isProperty := e.parent.name == "annotation" && e.name != "p"
	switch {
	case e.name == "header-decl" || e.name == "footer-decl": // of slides
		o.write(e, text+"\n")
	case o.paragraphs > 0 && !isProperty:
		o.write(e, strings.ReplaceAll(text, "\n", " "))
	case e.visibility != ignored:
		o.out.Note(text)
	}
}

func (o *openDocument) end(e *element) {
	switch e.name {
	case "p", "h":
		o.paragraphs--
		if e.parent.name != "table-cell" {
			o.write(e, "\n")
		}
	case "table-row":
		o.write(e, "\n")
	}
}
