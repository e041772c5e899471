// Package docx converts a Word document to Markdown, with pandoc.
//
// Pictures, tables, footnotes and formulas are kept. Comments become footnotes, and tracked deletions are struck out.
// The document is reduced to plain elements before pandoc reads it.
package docx

import (
	"archive/zip"
	"bytes"
	"context"
	_ "embed"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"path"
	"strings"

	"github.com/erwik/erwik/wiki/fromhtml"
	"github.com/erwik/erwik/wiki/importer/draft"
	"github.com/erwik/erwik/wiki/importer/pandoc"
	"github.com/erwik/erwik/wiki/page"
)

// maxUnpacked bounds the parts of a document together, in bytes.
const maxUnpacked = 256 << 20

//go:embed word.lua
var filter string

// Document is a converted one.
type Document struct {
	Markdown string
	Visible  string         // the text that Word shows
	Dropped  map[string]int // by description
}

// Source is where a document lies.
type Source struct {
	// Store makes an attachment of a picture, and returns its name, or "". The ending has a dot.
	Store func(content []byte, ending string) (name string)
	// Find finds the file to which a link leads.
	Find fromhtml.Names
}

// Convert converts a document. The error is a [*pandoc.Refusal] if the document is at fault.
func Convert(ctx context.Context, program *pandoc.Program, file io.ReaderAt, size int64, source Source) (Document, error) {
	archive, err := open(file, size)
	if err != nil {
		return Document{}, err
	}
	reduced, err := Reduce(archive)
	if err != nil {
		return Document{}, &pandoc.Refusal{Why: err.Error()}
	}
	html, err := program.Convert(ctx, bytes.NewReader(reduced.Archive), filter, "--from=docx", "--track-changes=all", "--wrap=none")
	if err != nil {
		return Document{}, err
	}
	html = marks.Replace(html)
	d, err := toMarkdown([]byte(html), func(address string) (string, bool) {
		content := picture(archive, address)
		if content == nil {
			return source.Find(address)
		}
		name := source.Store(content, endingOf(address, content))
		return page.FilesFolder + name, name != ""
	})
	if err != nil {
		return Document{}, &pandoc.Refusal{Why: err.Error()}
	}
	d.Visible = reduced.Visible
	maps.Copy(d.Dropped, reduced.Dropped)
	if lost := reduced.Pictures - strings.Count(html, "<img "); lost > 0 {
		d.Dropped["pictures that pandoc cannot read"] = lost
	}
	if lost := reduced.Formulas - strings.Count(html, ` data-tex="`); lost > 0 {
		d.Dropped["formulas that pandoc cannot read"] = lost
	}
	return d, nil
}

// marks turns those of a reduced document into HTML.
var marks = strings.NewReplacer(
	LabelStart, `<span class="list-label">`,
	LabelEnd, "</span>",
	`<a href="#`+AddressMark, `<a href="`,
	"<embed ", "<img ", // pandoc goes by the ending
)

func toMarkdown(html []byte, names fromhtml.Names) (Document, error) {
	d, err := fromhtml.Paste(html)
	if err != nil {
		return Document{}, err
	}
	d.Anchors = anchors(html)
	text, err := d.Markdown(names)
	text = draft.Restore(text)
	if err == nil && len(text) > page.MaxText {
		err = fromhtml.ErrTooLarge
	}
	return Document{Markdown: text, Dropped: d.Dropped}, err
}

func open(file io.ReaderAt, size int64) (*zip.Reader, error) {
	archive, err := zip.NewReader(file, size)
	if err != nil {
		return nil, &pandoc.Refusal{Why: "it is no Word document, or has a password"}
	}
	var unpacked uint64
	for _, part := range archive.File {
		unpacked += min(part.UncompressedSize64, maxUnpacked+1)
	}
	if unpacked > maxUnpacked || size > maxUnpacked {
		return nil, &pandoc.Refusal{Why: fmt.Sprintf("it has more than %d bytes when unpacked", maxUnpacked)}
	}
	return archive, nil
}

// anchors returns the headings by their ids, to which a table of contents links.
func anchors(source []byte) map[string]string {
	document, err := fromhtml.Read(source)
	if err != nil {
		return nil
	}
	return document.Anchors
}

// picture returns the part of a document at an address, or nil.
func picture(archive *zip.Reader, address string) []byte {
	name, err := url.PathUnescape(strings.TrimPrefix(address, "/"))
	if err != nil || !strings.HasPrefix(name, "media/") {
		return nil
	}
	for _, folder := range []string{"word", "."} {
		part, err := archive.Open(path.Join(folder, name))
		if err != nil {
			continue
		}
		content, err := io.ReadAll(part) // it is no longer than open has checked
		part.Close()
		if err == nil {
			return content
		}
	}
	return nil
}

// endingOf returns the ending for a picture. Word calls a screenshot .tmp.
func endingOf(address string, content []byte) string {
	kind, isImage := strings.CutPrefix(http.DetectContentType(content), "image/")
	if isImage && !page.FileName(address).IsImage() {
		return "." + kind
	}
	return strings.ToLower(path.Ext(address))
}
