package fromhtml

import (
	"bytes"
	"errors"
	"slices"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/fromhtml/mathml"
	"github.com/erwik/erwik/wiki/page"
)

// The limits of the tree. They bound the time and the length of the result.
const (
	// MaxHTML is the greatest length of HTML, in bytes.
	MaxHTML = 4 << 20
	// maxDepth is how deeply elements may be nested. Further tags are ignored.
	maxDepth = 100
	// maxIndent is how deeply lists and quotations may be nested.
	maxIndent = 8
	// maxNodes is the greatest number of elements and texts. 1 MiB of prose has about 20,000.
	maxNodes = 100_000
)

// ErrTooLarge means that a text is longer than a page, or has too many elements.
var ErrTooLarge = errors.New("the text is too long for a page; split it")

// builder makes a tree of tags. Other than html.Parse, it never repeats an element, so the
// tree is no larger than its source.
type builder struct {
	root    *html.Node
	open    []*html.Node      // the root and the elements around the next token
	indent  int               // lists and quotations in open
	ignored map[atom.Atom]int // start tags that were too deep, whose end tags are ignored, too
	hidden  bool              // the next text is no text, but a script
	script  *html.Node        // the open script
	skipped int               // open spans of KaTeX's copy for the eye
	text    strings.Builder   // text since the last tag
	nodes   int
	math    mathCapture
}

// parse returns the elements and texts of HTML, without comments and scripts.
func parse(source []byte) (*html.Node, error) {
	if len(source) > MaxHTML {
		return nil, ErrTooLarge
	}
	root := &html.Node{Type: html.DocumentNode}
	b := &builder{root: root, open: []*html.Node{root}, ignored: make(map[atom.Atom]int)}
	b.math.source = source
	for z := html.NewTokenizer(bytes.NewReader(source)); ; {
		if b.nodes > maxNodes || b.math.written > page.MaxText {
			return nil, ErrTooLarge
		}
		kind := z.Next()
		if b.capture(kind, z) {
			continue
		}
		if b.skipped > 0 && kind != html.ErrorToken {
			b.skip(kind, z)
			continue
		}
		switch kind {
		case html.ErrorToken: // the end
			b.endText()
			return root, nil
		case html.TextToken:
			if !b.hidden {
				b.text.WriteString(strings.Map(plainCharacter, string(z.Text())))
			} else if b.script != nil {
				noteFormulas(b.script, z.Text())
			}
		case html.StartTagToken, html.SelfClosingTagToken:
			b.endText()
			t := z.Token()
			b.startTag(t)
			if kind == html.SelfClosingTagToken && slices.Contains(swallowing, t.DataAtom) {
				z.NextIsNotRawText()
				b.endTag(t.DataAtom)
			}
		case html.EndTagToken:
			b.endText()
			b.endTag(z.Token().DataAtom)
		}
	}
}

// swallowing are the elements that would hide the rest of a page if they were not closed. Exports in the style of
// XHTML close them with "/>", which HTML ignores.
var swallowing = []atom.Atom{atom.Iframe, atom.Script, atom.Style, atom.Textarea, atom.Title}

func (b *builder) endTag(tag atom.Atom) {
	b.hidden, b.script = false, nil
	b.end(tag)
}

func (b *builder) startTag(t html.Token) {
	n := &html.Node{Type: html.ElementNode, Data: t.Data, DataAtom: t.DataAtom, Attr: t.Attr}
	b.hidden = slices.Contains(scripts, t.DataAtom)
	if source := attribute(n, "data-mathml"); source != "" { // of MathJax 2
		b.noteFormula(n, source)
	}
	switch before := b.top().LastChild; {
	case mathml.IsRoot(t.Data):
		b.startMath(t)
		return
	case t.DataAtom == 0 || t.DataAtom == atom.Head: // of an unknown element, only the content counts
		return
	case t.DataAtom == atom.Script && strings.HasPrefix(attribute(n, "type"), "math/tex"):
		b.hidden = len(b.open) > maxDepth
	case t.DataAtom == atom.Script:
		b.script = n
		noteFormulas(n, []byte(attribute(n, "src")))
	case t.DataAtom == atom.Span && hasClass(n, "katex-html") && hasClass(before, "katex-mathml"):
		b.skipped = 1 // it has dozens of elements, which would count against the limit
		return
	}
	b.start(n)
}

// skip passes over a token within KaTeX's copy for the eye.
func (b *builder) skip(kind html.TokenType, z *html.Tokenizer) {
	name, _ := z.TagName()
	switch tag := atom.Lookup(name); {
	case tag == atom.Span && kind == html.StartTagToken:
		b.skipped++
	case tag == atom.Span && kind == html.EndTagToken:
		b.skipped--
	case slices.Contains(blocks, tag): // a span was not closed
		b.skipped = 0
	}
}

// setsFormulas is the attribute of a script that looks for formulas in the text. Its value is their first sign.
const setsFormulas = "sets formulas"

var (
	formulaScript = lazyregexp.New(`(?i)mathjax|auto-render|renderMathInElement`)
	dollarOption  = lazyregexp.New(`['"]\$['"]`)
)

// noteFormulas marks a script whose address or text is that of MathJax or of KaTeX.
func noteFormulas(script *html.Node, source []byte) {
	source = source[:min(len(source), 2000)]
	if !formulaScript.Match(source) {
		return
	}
	sign := `\(`
	if dollarOption.Match(source) {
		sign = "$"
	}
	script.Attr = []html.Attribute{{Key: setsFormulas, Val: sign}}
}

// scripts are the elements whose text is not for readers.
var scripts = []atom.Atom{atom.Script, atom.Iframe, atom.Noembed, atom.Noframes}

// plainCharacter drops control characters, and those that stand for others in the result.
func plainCharacter(r rune) rune {
	if r < ' ' && r != '\n' && r != '\t' && r != '\r' || '\uF002' <= r && r <= '\uF004' {
		return -1
	}
	return r
}

func (b *builder) top() *html.Node { return b.open[len(b.open)-1] }

func (b *builder) endText() {
	if b.text.Len() > 0 {
		b.top().AppendChild(&html.Node{Type: html.TextNode, Data: b.text.String()})
		b.text.Reset()
		b.nodes++
	}
}

// ends lists the elements that a start tag ends, and those beyond which it ends nothing.
var ends = map[atom.Atom]struct{ ended, around []atom.Atom }{
	atom.Li:    {[]atom.Atom{atom.Li}, []atom.Atom{atom.Ul, atom.Ol, atom.Menu, atom.Table}},
	atom.Dt:    {[]atom.Atom{atom.Dt, atom.Dd}, []atom.Atom{atom.Dl, atom.Table}},
	atom.Dd:    {[]atom.Atom{atom.Dt, atom.Dd}, []atom.Atom{atom.Dl, atom.Table}},
	atom.Td:    {[]atom.Atom{atom.Td, atom.Th}, []atom.Atom{atom.Table}},
	atom.Th:    {[]atom.Atom{atom.Td, atom.Th}, []atom.Atom{atom.Table}},
	atom.Tr:    {[]atom.Atom{atom.Tr}, []atom.Atom{atom.Table}},
	atom.Thead: {sections, []atom.Atom{atom.Table}},
	atom.Tbody: {sections, []atom.Atom{atom.Table}},
	atom.Tfoot: {sections, []atom.Atom{atom.Table}},
	atom.A:     {[]atom.Atom{atom.A}, blocks},
}

// sections are the parts of a table, which end one another.
var sections = []atom.Atom{atom.Thead, atom.Tbody, atom.Tfoot, atom.Tr}

// blocks are the elements that end an open paragraph, as in browsers.
var blocks = []atom.Atom{
	atom.Address, atom.Article, atom.Aside, atom.Blockquote, atom.Details, atom.Div, atom.Dl, atom.Fieldset, atom.Figure, atom.Footer,
	atom.Form, atom.H1, atom.H2, atom.H3, atom.H4, atom.H5, atom.H6, atom.Header, atom.Hr, atom.Li, atom.Main, atom.Nav, atom.Ol, atom.P,
	atom.Pre, atom.Section, atom.Table, atom.Td, atom.Th, atom.Ul,
}

// voids are the elements that have no end tag.
var voids = []atom.Atom{
	atom.Area, atom.Base, atom.Br, atom.Col, atom.Embed, atom.Hr, atom.Img, atom.Input, atom.Link, atom.Meta, atom.Source, atom.Track, atom.Wbr,
}

// forms are the elements that mean nothing within themselves.
var forms = []atom.Atom{
	atom.B, atom.Strong, atom.I, atom.Em, atom.S, atom.Strike, atom.Del, atom.U, atom.Ins, atom.Code, atom.Kbd, atom.Samp, atom.Tt, atom.Var,
	atom.Small, atom.Big, atom.Mark, atom.Pre, atom.H1, atom.H2, atom.H3, atom.H4, atom.H5, atom.H6,
}

// start opens an element, and ends those that cannot hold it.
func (b *builder) start(n *html.Node) {
	if rule, ok := ends[n.DataAtom]; ok {
		for b.endWithin(rule.ended, rule.around) {
		}
	} else if slices.Contains(blocks, n.DataAtom) {
		b.endWithin([]atom.Atom{atom.P}, blocks)
	}
	if isCell(n) && isRowGroup(b.top()) {
		b.start(element(atom.Tr))
	}
	if slices.Contains(voids, n.DataAtom) {
		b.top().AppendChild(n)
		b.nodes++
		return
	}
	twice := slices.Contains(forms, n.DataAtom) && slices.ContainsFunc(b.open, func(o *html.Node) bool { return o.DataAtom == n.DataAtom })
	if len(b.open) > maxDepth || isIndented(n) && b.indent >= maxIndent || twice {
		b.ignored[n.DataAtom]++
		return
	}
	b.nodes++
	if isIndented(n) {
		b.indent++
	}
	b.top().AppendChild(n)
	b.open = append(b.open, n)
}

// end closes the nearest element with this name. An end tag within a cell of a table does
// not reach out of it.
func (b *builder) end(tag atom.Atom) {
	if b.ignored[tag] > 0 {
		b.ignored[tag]--
		return
	}
	around := []atom.Atom{atom.Td, atom.Th}
	switch tag {
	case atom.Table, atom.Tr, atom.Td, atom.Th, atom.Thead, atom.Tbody, atom.Tfoot, atom.Body, atom.Html:
		around = nil
	}
	b.endWithin([]atom.Atom{tag}, around)
}

// endWithin closes the nearest element in ended, with all in it. It looks no further than
// the next one in around, and reports whether there was one.
func (b *builder) endWithin(ended, around []atom.Atom) bool {
	for i := len(b.open) - 1; i > 0; i-- {
		if slices.Contains(ended, b.open[i].DataAtom) {
			for _, n := range b.open[i:] {
				if isIndented(n) {
					b.indent--
				}
			}
			b.open = b.open[:i]
			return true
		}
		if slices.Contains(around, b.open[i].DataAtom) {
			return false
		}
	}
	return false
}

// isIndented reports whether Markdown writes something before each line of the element.
func isIndented(n *html.Node) bool {
	return n.DataAtom == atom.Ul || n.DataAtom == atom.Ol || n.DataAtom == atom.Blockquote
}
