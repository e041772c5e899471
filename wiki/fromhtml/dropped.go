package fromhtml

import (
	"cmp"
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// The keys of [Document.Dropped].
const (
	layoutWords  = "words of menus, headers and footers"
	objectWords  = "words in controls, drawings and formulas"
	lostObjects  = "controls, drawings, formulas and players"
	lostForms    = "forms of parts of formulas"
	lostBreaks   = "line breaks of diagrams"
	lostImages   = "images that were not found"
	lostIcons    = "icons of pages"
	lostIssues   = "summaries and states of Jira's issues, which the export lacks"
	lostLinks    = "targets of links"
	lostAnchors  = "anchors of links"
	lostGeometry = "table layouts"
	lostColors   = "colors of cells"
	lostHiding   = "the hiding of words, so that pages show them"
)

// invisible are the elements whose text a browser does not show.
var invisible = []atom.Atom{atom.Title, atom.Script, atom.Style, atom.Link, atom.Meta, atom.Template, atom.Noscript, atom.Noembed, atom.Noframes}

func (d *Document) drop(what string, n int) {
	if n > 0 {
		d.Dropped[what] += n
	}
}

// visibleWords counts the words that a browser shows of n, without those in except.
func visibleWords(n, except *html.Node) (words int) {
	if n == except || slices.Contains(invisible, n.DataAtom) {
		return 0
	}
	if n.Type == html.TextNode {
		return len(strings.Fields(n.Data))
	}
	for child := range n.ChildNodes() {
		words += visibleWords(child, except)
	}
	return words
}

var hidingStyle = lazyregexp.New(`(?i)\b(display\s*:\s*none|visibility\s*:\s*hidden)`)

// countHidden counts the hidden words below n. They stay, because a script may show them, as it does with tabs.
func (d *Document) countHidden(n *html.Node) {
	for child := range n.ChildNodes() {
		marked := slices.ContainsFunc(child.Attr, func(a html.Attribute) bool { return a.Key == "hidden" })
		if marked || hidingStyle.MatchString(attribute(child, "style")) {
			d.drop(lostHiding, visibleWords(child, nil))
		} else {
			d.countHidden(child)
		}
	}
}

// replaceObject replaces an element that pages cannot hold by a link to its content or by its
// formula, or counts it.
func (d *Document) replaceObject(n *html.Node) {
	address, tex := cmp.Or(attribute(n, "src"), attribute(n, "data")), attribute(n, readTeX)
	for child := range n.Descendants() {
		if child.DataAtom == atom.Source {
			address = cmp.Or(address, attribute(child, "src"))
		}
	}
	switch {
	case tex != "":
		n.Parent.InsertBefore(element(atom.Code, text(strings.Map(plainCharacter, tex))), n)
	case n.DataAtom == atom.Math:
		d.leaveOut(n)
		return
	case address != "" && !strings.HasPrefix(address, "data:"):
		link := element(atom.A, text(strings.Map(plainCharacter, cmp.Or(attribute(n, "title"), address))))
		link.Attr = []html.Attribute{{Key: "href", Val: address}}
		n.Parent.InsertBefore(element(atom.P, link), n)
	default:
		d.drop(lostObjects, 1)
		d.drop(objectWords, visibleWords(n, nil))
	}
	n.Parent.RemoveChild(n)
}
