package fromhtml

import (
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"
)

// isNotion reports whether a file is a page of an export of Notion.
func isNotion(root *html.Node) bool {
	return find(root, func(n *html.Node) bool { return hasClass(n, "page-body") && hasClass(n.Parent, "page") }) != nil
}

// readNotion brings the blocks of Notion into the usual forms of HTML.
func (d *Document) readNotion(root *html.Node) {
	for _, n := range slices.Collect(root.Descendants()) {
		if n.DataAtom == atom.Div && strings.Contains(attribute(n, "style"), "display:contents") {
			unwrap(n) // newer exports put one around each block
		}
	}
	for _, n := range slices.Backward(slices.Collect(root.Descendants())) { // children first
		if n.Type == html.ElementNode && n.Parent != nil {
			d.notionBlock(n)
		}
	}
	belowTitle(root)
}

// belowTitle lowers all headings by one level if some have that of the title, which would then show twice.
func belowTitle(root *html.Node) {
	if find(root, func(n *html.Node) bool { return level(n) == 1 && !hasClass(n, "page-title") }) == nil {
		return
	}
	lower := []atom.Atom{atom.H2, atom.H3, atom.H4, atom.H5, atom.H6, atom.H6}
	for n := range root.Descendants() {
		if level(n) > 0 && !hasClass(n, "page-title") {
			n.DataAtom = lower[level(n)-1]
			n.Data = n.DataAtom.String()
		}
	}
}

func (d *Document) notionBlock(n *html.Node) {
	switch {
	case hasClass(n, "property-icon"), n.DataAtom == atom.Img && hasClass(n, "icon"):
		n.Parent.RemoveChild(n)
	case hasClass(n, "page-header-icon"), hasClass(n, "page-cover-image"):
		d.notionDecoration(n)
	case hasClass(n, "icon") && n.Parent.DataAtom == atom.A:
		n.AppendChild(text(" "))
	case hasClass(n, "selected-value"), hasClass(n, "user"):
		if next := n.NextSibling; next != nil && next.Type == html.ElementNode {
			n.AppendChild(text(", "))
		}
	case n.DataAtom == atom.Mark && !strings.HasSuffix(attribute(n, "class"), "_background"):
		rename(n, atom.Span) // it only colors the letters
	case hasClass(n, "callout"):
		notionCallout(n)
	case n.DataAtom == atom.Details:
		n.Attr = nil // the export opens all
	case hasClass(n, "toggle"):
		renameWithItems(n, atom.Div)
	case hasClass(n, "table_of_contents"):
		notionContents(n)
	case n.DataAtom == atom.Table && hasClass(n, "properties"):
		notionProperties(n)
	case n.DataAtom == atom.A && hasClass(n, "bookmark"):
		notionBookmark(n)
	case n.DataAtom == atom.A && hasClass(n.Parent, "image"):
		unwrap(n) // it leads to the picture itself
	case n.DataAtom == atom.Code && strings.HasPrefix(attribute(n, "class"), "language-"):
		n.Attr = []html.Attribute{{Key: "class", Val: strings.ToLower(attribute(n, "class"))}}
	case n.DataAtom == atom.Ul, n.DataAtom == atom.Ol:
		joinWithNext(n)
	}
}

// notionDecoration moves the cover of a page below its title, and drops its icon.
func (d *Document) notionDecoration(n *html.Node) {
	parent := n.Parent
	parent.RemoveChild(n)
	if n.DataAtom == atom.Img {
		parent.AppendChild(element(atom.P, n))
	} else {
		d.drop(lostIcons, 1)
	}
}

// calloutKinds are the kinds of callouts, by their icons. All others are notes.
var calloutKinds = map[string]string{"💡": "tip", "✅": "success", "⚠": "warning", "❗": "danger", "🚨": "danger", "⛔": "danger"}

// notionCallout makes a callout whose title is its emoji.
func notionCallout(n *html.Node) {
	icon := ""
	if first := firstElement(n); first != nil && strings.Contains(attribute(first, "style"), "font-size") {
		icon = textOf(first)
		n.RemoveChild(first)
	}
	kind, known := calloutKinds[strings.TrimSuffix(icon, "\uFE0F")]
	if !known {
		kind = "note"
	}
	if isInCell(n) {
		n.InsertBefore(text(icon+" "), n.FirstChild)
		return
	}
	rename(n, atom.Blockquote)
	n.InsertBefore(element(atom.P, verbatim("[!"+kind+"]", "x"), text(" "+icon)), n.FirstChild)
}

func firstElement(n *html.Node) *html.Node {
	for child := range n.ChildNodes() {
		if child.Type == html.ElementNode {
			return child
		}
	}
	return nil
}

// renameWithItems makes other elements of a list and its items.
func renameWithItems(list *html.Node, tag atom.Atom) {
	rename(list, tag)
	for child := range list.ChildNodes() {
		if child.DataAtom == atom.Li {
			rename(child, tag)
		}
	}
}

// joinWithNext takes the items of the next list, if it is of the same kind. Notion writes a list for each item.
func joinWithNext(list *html.Node) {
	next := list.NextSibling
	if next != nil && next.Type == html.TextNode && strings.TrimSpace(next.Data) == "" {
		next = next.NextSibling
	}
	if next == nil || next.DataAtom != list.DataAtom || attribute(next, "class") != attribute(list, "class") ||
		attribute(next, "start") == "1" {
		return
	}
	for item := list.LastChild; item != nil; item = list.LastChild { // the next one may be long, so it stays
		list.RemoveChild(item)
		next.InsertBefore(item, next.FirstChild)
	}
	next.Attr = list.Attr
	list.Parent.RemoveChild(list)
}

// notionContents makes nested lists of a table of contents.
func notionContents(n *html.Node) {
	lists := []*html.Node{element(atom.Ul)}
	for _, entry := range slices.Collect(n.ChildNodes()) {
		if entry.Type != html.ElementNode {
			continue
		}
		_, indent, _ := strings.Cut(attribute(entry, "class"), "table_of_contents-indent-")
		depth, _ := strconv.Atoi(indent) // 0 without one
		if last := lists[len(lists)-1].LastChild; depth >= len(lists) && last != nil && len(lists) < maxIndent {
			lists = append(lists, element(atom.Ul))
			last.AppendChild(lists[len(lists)-1])
		}
		lists = lists[:min(len(lists), max(depth, 0)+1)]
		n.RemoveChild(entry)
		rename(entry, atom.Li)
		lists[len(lists)-1].AppendChild(entry)
	}
	rename(n, atom.Div)
	n.AppendChild(lists[0])
}

// notionProperties makes a list of the properties of a row. They have no header, which a table needs.
func notionProperties(table *html.Node) {
	for _, n := range slices.Collect(table.Descendants()) {
		switch n.DataAtom {
		case atom.Tbody:
			unwrap(n)
		case atom.Tr:
			rename(n, atom.Li)
		case atom.Th:
			rename(n, atom.Strong)
			n.AppendChild(text(":"))
		case atom.Td:
			rename(n, atom.Span)
			n.Parent.InsertBefore(text(" "), n)
		}
	}
	rename(table, atom.Ul)
}

// notionBookmark makes a link of the title in the preview of an address, and puts its description behind it.
func notionBookmark(link *html.Node) {
	part := func(class string) string {
		if n := find(link, func(n *html.Node) bool { return hasClass(n, class) }); n != nil {
			return textOf(n)
		}
		return ""
	}
	title, description := part("bookmark-title"), part("bookmark-description")
	if title == "" {
		title = attribute(link, "href")
	}
	for link.FirstChild != nil {
		link.RemoveChild(link.FirstChild)
	}
	link.AppendChild(text(strings.Map(plainCharacter, title)))
	if description != "" {
		link.Parent.InsertBefore(text(": "+description), link.NextSibling)
	}
}
