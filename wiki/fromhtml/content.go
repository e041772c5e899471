package fromhtml

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// Document is HTML that was read.
type Document struct {
	// Title is the title of the page, without the name of its Confluence space. It may be
	// empty.
	Title string
	// Links are the addresses of links and pictures in the text. Layout are those of styles,
	// scripts and pictures around it.
	Links, Layout []string
	// Ancestors are the pages above a Confluence page, the topmost first.
	Ancestors []Ancestor
	// Byline says who created and last changed a Confluence page. Author and Modified describe the
	// last change, as far as the byline could be read.
	Byline, Author string
	Modified       time.Time
	// Anchors has what a link names behind "#", by the ids of the HTML: mostly the words of a heading.
	Anchors map[string]string
	// HeadingAt may be set to find the heading of another page at which an address points.
	HeadingAt func(address string) string
	// ForEditor may be set to get the editor's own spelling, with empty rows and the widths of pictures. Imports leave
	// it unset, because another spelling would change every page that is imported again.
	ForEditor bool
	// Visible is the text that a browser shows of a file, without menus and formulas.
	Visible string
	// Around are the texts that were taken for menus, headers and footers, without links, title and byline.
	Around []string
	// Dropped counts what the Markdown lacks, by description. [Document.Markdown] completes it.
	Dropped map[string]int

	content *html.Node
	classes map[string]classStyle
}

// Paste reads HTML from the clipboard.
func Paste(source []byte) (*Document, error) {
	root, err := parse(source)
	if err != nil {
		return nil, err
	}
	d := &Document{content: root, Dropped: map[string]int{}, classes: classStyles(root)}
	d.keepSources(root)
	gatherWordLists(root)
	nestDocsLists(root)
	d.simplifyMacros(root)
	markBoxes(root, 0)
	removePageControls(root)
	restoreMentions(root)
	restoreFiles(root)
	d.remove(root, false)
	return d, nil
}

// Read reads a file, and finds its title and its text.
func Read(source []byte) (*Document, error) {
	source, err := Decode(source)
	if err != nil {
		return nil, err
	}
	root, err := parse(source)
	if err != nil {
		return nil, err
	}
	d := &Document{Title: title(root), Anchors: map[string]string{}, Dropped: map[string]int{}, classes: classStyles(root)}
	d.keepSources(root)
	gatherWordLists(root)
	nestDocsLists(root)
	d.simplifyMacros(root)
	if isNotion(root) {
		d.readNotion(root)
	}
	main := mainPart(root)
	if hasClass(main, "wiki-content") || isConfluenceFolder(main) {
		d.readMetadata(root)
	}
	addComments(root, main)
	d.drop(layoutWords, visibleWords(root, main))
	attached := attachments(root)
	if attached != nil {
		linkAttachments(main, attached)
	}
	d.addresses(root, &d.Layout, main)
	var visible strings.Builder
	writeVisible(&visible, main)
	d.Visible = visible.String()
	d.readAround(root, main, attached, false)
	offered := permalinks(main)
	markBoxes(main, 0)
	d.remove(main, true)
	if attached != nil {
		d.addAttachments(main, attached)
	}
	d.addresses(main, &d.Links, nil)
	d.readAnchors(main, offered)
	d.content = main
	return d, nil
}

// mainPart returns the element that has the text of a page, or all of it.
func mainPart(root *html.Node) *html.Node {
	if wiki := find(root, func(n *html.Node) bool { return hasClass(n, "wiki-content") }); wiki != nil {
		joinContents(wiki)
		return wiki
	}
	if index := find(root, func(n *html.Node) bool { return attribute(n, "id") == "main-content" }); index != nil {
		if hasClass(index, "pageSection") { // the start of an export, which has the list of pages beside this element
			return index.Parent
		}
		return index
	}
	if folder := find(root, isConfluenceFolder); folder != nil {
		return folder
	}
	for _, tag := range []atom.Atom{atom.Main, atom.Article} {
		var found []*html.Node
		for n := range root.Descendants() {
			if n.DataAtom == tag || tag == atom.Main && attribute(n, "role") == "main" {
				found = append(found, n)
			}
		}
		if len(found) == 1 { // several articles are a list, of which none may be lost
			return found[0]
		}
	}
	if body := find(root, func(n *html.Node) bool { return n.DataAtom == atom.Body }); body != nil {
		return body
	}
	return root
}

// siteName matches the name of a site behind the title of a page.
var siteName = lazyregexp.New(`^ ?[|:·•–—-] `)

// title returns the words of <title>, or of the first heading.
func title(root *html.Node) string {
	first := func(tags ...atom.Atom) string {
		if n := find(root, func(n *html.Node) bool { return slices.Contains(tags, n.DataAtom) && !isWithin(n, atom.Svg) }); n != nil {
			return textOf(n)
		}
		return ""
	}
	heading := first(atom.H1)
	words := cmp.Or(first(atom.Title), heading, first(atom.H2, atom.H3))
	if site, ok := strings.CutPrefix(words, heading); ok && heading != "" && siteName.MatchString(site) {
		return heading
	}
	// Confluence writes "Space : Title". The first of the breadcrumbs names the space.
	if crumbs := find(root, func(n *html.Node) bool { return attribute(n, "id") == "breadcrumbs" }); crumbs != nil {
		if first := find(crumbs, func(n *html.Node) bool { return n.DataAtom == atom.A }); first != nil {
			if page, ok := strings.CutPrefix(words, textOf(first)+" : "); ok {
				return page
			}
		}
	}
	if find(root, func(n *html.Node) bool { return attribute(n, "id") == "title-text" || hasClass(n, "wiki-content") }) != nil {
		if _, page, ok := strings.Cut(words, " : "); ok {
			return page
		}
	}
	return words
}

// leftOut are the elements that are no text. In a file, furniture is left out, too.
var (
	leftOut = []atom.Atom{
		atom.Svg, atom.Math, atom.Iframe, atom.Object, atom.Embed, atom.Canvas, atom.Audio, atom.Video,
		atom.Button, atom.Select, atom.Textarea, atom.Map, atom.Dialog,
	}
	furniture = []atom.Atom{atom.Nav, atom.Footer}
)

// decoration matches the classes and ids of what programs write around a text.
var decoration = lazyregexp.New(`^(breadcrumbs?|breadcrumb-section|page-metadata|toc-macro|footer|navigation|navbar|sidebar|headerlink|(mw-)?editsection|sr-only|visually-hidden|hidden-content)$`)

// remove drops the elements that are no text. whole means that n is of a whole page.
func (d *Document) remove(n *html.Node, whole bool) {
	for child := n.FirstChild; child != nil; {
		next := child.NextSibling
		switch {
		case child.Type != html.ElementNode:
		case slices.Contains(leftOut, child.DataAtom):
			d.replaceObject(child)
		case slices.Contains(invisible, child.DataAtom), whole && isFurniture(child):
			d.drop(layoutWords, visibleWords(child, nil))
			n.RemoveChild(child)
		default:
			d.remove(child, whole)
		}
		child = next
	}
}

func isFurniture(n *html.Node) bool {
	role := attribute(n, "role")
	return slices.Contains(furniture, n.DataAtom) || role == "navigation" || role == "contentinfo" || isDecoration(n)
}

func isDecoration(n *html.Node) bool {
	namedByWords := level(n) > 0 || n.DataAtom == atom.Section // as a chapter "Navigation" is
	return !namedByWords && decoration.MatchString(attribute(n, "id")) || slices.ContainsFunc(strings.Fields(attribute(n, "class")), decoration.MatchString)
}

// addresses collects the addresses of files below n, without those below except.
func (d *Document) addresses(n *html.Node, list *[]string, except *html.Node) {
	for child := range n.ChildNodes() {
		if child == except {
			continue
		}
		keys := []string{"src", "data-src", fullPicture}
		if child.DataAtom == atom.Link || child.DataAtom == atom.A && except == nil {
			keys = []string{"href"}
		}
		for _, key := range keys {
			if address := attribute(child, key); address != "" {
				*list = append(*list, address)
			}
		}
		d.addresses(child, list, except)
	}
}

// attachments returns the list of attachments that Confluence writes below a page.
func attachments(root *html.Node) *html.Node {
	heading := find(root, func(n *html.Node) bool { return attribute(n, "id") == "attachments" && level(n) > 0 })
	for ; heading != nil; heading = heading.Parent {
		if hasClass(heading, "pageSection") {
			return heading
		}
	}
	return nil
}

// addAttachments adds a list of the attachments to which the text does not lead.
func (d *Document) addAttachments(content, section *html.Node) {
	var used []string
	d.addresses(content, &used, nil)
	shown := make(map[string]bool)
	for _, address := range used {
		shown[withoutQuery(address)] = true
	}
	list := element(atom.Ul)
	for n := range section.Descendants() {
		address := attribute(n, "href")
		if n.DataAtom != atom.A || address == "" || shown[withoutQuery(address)] {
			continue
		}
		link := element(atom.A, text(textOf(n)))
		link.Attr = []html.Attribute{{Key: "href", Val: address}}
		list.AppendChild(element(atom.Li, link))
	}
	if list.FirstChild != nil {
		content.AppendChild(element(atom.H2, text("Attachments")))
		content.AppendChild(list)
	}
}

func withoutQuery(address string) string {
	address, _, _ = strings.Cut(address, "?")
	return address
}
