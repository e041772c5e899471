package docx

import (
	"archive/zip"
	"encoding/xml"
	"html"
	"io"
	"regexp"
	"slices"
	"strings"
)

// maxBoxes bounds the paragraphs of text boxes that are compared with pandoc's result.
const maxBoxes = 1000

// overlooked is what some versions of pandoc leave out without a word.
type overlooked struct {
	boxes  []string // the paragraphs of text boxes, each once
	linked int      // pictures that are not within the document
}

// findOverlooked reads the main part of a document, as far as it is valid.
func findOverlooked(archive *zip.Reader) (o overlooked) {
	part, err := archive.Open("word/document.xml")
	if err != nil {
		return o
	}
	defer part.Close()
	o.read(part)
	return o
}

func (o *overlooked) read(part io.Reader) {
	var paragraph strings.Builder
	boxes, inText := 0, false
	for decoder := xml.NewDecoder(part); ; {
		token, err := decoder.RawToken()
		if err != nil {
			return
		}
		switch t := token.(type) {
		case xml.StartElement:
			inText = t.Name.Local == "t"
			switch t.Name.Local {
			case "txbxContent":
				boxes++
			case "br", "tab":
				paragraph.WriteByte(' ')
			case "blip":
				if !slices.ContainsFunc(t.Attr, func(a xml.Attr) bool { return a.Name.Local == "embed" }) {
					o.linked++
				}
			}
		case xml.CharData:
			if boxes > 0 && inText {
				paragraph.Write(t)
			}
		case xml.EndElement:
			inText = false
			switch t.Name.Local {
			case "txbxContent":
				boxes--
			case "p":
				o.addBox(paragraph.String())
				paragraph.Reset()
			}
		}
	}
}

func (o *overlooked) addBox(paragraph string) {
	paragraph = strings.Join(strings.Fields(paragraph), " ")
	if paragraph != "" && len(o.boxes) < maxBoxes && !slices.Contains(o.boxes, paragraph) {
		o.boxes = append(o.boxes, paragraph)
	}
}

// quotation returns the HTML for the text boxes that the converted HTML lacks.
func (o *overlooked) quotation(converted string) string {
	shown := withoutSpace(html.UnescapeString(tag.ReplaceAllString(converted, "")))
	var b strings.Builder
	for _, paragraph := range o.boxes {
		if !strings.Contains(shown, withoutSpace(paragraph)) {
			b.WriteString("<p>" + html.EscapeString(paragraph) + "</p>")
		}
	}
	return "<blockquote>" + b.String() + "</blockquote>"
}

var tag = regexp.MustCompile(`<[^>]*>`)

func withoutSpace(s string) string { return strings.Join(strings.Fields(s), "") }
