package mathml

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// writer writes the TeX of elements.
type writer struct {
	tex          strings.Builder
	afterCommand bool   // a letter would lengthen the name of the last command
	variant      string // the mathvariant of the groups around the next element
	approximated int
}

// write appends pieces of TeX. It stops soon after maxTeX.
func (w *writer) write(pieces ...string) {
	for _, piece := range pieces {
		if piece == "" || w.tex.Len() > maxTeX {
			continue
		}
		first, _ := utf8.DecodeRuneInString(piece)
		if w.afterCommand && unicode.IsLetter(first) {
			w.tex.WriteByte(' ')
		}
		w.tex.WriteString(piece)
		stem := strings.TrimRightFunc(piece, unicode.IsLetter)
		w.afterCommand = stem != piece && strings.HasSuffix(stem, `\`)
	}
}

// command writes a command, and each argument in braces.
func (w *writer) command(name string, arguments ...*node) {
	w.write(name)
	for _, argument := range arguments {
		w.write("{")
		w.element(argument)
		w.write("}")
	}
}

// group returns one element for several.
func group(children []*node) *node { return &node{name: "mrow", children: children} }

// arities has the number of children for the elements that need a certain one.
var arities = map[string]int{
	"mfrac": 2, "mroot": 2, "msub": 2, "msup": 2, "msubsup": 3, "munder": 2, "mover": 2, "munderover": 3,
}

func (w *writer) element(n *node) {
	arity := arities[n.name]
	if arity > 0 && len(n.children) > arity { // KaTeX puts this operator beside a name such as max
		n.children = slices.DeleteFunc(n.children, func(n *node) bool { return n.symbol() == applyFunction })
	}
	if arity > 0 && len(n.children) != arity {
		w.approximate(n)
		return
	}
	switch n.name {
	case "":
		w.approximated++
		w.text(n.text, "")
	case "mi", "mn", "mo", "mtext", "ms":
		w.token(n)
	case "mspace":
		w.space(n)
	case "math", "mrow", "mstyle", "mpadded", "merror", "a", "span":
		w.styled(n)
	case "semantics", "maction": // the other children are not shown
		w.row(n.children[:min(1, len(n.children))])
	case "annotation", "annotation-xml", "none", "malignmark", "maligngroup", "script", "style":
	case "mphantom":
		w.command(`\phantom`, group(n.children))
	case "mfrac":
		w.fraction(n)
	case "msqrt":
		w.command(`\sqrt`, group(n.children))
	case "mroot":
		w.write(`\sqrt[`)
		w.argument(n.children[1])
		w.command("]", n.children[0])
	case "msub", "msup", "msubsup":
		w.scripts(n)
	case "munder", "mover", "munderover":
		w.stack(n)
	case "mmultiscripts":
		w.multiscripts(n)
	case "mtable":
		w.table(n)
	case "mfenced":
		w.row(spelledOut(n))
	case "menclose":
		w.enclosed(n)
	default:
		w.approximate(n)
	}
}

// approximate writes the children of an element that is unknown or malformed. Spaces keep them apart.
func (w *writer) approximate(n *node) {
	w.approximated++
	w.text(n.attribute("alt"), "")
	for i, child := range n.children {
		if i > 0 {
			w.write(`\;`)
		}
		if child.name == "" {
			w.text(child.text, "")
		} else {
			w.element(child)
		}
	}
}

// styled writes a group, with its font and its frame.
func (w *writer) styled(n *node) {
	outer := w.variant
	if variant := n.attribute("mathvariant"); variant != "" {
		w.variant = variant
	}
	if n.hasStyle("border:1px") { // of Temml
		w.command(`\boxed`, group(n.children))
	} else {
		w.row(n.children)
	}
	w.variant = outer
}

func (w *writer) fraction(n *node) {
	if hasNoLine(n) {
		w.command(`\genfrac{}{}{0pt}{}`, n.children...)
	} else {
		w.command(`\frac`, n.children...)
	}
}

func hasNoLine(fraction *node) bool {
	thickness := fraction.attribute("linethickness")
	return strings.HasPrefix(thickness, "0") && !strings.ContainsAny(thickness, "123456789")
}

// enclosures are the commands for the notations of menclose.
var enclosures = map[string]string{
	"box": `\boxed`, "roundedbox": `\boxed`, "top": `\overline`, "bottom": `\underline`, "radical": `\sqrt`,
	"updiagonalstrike": `\cancel`, "downdiagonalstrike": `\bcancel`, "horizontalstrike": `\sout`,
	"actuarial": `\angl`, "longdiv": `\longdiv`, "phasorangle": `\phase`,
}

func (w *writer) enclosed(n *node) {
	notations := strings.Fields(n.attribute("notation"))
	if len(notations) == 0 {
		notations = []string{"longdiv"}
	}
	slices.Sort(notations)
	braces := 0
	for _, notation := range slices.Compact(notations) {
		if command, ok := enclosures[notation]; ok {
			w.write(command, "{")
			braces++
		} else {
			w.approximated++
		}
	}
	w.row(n.children)
	w.write(strings.Repeat("}", braces))
}
