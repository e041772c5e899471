package fromhtml

import (
	"path"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// Ancestor is a page above another one in Confluence's page tree.
type Ancestor struct{ Title, Address string }

// lastDate matches the date that ends a byline, in the forms that are unambiguous.
var lastDate = lazyregexp.New(`(\w{3} \d{1,2}, \d{4}|\d{1,2}\.\d{1,2}\.\d{4}|\d{4}-\d\d-\d\d)$`)

// isConfluenceFolder reports whether n is the view of a folder of the page tree, which has a byline and no text.
func isConfluenceFolder(n *html.Node) bool {
	return attribute(n, "id") == "content" && hasClass(n, "view") && attribute(n.Parent, "id") == "main" &&
		attribute(firstElement(n.Parent), "id") == "main-header"
}

// joinContents moves the further parts of a page's text into the first.
func joinContents(first *html.Node) {
	for _, n := range slices.Collect(first.Parent.ChildNodes()) {
		if n != first && hasClass(n, "wiki-content") {
			n.Parent.RemoveChild(n)
			first.AppendChild(n)
		}
	}
}

// readMetadata reads the place and the authors of a Confluence page.
func (d *Document) readMetadata(root *html.Node) {
	if crumbs := find(root, func(n *html.Node) bool { return attribute(n, "id") == "breadcrumbs" }); crumbs != nil {
		for n := range crumbs.Descendants() {
			if n.DataAtom == atom.A {
				d.Ancestors = append(d.Ancestors, Ancestor{textOf(n), attribute(n, "href")})
			}
		}
		d.Ancestors = d.Ancestors[min(1, len(d.Ancestors)):] // the first is the space
	}
	byline := find(root, func(n *html.Node) bool { return hasClass(n, "page-metadata") })
	if byline == nil {
		return
	}
	d.Byline = textOf(byline)
	for _, layout := range []string{"Jan 2, 2006", "2.1.2006", time.DateOnly} {
		if day, err := time.Parse(layout, lastDate.FindString(d.Byline)); err == nil {
			d.Modified = day
		}
	}
	for n := range byline.Descendants() {
		if hasClass(n, "author") || hasClass(n, "editor") {
			d.Author = textOf(n)
		}
	}
}

// addComments moves the comments that lie beside the content of a page to its end.
func addComments(root, content *html.Node) {
	section := find(root, func(n *html.Node) bool { id := attribute(n, "id"); return id == "comments" || id == "comments-section" })
	if section != nil && level(section) > 0 {
		for section != nil && !hasClass(section, "pageSection") {
			section = section.Parent
		}
	}
	if section == nil || contains(content, section) || contains(section, content) {
		return
	}
	for _, n := range slices.Collect(section.ChildNodes()) {
		if n.DataAtom == atom.Table { // a row for each comment
			flatten(n)
		}
	}
	section.Parent.RemoveChild(section)
	content.AppendChild(section)
}

func contains(outer, n *html.Node) bool {
	return n == outer || slices.Contains(slices.Collect(n.Ancestors()), outer)
}

// linkAttachments makes the links of the attachments macro lead to the exported files, which a section lists.
// The macro itself links to the server.
func linkAttachments(content, section *html.Node) {
	exported := map[string]string{} // by the id of an attachment
	for n := range section.Descendants() {
		if address := attribute(n, "href"); address != "" {
			id, _, _ := strings.Cut(path.Base(address), ".")
			exported[id] = address
		}
	}
	for row := range content.Descendants() {
		address := exported[attribute(row, "data-attachment-id")]
		if address == "" || !hasClass(row, "attachment-row") {
			continue
		}
		if link := find(row, func(n *html.Node) bool { return hasClass(n, "filename") }); link != nil {
			link.Attr = []html.Attribute{{Key: "href", Val: address}}
		}
	}
}
