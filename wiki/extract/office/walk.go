package office

import (
	"archive/zip"
	"encoding/xml"
	"io"
	"strconv"

	"github.com/erwik/erwik/internal/lib/doctext"
	"github.com/erwik/erwik/internal/lib/textfile"
)

const (
	// maxToken bounds one tag or one piece of text, which the parser holds whole.
	maxToken = 8 << 20
	maxDepth = 1000
)

// visibility says where the text of an element goes. Children inherit it.
type visibility int

const (
	shown visibility = iota
	hidden
	ignored // it repeats other text, or is no text
)

// element is an XML element whose end has not been reached. Names have no
// namespace, since strict and transitional documents differ only in that.
type element struct {
	name       string
	attributes []xml.Attr
	visibility visibility
	parent     *element // above the root is a nameless element, its own parent
}

// attr returns the value of the attribute name, or "".
func (e *element) attr(name string) string {
	for _, a := range e.attributes {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// number returns the attribute name, or otherwise if it is no natural number.
func (e *element) number(name string, otherwise int) int {
	value := e.attr(name)
	if value == "" {
		return otherwise
	}
	n, err := strconv.ParseUint(value, 10, 30)
	if err != nil {
		return otherwise
	}
	return int(n)
}

// hideIf hides the rest of the element if condition holds.
func (e *element) hideIf(condition bool) {
	if condition {
		e.visibility = max(e.visibility, hidden)
	}
}

func isTrue(value string) bool  { return value == "1" || value == "true" || value == "on" }
func isFalse(value string) bool { return value == "0" || value == "false" || value == "off" }

// visitor is told of the elements of a part, and of the text directly in each.
// Only start is required.
type visitor struct {
	start, end func(e *element)
	text       func(e *element, text string)
}

// write adds text to the result, as the visibility of e demands.
func (d *document) write(e *element, text string) {
	switch e.visibility {
	case shown:
		d.out.Show(text)
	case hidden:
		d.out.Hide(text)
	}
}

// walk shows v the part name, whose root gets the visibility within. If the part
// is missing, damaged or too long, that is recorded, and what came before is kept.
func (d *document) walk(name string, within visibility, v visitor) {
	file := d.byName[keyOf(name)]
	if file == nil {
		d.out.Lose(doctext.Damaged)
		return
	}
	d.seen[file] = true
	if err := d.parse(file, within, v); err != nil {
		d.out.Lose(failureOf(err))
	}
}

func (d *document) parse(file *zip.File, within visibility, v visitor) error {
	// Package zip fails when a part yields more than it declares.
	size := file.UncompressedSize64
	if size > smallPart && size/maxRatio > file.CompressedSize64 {
		return doctext.TooLong
	}
	content, err := file.Open()
	if err != nil {
		return err
	}
	defer content.Close()
	source := &meteredPart{content: content, unpacked: &d.unpacked, limit: maxUnpacked}
	if size > maxUnpacked {
		source.limit = min(d.unpacked+maxBeginning, maxUnpacked)
	}
	decoder := textfile.NewXMLDecoder(source)
	current := &element{visibility: within}
	current.parent = current
	for depth := 0; depth <= maxDepth && !d.out.Full(); {
		source.ofToken = 0
		token, err := decoder.RawToken()
		if err == io.EOF && depth == 0 {
			return nil
		}
		if err != nil {
			return err
		}
		switch token := token.(type) {
		case xml.StartElement:
			depth++
			current = &element{token.Name.Local, token.Attr, current.visibility, current}
			v.start(current)
		case xml.CharData:
			if v.text != nil {
				v.text(current, string(token))
			}
		case xml.EndElement:
			if token.Name.Local != current.name {
				return doctext.Damaged
			}
			if v.end != nil {
				v.end(current)
			}
			depth--
			current = current.parent
		}
	}
	return doctext.TooLong
}

// meteredPart fails when the document or the current token is too long.
type meteredPart struct {
	content  io.Reader
	unpacked *int64 // of the whole document
	limit    int64  // of unpacked
	ofToken  int
}

func (m *meteredPart) Read(p []byte) (int, error) {
	if *m.unpacked > m.limit || m.ofToken > maxToken {
		return 0, doctext.TooLong
	}
	n, err := m.content.Read(p)
	*m.unpacked += int64(n)
	m.ofToken += n
	return n, err
}
