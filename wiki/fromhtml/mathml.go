package fromhtml

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/wiki/fromhtml/mathml"
)

// The attributes that hold a [mathml.Formula]. No source can have names with spaces.
const (
	readTeX          = "read tex"
	readApproximated = "read approximated"
	readWords        = "read words"
)

// placeholder stands for a formula of which only the drawing is left.
const placeholder = "[formula left out]"

// mathCapture finds the source of each formula in MathML. The tree gets one element for all of it.
type mathCapture struct {
	source  []byte
	from    int    // where the last token begins
	to      int    // where it ends
	start   int    // where the open formula begins
	tag     []byte // the name of its element, or nil
	depth   int    // the open elements with that name
	written int    // bytes of TeX so far
}

// startMath begins a formula at the last token.
func (b *builder) startMath(t html.Token) {
	b.math.start, b.math.tag, b.math.depth = b.math.from, []byte(t.Data), 1
	if t.Type == html.SelfClosingTagToken {
		b.endMath(b.math.to)
	}
}

// capture must see each token. It reports whether the token is a part of a formula.
func (b *builder) capture(kind html.TokenType, z *html.Tokenizer) bool {
	m := &b.math
	m.from, m.to = m.to, m.to+len(z.Raw())
	if m.tag == nil {
		return false
	}
	var name []byte
	if kind == html.StartTagToken || kind == html.EndTagToken {
		name = tagName(z.Raw())
	}
	switch {
	case kind == html.ErrorToken, slices.Contains(blocks, atom.Lookup(name)): // the formula was not closed
		b.endMath(m.from)
		return false
	case kind == html.StartTagToken && bytes.Equal(name, m.tag):
		m.depth++
	case kind == html.EndTagToken && bytes.Equal(name, m.tag):
		m.depth--
	}
	if m.depth == 0 {
		b.endMath(m.to)
	}
	return true
}

// tagName returns the name in a tag. The tokenizer would tell it only once.
func tagName(tag []byte) []byte {
	name := bytes.TrimLeft(tag, "</")
	if end := bytes.IndexAny(name, " \t\r\n\f/>"); end >= 0 {
		name = name[:end]
	}
	return bytes.ToLower(name)
}

func (b *builder) endMath(end int) {
	n := element(atom.Math)
	b.noteFormula(n, string(b.math.source[b.math.start:end]))
	b.math.tag = nil
	b.top().AppendChild(n)
	b.nodes++
}

// noteFormula gives an element the attributes for a formula in MathML.
func (b *builder) noteFormula(n *html.Node, source string) {
	formula := mathml.Read(source)
	b.math.written += len(formula.TeX)
	n.Attr = append(n.Attr,
		html.Attribute{Key: readTeX, Val: formula.TeX},
		html.Attribute{Key: readApproximated, Val: strconv.Itoa(formula.Approximated)},
		html.Attribute{Key: readWords, Val: strconv.Itoa(formula.Words)},
	)
	if formula.Display {
		n.Attr = append(n.Attr, html.Attribute{Key: "display", Val: "block"})
	}
}

// noted returns a number that noteFormula has given n, or 0.
func noted(n *html.Node, key string) int {
	number, _ := strconv.Atoi(attribute(n, key))
	return number
}

// formulasIn counts the formulas in MathML below n, but stops when it has several.
func formulasIn(n *html.Node) (count int) {
	for child := range n.ChildNodes() {
		if attribute(child, readTeX) != "" {
			count++
		} else {
			count += formulasIn(child)
		}
		if count > 1 {
			break
		}
	}
	return count
}

// countApproximated counts the parts of a formula whose form its TeX lacks.
func (d *Document) countApproximated(n *html.Node) {
	isRead := func(n *html.Node) bool { return attribute(n, readTeX) != "" }
	if !isRead(n) && hasClassLike(n, formulaWrapper) {
		n = find(n, isRead)
	}
	if n != nil {
		d.drop(lostForms, noted(n, readApproximated))
	}
}

// isTypeset reports whether n is a formula for the eye, whose text alone would mislead: x² has the text x2.
func isTypeset(n *html.Node) bool {
	if n.DataAtom == atom.Math || hasClass(n, "katex-html") {
		return true
	}
	if !isOfMathJax(n) || !hasClassLike(n, formulaWrapper) {
		return false
	}
	first := firstElement(n)
	hasDrawing := first != nil && (first.DataAtom == atom.Nobr || first.DataAtom == atom.Svg || hasClass(first, "mjx-math"))
	return hasDrawing || strings.HasSuffix(attribute(n, "id"), "-Frame")
}

// leaveOut replaces a formula by the placeholder, and counts it.
func (d *Document) leaveOut(n *html.Node) {
	d.drop(lostObjects, 1)
	d.drop(objectWords, max(noted(n, readWords), visibleWords(n, nil)))
	replacement := text(placeholder)
	if isBlock(n) || attribute(n, "display") == "block" {
		replacement = element(atom.Div, replacement)
	}
	n.Parent.InsertBefore(replacement, n)
	n.Parent.RemoveChild(n)
}
