// Package docx converts a Word document to Markdown, with pandoc.
//
// Pictures, tables, footnotes and formulas are kept. Comments become footnotes, and tracked deletions are struck out.
package docx

import (
	"archive/zip"
	"context"
	_ "embed"
	"fmt"
	"io"
	"net/url"
	"path"
	"regexp"
	"strings"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/draft"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/pandoc"
	"github.com/erwik/erwik/wiki/fromhtml"
	"github.com/erwik/erwik/wiki/page"
)

// maxUnpacked bounds the parts of a document together, in bytes.
const maxUnpacked = 256 << 20

//go:embed word.lua
var filter string

// Document is a converted one.
type Document struct {
	Markdown string
	Dropped  map[string]int // by description
}

// Store makes an attachment of a picture, and returns its name, or "". The ending has a dot.
type Store func(content []byte, ending string) (name string)

// Convert converts a document. The error is a [*pandoc.Refusal] if the document is at fault.
func Convert(ctx context.Context, program *pandoc.Program, file io.ReaderAt, size int64, store Store) (Document, error) {
	archive, err := open(file, size)
	if err != nil {
		return Document{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, pandoc.Timeout)
	defer cancel()
	source, err := program.Convert(ctx, io.NewSectionReader(file, 0, size), filter, "--from=docx", "--track-changes=all")
	if err != nil {
		return Document{}, err
	}
	missed := findOverlooked(archive)
	source += missed.quotation(source)
	html, err := fromhtml.Paste([]byte(source))
	if err != nil {
		return Document{}, &pandoc.Refusal{Why: err.Error()}
	}
	html.Anchors = anchors([]byte(source))
	text, err := html.Markdown(func(address string) (string, bool) {
		name := ""
		if content := picture(archive, address); content != nil {
			name = store(content, strings.ToLower(path.Ext(address)))
		}
		return page.FilesFolder + name, name != ""
	})
	text = draft.Restore(text)
	if err != nil || len(text) > page.MaxText {
		return Document{}, &pandoc.Refusal{Why: fromhtml.ErrTooLarge.Error()}
	}
	if missed.linked > 0 {
		html.Dropped["pictures that a document only links to"] = missed.linked
	}
	for _, part := range archive.File {
		if unread.MatchString(part.Name) {
			html.Dropped["headers, footers, charts, diagrams and embedded objects"]++
		}
	}
	return Document{Markdown: text, Dropped: html.Dropped}, nil
}

// unread matches the parts of a document that pandoc does not convert.
var unread = regexp.MustCompile(`^word/(header\d*\.xml|footer\d*\.xml|charts/chart\d*\.xml|diagrams/data\d*\.xml|embeddings/[^/]+)$`)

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
	name, err := url.PathUnescape(address)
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
