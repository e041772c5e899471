package fromhtml

import (
	"cmp"
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// Programs write a note or a warning in the same shape: an element says that it is a box and of which kind, and may
// begin with an icon and a title. Such a box becomes a callout.

const (
	boxKey      = "box kind"  // the attribute of a box that has the type of its callout
	boxTitleKey = "box title" // marks its title
)

var (
	boxElements   = []atom.Atom{atom.Div, atom.Aside, atom.Section, atom.Blockquote, atom.P, atom.Details}
	boxAttributes = []string{"data-callout", "data-callout-type", "data-panel-type"}
	boxClass      = lazyregexp.New(`^(callout|notice-block|(theme-)?admonition|markdown-alert)$`)
	// vagueBoxClass matches the classes that mean a box only together with a kind.
	vagueBoxClass = lazyregexp.New(`^(alert|notice|custom-block|\w+-aside|confluence-information-macro)$`)
	titleClass    = lazyregexp.New(`(?i)(^|[-_])(title|heading)$|^admonitionHeading`)
	iconClass     = lazyregexp.New(`(?i)icon`)
)

// boxKinds are the types of callouts, by a class or by its last word.
var boxKinds = map[string]string{
	"note": "note", "info": "info", "information": "info",
	"tip": "tip", "good": "tip", "hint": "hint", "success": "success", "important": "important",
	"warning": "warning", "warn": "warning", "caution": "caution", "attention": "attention",
	"danger": "danger", "bad": "danger", "error": "error", "failure": "failure", "bug": "bug",
	// Confluence's note is yellow, and its warning is red.
	"confluence-information-macro-note": "warning", "confluence-information-macro-warning": "danger",
}

// markBoxes finds the boxes below n while they have their classes and icons. So many indents are around n.
func markBoxes(n *html.Node, indents int) {
	for child := range n.ChildNodes() {
		switch kind := boxKind(child); {
		case isCode(child), level(child) > 0, indents >= maxIndent:
		case kind != "":
			markBox(child, kind)
			markBoxes(child, indents+1)
		case isIndented(child):
			markBoxes(child, indents+1)
		default:
			markBoxes(child, indents)
		}
	}
}

// boxKind returns the type of the callout for a box, and "" for any other node.
func boxKind(n *html.Node) string {
	if !slices.Contains(boxElements, n.DataAtom) {
		return ""
	}
	for _, key := range boxAttributes {
		if value := attribute(n, key); value != "" {
			return cmp.Or(boxKinds[strings.ToLower(value)], "note")
		}
	}
	kind := ""
	for class := range strings.FieldsSeq(attribute(n, "class")) {
		lastWord := class[strings.LastIndexAny(class, "-_")+1:]
		kind = cmp.Or(kind, boxKinds[class], boxKinds[lastWord])
	}
	switch {
	case hasClassLike(n, boxClass):
		return cmp.Or(kind, "note")
	case hasClassLike(n, vagueBoxClass), n.DataAtom == atom.Details, n.DataAtom == atom.Aside:
		return kind
	}
	return ""
}

func markBox(box *html.Node, kind string) {
	setAttribute(box, boxKey, kind)
	removeIcon(box)
	title := firstShown(box)
	if title == nil || box.DataAtom == atom.Details {
		return
	}
	isOwn := title.DataAtom == atom.B && box.DataAtom == atom.Div && hasClass(box, "callout")
	if !isOwn && !hasClassLike(title, titleClass) {
		return
	}
	removeIcon(title)
	title.DataAtom, title.Data = atom.Div, atom.Div.String() // a title is bold anyway
	setAttribute(title, boxTitleKey, "yes")
}

// removeIcon removes a drawing at the beginning of n, which only repeats the kind of a box.
func removeIcon(n *html.Node) {
	if first := firstElement(n); first != nil && hasClassLike(first, iconClass) && isEmpty(first) {
		n.RemoveChild(first)
	}
}

// callout makes a callout of a box. It leaves out a title that the callout shows by itself.
func callout(box *html.Node, kind string) {
	head := element(atom.P, verbatim("[!"+kind+"]", "x"))
	if title := firstShown(box); title != nil && attribute(title, boxTitleKey) != "" {
		box.RemoveChild(title)
		if !strings.EqualFold(plainWords(title), kind) {
			(&line{}).join(title)
			head.AppendChild(text(" "))
			head.AppendChild(title)
			unwrap(title)
		}
	}
	rename(box, atom.Blockquote)
	box.InsertBefore(head, box.FirstChild)
}

// isToggleTitle reports whether a summary becomes the title of a callout that readers can fold.
func isToggleTitle(n *html.Node) bool {
	depth := 0
	for above := range n.Ancestors() {
		if isLineCell(above) || above.DataAtom == atom.A || level(above) > 0 || isCode(above) {
			return false
		}
		if isIndented(above) || above.DataAtom == atom.Details {
			depth++
		}
	}
	return n.Parent.DataAtom == atom.Details && firstElement(n.Parent) == n && depth <= maxIndent
}

// toggle makes a callout that readers can fold.
func toggle(n *html.Node) {
	title := firstElement(n)
	if title == nil || title.DataAtom != atom.Summary {
		return
	}
	kind := cmp.Or(attribute(n, boxKey), "note")
	fold := "-"
	if slices.ContainsFunc(n.Attr, func(a html.Attribute) bool { return a.Key == "open" }) {
		fold = "+"
	}
	(&line{}).join(title)
	title.InsertBefore(verbatim("[!"+kind+"]"+fold+" ", "x "), title.FirstChild)
	rename(title, atom.P)
	rename(n, atom.Blockquote)
	n.RemoveChild(title)
	n.InsertBefore(title, n.FirstChild)
}
