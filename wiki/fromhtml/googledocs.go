package fromhtml

import (
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// docsList matches the class of a list in an export of Google Docs, with its name and level. Such lists follow one
// another, whatever their levels.
var docsList = lazyregexp.New(`\blst-kix_(\w+)-(\d)\b`)

// nestDocsLists moves each such list below n into the item that it belongs to.
func nestDocsLists(n *html.Node) {
	var open []openList
	for _, child := range slices.Collect(n.ChildNodes()) {
		found := docsList.FindStringSubmatch(attribute(child, "class"))
		switch {
		case found != nil && isIndented(child) && lastItem(child) != nil:
			open = addDocsList(open, openList{child, found[1], found[2]})
		case isIndented(child):
			open = nil
		case strings.TrimSpace(child.Data) != "":
			open = nil
			nestDocsLists(child)
		}
	}
}

// addDocsList returns the lists that are open after one more, the outermost first.
func addDocsList(open []openList, next openList) []openList {
	open = slices.DeleteFunc(open, func(o openList) bool { return o.level > next.level || o.level == next.level && o.name != next.name })
	if len(open) == 0 {
		return []openList{next}
	}
	last := open[len(open)-1]
	next.list.Parent.RemoveChild(next.list)
	if last.level == next.level || len(open) == maxIndent {
		last.list.AppendChild(next.list)
		unwrap(next.list)
		return open
	}
	lastItem(last.list).AppendChild(next.list)
	return append(open, next)
}

func lastItem(list *html.Node) *html.Node {
	item := list.LastChild
	for item != nil && item.DataAtom != atom.Li {
		item = item.PrevSibling
	}
	return item
}
