package fromhtml

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"
)

// anchorReader finds out where the ids of a text lead. One that stands at a heading leads to that. Any other is a
// bookmark, which stays if the text itself or an author of Confluence has use for it.
type anchorReader struct {
	*Document
	linked   map[string]bool // ids
	headings map[string]int  // how often each has come, by its words in lower case
	pending  []string        // ids since the last words
}

// permalinks returns the addresses that a page offers to others, as Sphinx does for each function.
func permalinks(content *html.Node) (addresses []string) {
	for n := range content.Descendants() {
		if hasClass(n, "headerlink") {
			addresses = append(addresses, attribute(n, "href"))
		}
	}
	return addresses
}

func (d *Document) readAnchors(content *html.Node, permalinks []string) {
	r := anchorReader{Document: d, linked: map[string]bool{}, headings: map[string]int{}}
	for _, address := range slices.Concat(d.Links, permalinks) {
		r.linked[localID(address)] = true
	}
	r.read(content)
	r.addBookmarks()
}

func (r *anchorReader) read(n *html.Node) {
	r.pending = append(r.pending, idsOf(n)...)
	switch {
	case hasClass(n, "confluence-anchor-link"):
		r.linked[attribute(n, "id")] = true
	case level(n) > 0 && textOf(n) != "" && !isInCell(n):
		r.addHeading(n)
		return
	case n.Type == html.TextNode && strings.TrimSpace(n.Data) != "", n.DataAtom == atom.Img:
		r.addBookmarks()
	}
	for child := range n.ChildNodes() {
		r.read(child)
	}
}

func (r *anchorReader) addHeading(heading *html.Node) {
	for n := range heading.Descendants() {
		r.pending = append(r.pending, idsOf(n)...)
	}
	words := textOf(heading)
	earlier := r.headings[strings.ToLower(words)]
	r.headings[strings.ToLower(words)]++
	onServer := strings.Map(dashForSpace, strings.TrimSpace(rawText(heading))) // Confluence exports other ids than it links to
	if earlier > 0 {
		words = fmt.Sprintf("%s-%d", words, earlier)
		onServer = fmt.Sprintf("%s.%d", onServer, earlier)
	}
	for _, id := range r.pending {
		r.add(id, words)
	}
	r.addAlias(onServer, words)
	r.pending = nil
}

func (r *anchorReader) addBookmarks() {
	for _, id := range r.pending {
		if r.linked[id] {
			r.add(id, bookmarkOf(id))
		}
	}
	r.pending = nil
}

func (r *anchorReader) add(id, target string) {
	r.Anchors[id] = target
	if _, short, ofConfluence := strings.Cut(id, strings.ReplaceAll(r.Title, " ", "")+"-"); ofConfluence && r.Byline != "" {
		r.addAlias(short, target)
	}
}

func (r *anchorReader) addAlias(id, target string) {
	if r.Anchors[id] == "" && r.Byline != "" {
		r.Anchors[id] = target
	}
}

func dashForSpace(r rune) rune {
	if unicode.IsSpace(r) {
		return '-'
	}
	return r
}

func idsOf(n *html.Node) []string {
	ids := []string{attribute(n, "id")}
	if n.DataAtom == atom.A {
		ids = append(ids, attribute(n, "name"))
	}
	return slices.DeleteFunc(ids, func(id string) bool { return id == "" })
}

// localID returns the id of an address within its own page, or "".
func localID(address string) string {
	id, local := strings.CutPrefix(address, "#")
	if !local {
		return ""
	}
	if decoded, err := url.PathUnescape(id); err == nil {
		return decoded
	}
	return id
}

// bookmarkOf returns an id that pages allow, and that a link names in the same way.
func bookmarkOf(id string) string {
	return "at-" + strings.Join(strings.FieldsFunc(strings.ToLower(id), func(r rune) bool { return !isWord(r) }), "-")
}

// placeBookmarks writes each bookmark before the next words or picture.
func (d *Document) placeBookmarks() {
	var pending []string
	for _, n := range slices.Collect(d.content.Descendants()) {
		for _, id := range idsOf(n) {
			if d.Anchors[id] == bookmarkOf(id) {
				pending = append(pending, `<span id="`+bookmarkOf(id)+`"></span>`)
			}
		}
		if len(pending) == 0 || n.FirstChild != nil || isEmpty(n) || n.DataAtom == atom.Input { // a task begins with its box
			continue
		}
		for n.Parent != d.content && (!breaksLine(n.Parent) || isWithin(n, atom.Pre) || attribute(n.Parent, formulaKey) != "") {
			n = n.Parent
		}
		n.Parent.InsertBefore(verbatim(strings.Join(pending, ""), "x"), n)
		pending = nil
	}
	if len(pending) > 0 {
		d.content.AppendChild(element(atom.P, verbatim(strings.Join(pending, ""), "x")))
	}
}
