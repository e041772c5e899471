package search

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/blevesearch/bleve/v2"
	"github.com/blevesearch/bleve/v2/analysis/analyzer/custom"
	"github.com/blevesearch/bleve/v2/analysis/analyzer/keyword"
	"github.com/blevesearch/bleve/v2/analysis/tokenizer/whitespace"
	"github.com/blevesearch/bleve/v2/mapping"

	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// document is a page in the index. Its texts are folded words.
type document struct {
	Name, Title, Headings, Text string
	Author                      string
	Parts                       string // of longer words, see partsOf
	Tags, Folders               []string
	Shown                       string // the title, a line end and the plain text; only stored, for snippets
}

// The fields of a document.
const (
	fieldName     = "Name"
	fieldTitle    = "Title"
	fieldHeadings = "Headings"
	fieldText     = "Text"
	fieldAuthor   = "Author"
	fieldParts    = "Parts"
	fieldTags     = "Tags"
	fieldFolders  = "Folders"
	fieldShown    = "Shown"
)

const (
	// everyPage is a term that each Text has, and no query.
	everyPage = "*"
	// maxText is how much of a page is indexed, in bytes. Addresses can make it longer than its source.
	maxText  = 2 << 20
	maxTitle = 200 // bytes
)

func newMapping() mapping.IndexMapping {
	m := bleve.NewIndexMapping()
	// The texts are words with spaces between them already. The names are right, so there is no error.
	_ = m.AddCustomAnalyzer("words", map[string]any{"type": custom.Name, "tokenizer": whitespace.Name})
	page := bleve.NewDocumentStaticMapping()
	add := func(field mapping.FieldMapping, names ...string) {
		field.Type = "text"
		for _, name := range names {
			page.AddFieldMappingsAt(name, new(field))
		}
	}
	add(mapping.FieldMapping{Analyzer: "words", Index: true, IncludeTermVectors: true}, fieldName, fieldTitle, fieldHeadings, fieldText, fieldAuthor)
	add(mapping.FieldMapping{Analyzer: "words", Index: true}, fieldParts)
	add(mapping.FieldMapping{Analyzer: keyword.Name, Index: true}, fieldTags, fieldFolders)
	add(mapping.FieldMapping{Analyzer: keyword.Name, Store: true}, fieldShown)
	m.DefaultMapping = page
	m.StoreDynamic, m.IndexDynamic, m.DocValuesDynamic = false, false, false
	return m
}

func newDocument(p *page.Page, outline *markdown.Outline) document {
	name, text := p.Name.Title(), plainText(outline)
	titles := strings.Join(outline.Properties.Aliases, "\n")
	if !strings.EqualFold(outline.Title, name) { // it would count twice
		titles += "\n" + outline.Title
	}
	var headings strings.Builder
	for _, h := range outline.Headings {
		if h.Text != outline.Title {
			headings.WriteString(h.Text + "\n")
		}
	}
	title := cmp.Or(strings.ToValidUTF8(outline.Title[:min(len(outline.Title), maxTitle)], ""), name)
	d := document{
		Name: folded(name), Title: folded(titles), Headings: folded(headings.String()), Text: everyPage + " " + folded(text),
		Parts: partsOf(name, titles, text), Shown: title + "\n" + text,
	}
	if p.Latest != nil {
		d.Author = folded(p.Latest.Author.Name)
	}
	for _, tag := range outline.Tags() {
		for tag != "" { // a page with #team/alpha has #team, too
			d.Tags = append(d.Tags, fold(tag))
			tag = tag[:max(0, strings.LastIndexByte(tag, '/'))]
		}
	}
	for folder := p.Name.Folder(); folder != ""; folder = page.Name(folder).Folder() {
		d.Folders = append(d.Folders, strings.ToLower(folder))
	}
	return d
}

// plainText returns the words of a page, then its properties, then the addresses behind its links.
func plainText(outline *markdown.Outline) string {
	lines := []string{outline.Text()}
	for _, p := range outline.Properties.All {
		lines = append(lines, strings.Join(p.Values, ", "))
	}
	addresses := slices.Clone(outline.Addresses)
	for _, l := range outline.Links {
		if !l.Wiki || l.Label != "" { // other wikilinks show their target
			addresses = append(addresses, l.Target)
		}
	}
	slices.Sort(addresses)
	for _, address := range slices.Compact(addresses) {
		if lines = append(lines, address); strings.Contains(address, "%") {
			decoded, _ := url.PathUnescape(address) // "" if it is malformed
			lines = append(lines, decoded)
		}
	}
	text := strings.Join(lines, "\n")
	return strings.ToValidUTF8(text[:min(len(text), maxText)], "")
}
