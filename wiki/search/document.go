package search

import (
	"net/url"
	"slices"
	"strings"

	"github.com/blevesearch/bleve/v2/document"
	index "github.com/blevesearch/bleve_index_api"

	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// The fields of a document.
const (
	fieldName      = "Name"
	fieldTitle     = "Title"
	fieldHeadings  = "Headings"
	fieldText      = "Text"
	fieldAuthor    = "Author"
	fieldParts     = "Parts"
	fieldTags      = "Tags"
	fieldFolders   = "Folders"
	fieldID        = "_id" // bleve's own, with the exact name of a page
	fieldLanguages = "Languages"
	fieldShown     = "Shown" // only stored: see packShown
)

const (
	// everyPage is a term that each Text has, and no query.
	everyPage = "*"
	// maxText is how much of a page is indexed, in bytes. Addresses can make it longer than its source.
	maxText  = 2 << 20
	maxTitle = 200 // bytes
)

// newDocument returns a page as the index has it.
func newDocument(p *page.Page, g gist, text string) *document.Document {
	name, titles := p.Name.Title(), g.titles
	d := document.NewDocument(string(p.Name))
	d.AddField(textField(fieldName, folded(name)))
	d.AddField(textField(fieldTitle, folded(titles)))
	d.AddField(textField(fieldHeadings, folded(g.headings)))
	foldedText := folded(text)
	d.AddField(textField(fieldText, everyPage+" "+foldedText))
	writtenIn := languagesOf(name+titles+text, folded(name+" "+titles)+" "+foldedText)
	d.AddField(setField(fieldLanguages, slices.Values([]string{writtenIn.term()})))
	author := ""
	if p.Latest != nil {
		author = folded(p.Latest.Author.Name)
	}
	d.AddField(textField(fieldAuthor, author))
	written, _, _ := strings.Cut(text, beforeAddresses)
	parts := slices.AppendSeq(joinedTermsOf(name, titles, written), strings.FieldsSeq(partsOf(name, titles, text)))
	d.AddField(setField(fieldParts, slices.Values(parts)))
	d.AddField(setField(fieldTags, slices.Values(g.tags)))
	d.AddField(setField(fieldFolders, slices.Values(foldersOf(p.Name))))
	d.AddField(document.NewTextFieldWithIndexingOptions(fieldShown, nil, g.packed, index.StoreField))
	return d
}

func titleOf(name page.Name, outline *markdown.Outline) string {
	title := clip.To(outline.Title, maxTitle)
	if title == "" {
		return name.Title()
	}
	return title
}

// tagsOf returns the folded tags of a page. A page with #team/alpha has #team, too.
func tagsOf(outline *markdown.Outline) (tags []string) {
	for _, tag := range outline.Tags() {
		for tag != "" {
			tags = append(tags, fold(tag))
			tag = tag[:max(0, strings.LastIndexByte(tag, '/'))]
		}
	}
	return tags
}

// foldersOf returns the folders above a page, in lower case.
func foldersOf(name page.Name) (folders []string) {
	for folder := name.Folder(); folder != ""; folder = page.Name(folder).Folder() {
		folders = append(folders, strings.ToLower(folder))
	}
	return folders
}

// These control characters stand between the sections of a plain text.
const (
	endOfWords      = "\x1e"
	beforeAddresses = "\x1f"
)

// plainText returns the words of a page, then the source of its figures, its properties, and the addresses behind its links.
func plainText(outline *markdown.Outline) string {
	words, figures := outline.TextAndFigures()
	lines := []string{words + endOfWords, figures}
	for _, p := range outline.Properties.All {
		lines = append(lines, strings.Join(p.Values, ", "))
	}
	lines = append(lines, beforeAddresses)
	addresses := slices.Clone(outline.Addresses)
	for _, l := range outline.Links {
		if !l.Wiki || l.Embed || l.Label != "" { // other wikilinks show their target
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
	return clip.To(text, maxText)
}
