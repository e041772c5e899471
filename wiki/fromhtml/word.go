package fromhtml

import (
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// Word writes the items of a list as paragraphs. Their style names the list and the level, and their first span
// holds the bullet or number.

var (
	wordItem   = lazyregexp.New(`mso-list:\s*(l\d+) level([1-9])\b`)
	wordMarker = lazyregexp.New(`mso-list:\s*Ignore`)
	wordNumber = lazyregexp.New(`\pL[.)]|\pN|\p{Han}|\pL\pL`)
)

// openList is a list that the next paragraph may continue.
type openList struct {
	list  *html.Node
	name  string
	level string
}

// gatherWordLists turns such paragraphs below n into lists.
func gatherWordLists(n *html.Node) {
	var open []openList
	for _, child := range slices.Collect(n.ChildNodes()) {
		found := wordItem.FindStringSubmatch(attribute(child, "style"))
		if found != nil && child.DataAtom == atom.P {
			open = addWordItem(open, child, found[1], found[2])
		} else if child.Type == html.ElementNode || strings.TrimSpace(child.Data) != "" {
			open = nil
			gatherWordLists(child)
		}
	}
}

// addWordItem moves a paragraph into the list of its level, and returns the lists that are then open, the outermost first.
func addWordItem(open []openList, paragraph *html.Node, name, level string) []openList {
	marker := takeWordMarker(paragraph)
	open = slices.DeleteFunc(open, func(o openList) bool { return o.level > level || o.level == level && o.name != name })
	if len(open) == 0 || open[len(open)-1].level != level {
		list := element(atom.Ul)
		if wordNumber.MatchString(marker) {
			rename(list, atom.Ol)
		}
		if len(open) == 0 {
			paragraph.Parent.InsertBefore(list, paragraph)
		} else {
			open[len(open)-1].list.LastChild.AppendChild(list)
		}
		open = append(open, openList{list, name, level})
	}
	paragraph.Parent.RemoveChild(paragraph)
	rename(paragraph, atom.Li)
	paragraph.Attr = []html.Attribute{{Key: labelKey, Val: marker}}
	open[len(open)-1].list.AppendChild(paragraph)
	return open
}

// takeWordMarker removes the bullet or number of an item, and returns it.
func takeWordMarker(paragraph *html.Node) string {
	marker := find(paragraph, func(n *html.Node) bool { return wordMarker.MatchString(attribute(n, "style")) })
	if marker == nil {
		return ""
	}
	marker.Parent.RemoveChild(marker)
	return textOf(marker)
}
