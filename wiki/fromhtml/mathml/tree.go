package mathml

import (
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// node is an element, or a text if it has no name.
type node struct {
	name       string
	text       string
	attributes []html.Attribute
	children   []*node
}

// voids are the elements that need no end tag.
var voids = []string{"br", "img", "wbr", "mglyph", "mspace", "none", "mprescripts", "malignmark", "maligngroup"}

// parse returns a node around the elements of source, and the number of their words. whole is false if a limit has
// cut the tree short.
func parse(source string) (root *node, words int, whole bool) {
	root = &node{}
	open, nodes := []*node{root}, 0
	whole = true
	z := html.NewTokenizer(strings.NewReader(source))
	for z.Next() != html.ErrorToken {
		token := z.Token()
		if token.Type == html.TextToken {
			words += len(strings.Fields(token.Data))
		}
		whole = whole && nodes <= maxNodes && len(open) <= maxDepth
		if !whole {
			continue
		}
		top := open[len(open)-1]
		switch token.Type {
		case html.TextToken:
			if strings.Trim(token.Data, blanks) != "" || top.isToken() {
				top.children = append(top.children, &node{text: token.Data})
				nodes++
			}
		case html.StartTagToken, html.SelfClosingTagToken:
			n := &node{name: localName(token.Data), attributes: token.Attr}
			top.children = append(top.children, n)
			nodes++
			if token.Type == html.StartTagToken && !slices.Contains(voids, n.name) {
				open = append(open, n)
			}
		case html.EndTagToken:
			open = closed(open, localName(token.Data))
		}
	}
	return root, words, whole
}

// closed returns the elements that are open after an end tag.
func closed(open []*node, name string) []*node {
	for i := len(open) - 1; i > 0; i-- {
		if open[i].name == name {
			return open[:i]
		}
	}
	return open
}

// localName removes the prefix from a name such as mml:math.
func localName(tag string) string { return tag[strings.IndexByte(tag, ':')+1:] }

// blanks are the characters that only lay out the source.
const blanks = " \t\r\n"

func (n *node) attribute(key string) string {
	for _, a := range n.attributes {
		if a.Key == key {
			return strings.TrimSpace(a.Val)
		}
	}
	return ""
}

func (n *node) hasClass(class string) bool {
	return slices.Contains(strings.Fields(n.attribute("class")), class)
}

// hasStyle reports whether the style of n has a part, which is given without spaces.
func (n *node) hasStyle(part string) bool {
	return strings.Contains(strings.ReplaceAll(n.attribute("style"), " ", ""), part)
}

// hasBorder reports whether the style of n has a line on one side.
func (n *node) hasBorder(side string) bool {
	property := "border-" + side + ":"
	return n.hasStyle(property) && !n.hasStyle(property+"0px") && !n.hasStyle(property+"none")
}

// find returns the first of n and the nodes below it for which is holds, or nil.
func (n *node) find(is func(*node) bool) *node {
	if is(n) {
		return n
	}
	for _, child := range n.children {
		if found := child.find(is); found != nil {
			return found
		}
	}
	return nil
}

// content returns the text in n.
func (n *node) content() string {
	var b strings.Builder
	n.find(func(n *node) bool {
		b.WriteString(n.text)
		return false
	})
	return b.String()
}

// isToken reports whether n is an element for characters.
func (n *node) isToken() bool {
	return slices.Contains([]string{"mi", "mn", "mo", "mtext", "ms"}, n.name)
}

// symbol returns the characters of an identifier or an operator, and "" for other nodes.
func (n *node) symbol() string {
	if n.name != "mi" && n.name != "mo" || slices.ContainsFunc(n.children, isStructure) {
		return ""
	}
	return strings.Trim(n.content(), blanks)
}

// core returns the only element in groups that add nothing to it, or n.
func (n *node) core() *node {
	for slices.Contains([]string{"mrow", "mstyle", "mpadded"}, n.name) && len(n.children) == 1 && !n.changesContent() {
		n = n.children[0]
	}
	return n
}

// changesContent reports whether a group has a font or a frame.
func (n *node) changesContent() bool {
	return n.attribute("mathvariant") != "" || n.hasStyle("border:1px")
}
