package fromhtml

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/internal/lib/numeral"
)

// Markdown only counts 1., 2., 3. A text may cite "clause (b)", so the items of any other list keep their labels as text.

const (
	// labelClass marks an element at the start of an item that has its label, as in the HTML of converted documents.
	labelClass = "list-label"
	// labelKey is the attribute of an item that has its label.
	labelKey = "list label"
	// spelledKey marks an item whose text begins with its label.
	spelledKey = "label spelled"
)

var (
	listStyle    = lazyregexp.New(`(?i)list-style(?:-type)?:\s*([\w-]+)`)
	decimalLabel = lazyregexp.New(`^(0|[1-9]\d{0,7})\.$`)
)

// noList says that no list stands before an element.
const noList = -1

// labelLists makes all ordered lists below n show the labels that they have in a browser. Markdown joins lists that
// nothing separates, so it takes the number that an item would get at the start of n, and returns that for its end.
func labelLists(n *html.Node, next int) int {
	for _, child := range slices.Collect(n.ChildNodes()) {
		switch {
		case child.DataAtom == atom.Ol:
			next = labelList(child, next)
			if inner := labelLists(child, noList); next == noList {
				next = inner
			}
		case child.DataAtom == atom.Li, child.DataAtom == atom.Blockquote, attribute(child, blocksKey) != "", attribute(child, boxKey) != "":
			labelLists(child, noList)
			next = noList
		case child.FirstChild != nil:
			next = labelLists(child, next)
		case !isEmpty(child), child.DataAtom == atom.Hr:
			next = noList
		}
	}
	return next
}

// labelList returns the number after the last item, or noList if Markdown does not count the list.
func labelList(list *html.Node, next int) int {
	items := slices.DeleteFunc(slices.Collect(list.ChildNodes()), func(n *html.Node) bool { return n.DataAtom != atom.Li })
	labels := takeLabels(list, items)
	for len(items) > 0 && isEmpty(items[len(items)-1]) {
		items, labels = items[:len(items)-1], labels[:len(items)-1]
	}
	if len(items) == 0 {
		return next
	}
	first, counts := firstNumber(labels)
	if !counts || slices.ContainsFunc(items, isEmpty) || isInCell(list) {
		spellLabels(list, items, labels)
		return noList
	}
	if next != noList && next != first {
		list.Parent.InsertBefore(element(atom.P, verbatim("<!-- -->", "x")), list)
	}
	list.Attr = []html.Attribute{{Key: "start", Val: strconv.Itoa(first)}}
	return first + len(items)
}

func isEmpty(n *html.Node) bool {
	shows := func(n *html.Node) bool {
		return n.Type == html.TextNode && strings.TrimSpace(n.Data) != "" || n.DataAtom == atom.Img || n.DataAtom == atom.Input
	}
	for inner := range n.Descendants() {
		if shows(inner) {
			return false
		}
	}
	return !shows(n)
}

// takeLabels returns the label of each item, and removes those that are written in the items.
func takeLabels(list *html.Node, items []*html.Node) (labels []string) {
	number, step := 1, 1
	if slices.ContainsFunc(list.Attr, func(a html.Attribute) bool { return a.Key == "reversed" }) {
		number, step = len(items), -1
	}
	number = numberOr(attribute(list, "start"), number)
	style := counterStyle(list)
	for _, item := range items {
		number = numberOr(attribute(item, "value"), number)
		labels = append(labels, cmp.Or(attribute(item, labelKey), takeWrittenLabel(item), labelOf(number, cmp.Or(counterStyle(item), style))))
		number += step
	}
	return labels
}

func numberOr(digits string, otherwise int) int {
	if n, err := strconv.ParseInt(digits, 10, 32); err == nil {
		return int(n)
	}
	return otherwise
}

func takeWrittenLabel(item *html.Node) string {
	label := find(item, func(n *html.Node) bool { return hasClass(n, labelClass) || n.DataAtom == atom.Li })
	if !hasClass(label, labelClass) {
		return ""
	}
	label.Parent.RemoveChild(label)
	return textOf(label)
}

func counterStyle(n *html.Node) string {
	if found := listStyle.FindStringSubmatch(attribute(n, "style")); found != nil {
		return strings.ToLower(found[1])
	}
	return attribute(n, "type")
}

func labelOf(number int, style string) string {
	switch style {
	case "a", "lower-alpha", "lower-latin":
		return numeral.Alphabetic(number, numeral.Latin) + "."
	case "A", "upper-alpha", "upper-latin":
		return strings.ToUpper(labelOf(number, "a"))
	case "i", "lower-roman":
		return numeral.Roman(number) + "."
	case "I", "upper-roman":
		return strings.ToUpper(labelOf(number, "i"))
	case "lower-greek":
		return numeral.Alphabetic(number, "αβγδεζηθικλμνξοπρστυφχψω") + "."
	}
	return strconv.Itoa(number) + "."
}

// firstNumber reports whether Markdown would give items these labels, and from which number on.
func firstNumber(labels []string) (first int, counts bool) {
	found := decimalLabel.FindStringSubmatch(labels[0])
	if found == nil {
		return 0, false
	}
	first = numberOr(found[1], 0)
	for i, label := range labels {
		if label != labelOf(first+i, "") {
			return 0, false
		}
	}
	return first, true
}

// spellLabels makes paragraphs of items, which begin with their labels. Within another such item, they get bullets,
// for the indent.
func spellLabels(list *html.Node, items []*html.Node, labels []string) {
	indented := attribute(list.Parent, spelledKey) != "" && !isInCell(list)
	rename(list, atom.Div)
	if indented {
		rename(list, atom.Ul)
	}
	for i, item := range items {
		start := firstParagraph(item)
		start.InsertBefore(text(strings.Map(plainCharacter, labels[i])+" "), start.FirstChild)
		if !indented {
			item.DataAtom, item.Data = atom.Div, atom.Div.String()
		}
		item.Attr = append(item.Attr, html.Attribute{Key: spelledKey, Val: "yes"})
	}
}

// firstShown returns the first child that is not empty, or nil. A formula is left whole.
func firstShown(n *html.Node) *html.Node {
	for child := range n.ChildNodes() {
		if attribute(child, formulaKey) != "" {
			break
		}
		if !isEmpty(child) {
			return child
		}
	}
	return nil
}

// firstParagraph returns the innermost paragraph that begins an item, or else the item.
func firstParagraph(item *html.Node) *html.Node {
	for first := firstShown(item); first != nil && isParagraph(first); first = firstShown(item) {
		item = first
	}
	return item
}

func isParagraph(n *html.Node) bool { return n.DataAtom == atom.P || n.DataAtom == atom.Div }
