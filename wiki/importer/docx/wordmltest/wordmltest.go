// Package wordmltest makes Word documents for tests, from a short form of their XML. They have just the parts
// that pandoc needs.
package wordmltest

import (
	"archive/zip"
	"bytes"
	"io"
	"testing"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// Document has the content of the parts, in a short form of XML. Names without a prefix get that of Word, and
// "{words}" is a run.
type Document struct {
	Body, Styles, Numbering, Footnotes, Header string
}

const schemas = "http://schemas.openxmlformats.org/"

const namespaces = ` xmlns:w="` + schemas + `wordprocessingml/2006/main" xmlns:m="` + schemas + `officeDocument/2006/math"` +
	` xmlns:mc="` + schemas + `markup-compatibility/2006" xmlns:r="` + schemas + `officeDocument/2006/relationships"` +
	` xmlns:a="` + schemas + `drawingml/2006/main" xmlns:v="urn:schemas-microsoft-com:vml"`

var (
	run           = lazyregexp.New(`\{([^{}]*)\}`)
	bareTag       = lazyregexp.New(`<(/?)(\w+)([ />])`)
	bareAttribute = lazyregexp.New(` (\w+)="`)
)

func part(root, content string) string {
	content = run.ReplaceAllString(content, `<r><t xml:space="preserve">$1</t></r>`)
	content = bareTag.ReplaceAllString(content, "<${1}w:$2$3")
	content = bareAttribute.ReplaceAllString(content, ` w:$1="`)
	return "<w:" + root + namespaces + ">" + content + "</w:" + root + ">"
}

// Pack returns the file.
func (d Document) Pack(t testing.TB) []byte {
	t.Helper()
	parts := map[string]string{
		"[Content_Types].xml": `<Types xmlns="` + schemas + `package/2006/content-types"/>`,
		"_rels/.rels": `<Relationships xmlns="` + schemas + `package/2006/relationships"><Relationship Id="r" Type="` + schemas +
			`officeDocument/2006/relationships/officeDocument" Target="word/document.xml"/></Relationships>`,
		"word/document.xml":  part("document", "<body>"+d.Body+"</body>"),
		"word/styles.xml":    part("styles", d.Styles),
		"word/numbering.xml": part("numbering", d.Numbering),
		"word/footnotes.xml": part("footnotes", d.Footnotes),
	}
	if d.Header != "" {
		parts["word/header1.xml"] = part("hdr", d.Header)
	}
	var b bytes.Buffer
	archive := zip.NewWriter(&b)
	for name, content := range parts {
		w, err := archive.CreateHeader(&zip.FileHeader{Name: name})
		if err == nil {
			_, err = io.WriteString(w, content)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// Field returns a complex field. The state of a form and the value may be empty.
func Field(form, instruction, value string) string {
	if value != "" {
		value = `<r><fldChar fldCharType="separate"/></r>` + value
	}
	return `<r><fldChar fldCharType="begin"><ffData>` + form + `</ffData></fldChar></r><r><instrText>` + instruction + `</instrText></r>` +
		value + `<r><fldChar fldCharType="end"/></r>`
}

// Level returns the definition of a level of a list, with further properties.
func Level(depth, format, pattern, more string) string {
	return `<lvl ilvl="` + depth + `"><start val="1"/><numFmt val="` + format + `"/><lvlText val="` + pattern + `"/>` + more + `</lvl>`
}

// List returns the definition of a list.
func List(id, levels string) string {
	return `<abstractNum abstractNumId="` + id + `">` + levels + `</abstractNum><num numId="` + id + `"><abstractNumId val="` + id + `"/></num>`
}

// Item returns a paragraph of a list.
func Item(list, depth, content string) string {
	return `<p><pPr><numPr><ilvl val="` + depth + `"/><numId val="` + list + `"/></numPr></pPr>` + content + `</p>`
}
