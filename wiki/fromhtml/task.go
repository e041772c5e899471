package fromhtml

import (
	"cmp"
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"
)

// joinTask moves the check box that begins an item into the paragraph with its first words. Editors put it beside
// that paragraph, where Markdown would give it a line of its own.
func joinTask(item *html.Node) {
	box := firstShown(item)
	for box != nil && (isParagraph(box) || box.DataAtom == atom.Label) {
		box = firstShown(box)
	}
	if box == nil || !isTask(box) {
		return
	}
	box.Parent.RemoveChild(box)
	start := firstParagraph(item)
	for _, n := range slices.Collect(start.ChildNodes()) {
		if !isEmpty(n) {
			break
		}
		if isParagraph(n) { // it held the box
			unwrap(n)
		}
	}
	start.InsertBefore(box, start.FirstChild)
}

func isTask(n *html.Node) bool {
	box := attribute(n, asWritten)
	return box == "[x]" || box == "[ ]"
}

func hasTask(n *html.Node) bool { return isTask(n) || find(n, isTask) != nil }

// prepareTask writes the state of a task, in the notations of common editors. It reports whether
// that has replaced n.
func prepareTask(n *html.Node) (replaced bool) {
	state := cmp.Or(attribute(n, "aria-checked"), attribute(n, "data-checked"), attribute(n, "data-task-state"))
	done := state == "true" || state == "DONE" || hasClass(n, "checked") || hasClass(n, "checkbox-on") ||
		slices.ContainsFunc(n.Attr, func(a html.Attribute) bool { return a.Key == "checked" })
	kind := strings.ToLower(attribute(n, "type"))
	switch {
	case n.DataAtom == atom.Input && (kind == "checkbox" || kind == "radio"), hasClass(n, "checkbox-on"), hasClass(n, "checkbox-off"):
		n.Parent.InsertBefore(task(done), n)
		unwrap(n)
		return true
	case state != "", n.DataAtom == atom.Li && hasClass(n.Parent, "inline-task-list"):
		for at := range n.Descendants() {
			if at.Type == html.TextNode && strings.TrimSpace(at.Data) != "" {
				for at.Parent != n && !isBlock(at.Parent) {
					at = at.Parent
				}
				if !hasTask(at) {
					at.Parent.InsertBefore(task(done), at)
				}
				return false
			}
		}
		n.AppendChild(task(done))
	}
	return false
}

func task(done bool) *html.Node {
	if done {
		return verbatim("[x] ", "x ")
	}
	return verbatim("[ ] ", "x ")
}
