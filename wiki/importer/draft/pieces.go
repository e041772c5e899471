package draft

import (
	"fmt"
	"html"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/page"
)

// Text returns a token for words in which no markup counts.
func (d *Draft) Text(text string) string {
	return d.Literal(html.EscapeString(d.Plain(text)), text)
}

// target is a page, or a file whose name begins with [page.FilesFolder].
type target struct{ name, heading string }

// address returns a placeholder for HTML, which Markdown resolves.
func (d *Draft) address(t target) string {
	d.targets = append(d.targets, t)
	address := fmt.Sprintf("%s%d", targetScheme, len(d.targets)-1)
	if t.heading != "" {
		address += "#heading"
	}
	return address
}

// Link returns the HTML of a link to another site. Like all labels, this one is HTML.
// An address that pages do not allow stays visible.
func Link(url, label string) string {
	written := html.EscapeString(url)
	switch {
	case allowedAddress.MatchString(url):
		return `<a href="` + written + `">` + label + "</a>"
	case label == written:
		return label
	}
	return label + " (" + written + ")"
}

var allowedAddress = lazyregexp.New(`(?i)^(?:(?:https?|ftps?|sftp|ssh|smb)://|mailto:|tel:|` + targetScheme + `)`)

// LocalLink returns the HTML of a link to a path of the wiki that is neither a page nor a file.
func LocalLink(path, label string) string {
	return Verbatim("[") + label + Verbatim("]("+path+")")
}

// PageLink returns the HTML of a link to a page of the source. The heading may be empty.
func (d *Draft) PageLink(name, heading, label string) string {
	if strings.Contains(d.expand(label), verbatimStart) {
		label = withoutWikilink(label)
	}
	return Link(d.address(target{name, strings.TrimSpace(heading)}), label)
}

// MissingPageLink is like PageLink, for a page that the source lacks. The wiki reads [[name|label]] the other way round
// if only the label is a page, so this becomes [label](/name).
func (d *Draft) MissingPageLink(name, heading, label string) string {
	words := d.expand(label)
	emphasized := strings.Contains(words, "<i>") || strings.Contains(words, "<b>")
	if !emphasized && !strings.EqualFold(html.UnescapeString(words), name) {
		label = withoutWikilink(label)
	}
	return d.PageLink(name, heading, label)
}

// withoutWikilink adds an element that leaves no trace, since only plain words make a wikilink.
func withoutWikilink(label string) string { return "<bdi>" + label + "</bdi>" }

// FileLink returns the HTML of a link to an attachment, which need not exist.
func (d *Draft) FileLink(name, label string) string {
	return Link(d.address(target{name: page.FilesFolder + name}), label)
}

// Picture returns the HTML that shows an attachment. A width of 0 is the picture's own.
func (d *Draft) Picture(name, words string, width int) string {
	if strings.TrimSpace(words) == "" {
		words = path.Base(name)
	}
	return d.RemotePicture(d.address(target{name: page.FilesFolder + name}), words, width)
}

// RemotePicture is like Picture, for a URL.
func (d *Draft) RemotePicture(url, words string, width int) string {
	words = strings.Join(strings.FieldsFunc(d.Plain(words), func(r rune) bool {
		return unicode.IsSpace(r) || strings.ContainsRune("\"<>[]\\|`*$", r)
	}), " ")
	if 0 < width && width < 10_000 {
		words += fmt.Sprintf("|%d", width)
	}
	return `<img src="` + html.EscapeString(url) + `" alt="` + Verbatim(words) + `">`
}

// NewNote reserves a footnote, and returns its number.
func (d *Draft) NewNote() int {
	d.notes = append(d.notes, "")
	return len(d.notes)
}

// SetNote gives a footnote its line of HTML.
func (d *Draft) SetNote(number int, html string) { d.notes[number-1] = d.WithinLine(html) }

// NoteMark returns a token that refers to a footnote.
func (d *Draft) NoteMark(number int, source string) string {
	return d.Inline(Verbatim(fmt.Sprintf("[^%d]", number)), source)
}

// TagOf returns the tag for a category or a keyword, which is one word.
func TagOf(words string) string {
	return strings.Join(strings.FieldsFunc(words, func(r rune) bool {
		return unicode.IsSpace(r) || r == ',' || r == '#' || r == '_'
	}), "-")
}

// Tag gives the page the tag for a category or a keyword.
func (d *Draft) Tag(words string) {
	tag := TagOf(d.Plain(words))
	if tag != "" && !slices.Contains(d.tags, tag) {
		d.tags = append(d.tags, tag)
	}
}

// Heading returns a token for a heading with this HTML.
func (d *Draft) Heading(level int, html, source string) string {
	return d.Block(fmt.Sprintf("<h%d>%s</h%[1]d>", level, d.WithinLine(html)), source)
}

// Cell is a cell of a table.
type Cell struct {
	HTML          string
	Style         string // CSS
	Header        bool
	Columns, Rows int // that it spans; 0 means 1
}

// Table returns the HTML of a table.
func Table(caption string, rows [][]*Cell) string {
	var b strings.Builder
	b.WriteString(caption + "<table>")
	for _, row := range rows {
		if len(row) == 0 {
			continue
		}
		b.WriteString("<tr>")
		for _, cell := range row {
			tag, attributes := "td", ""
			if cell.Header {
				tag = "th"
			}
			if cell.Columns > 1 {
				attributes += fmt.Sprintf(` colspan="%d"`, cell.Columns)
			}
			if cell.Rows > 1 {
				attributes += fmt.Sprintf(` rowspan="%d"`, cell.Rows)
			}
			if cell.Style != "" {
				attributes += ` style="` + cell.Style + `"`
			}
			fmt.Fprintf(&b, "<%s%s>%s</%s>", tag, attributes, cell.HTML, tag)
		}
		b.WriteString("</tr>")
	}
	return b.String() + "</table>"
}
