package fromhtml

import (
	"bytes"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/JohannesKaufmann/html-to-markdown/v2/converter"
	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// formats maps the inline elements that are kept to their usual names.
var formats = map[atom.Atom]atom.Atom{
	atom.B: atom.Strong, atom.Strong: atom.Strong, atom.I: atom.Em, atom.Em: atom.Em,
	atom.S: atom.Del, atom.Strike: atom.Del, atom.Del: atom.Del, atom.Sup: atom.Sup, atom.Sub: atom.Sub, atom.Mark: atom.Mark,
}

// styles are the CSS declarations that stand for an element.
var styles = []struct {
	css *lazyregexp.Regexp
	tag atom.Atom
}{
	{lazyregexp.New(`(?i)vertical-align:\s*super`), atom.Sup},
	{lazyregexp.New(`(?i)vertical-align:\s*sub`), atom.Sub},
	{lazyregexp.New(`(?i)text-decoration(-line)?:[^;]*line-through`), atom.Del},
	{lazyregexp.New(`(?i)(^|[^-])font-style:\s*italic`), atom.Em},
	{lazyregexp.New(`(?i)(^|[^-])font-weight:\s*(bold|[6-9]00)`), atom.Strong},
}

var (
	normalWeight = lazyregexp.New(`(?i)font-weight:\s*(normal|400)`)
	classRule    = lazyregexp.New(`^\s*\w*\.([\w-]+)\s*\{`)
)

func formatsOf(css string) (tags []atom.Atom) {
	for _, s := range styles {
		if s.css.MatchString(css) {
			tags = append(tags, s.tag)
		}
	}
	return tags
}

// classStyle is what the rule for a class of CSS says.
type classStyle struct {
	formats    []atom.Atom
	background string
}

// classStyles reads the rules for single classes, with which Google Docs and Excel format text.
func classStyles(root *html.Node) map[string]classStyle {
	classes := map[string]classStyle{}
	for n := range root.Descendants() {
		if n.DataAtom != atom.Style {
			continue
		}
		for rule := range strings.SplitSeq(textOf(n), "}") {
			if found := classRule.FindStringSubmatch(rule); found != nil {
				classes[found[1]] = classStyle{formatsOf(rule), backgroundIn(rule)}
			}
		}
	}
	return classes
}

// applyFormats turns styles into elements, and moves formats inside the blocks that they enclose.
// The formats in active surround n already; those in pending still have to surround its texts.
func (d *Document) applyFormats(n *html.Node, active, pending []atom.Atom) {
	for _, child := range slices.Collect(n.ChildNodes()) {
		tags := slices.Clone(pending)
		for _, tag := range d.takeFormats(child) {
			if nests := tag == atom.Sup || tag == atom.Sub; !slices.Contains(tags, tag) && (nests || !slices.Contains(active, tag)) {
				tags = append(tags, tag)
			}
		}
		switch {
		case child.Type == html.TextNode && strings.TrimSpace(child.Data) == "", child.DataAtom == atom.Input:
		case attribute(child, formulaKey) != "":
		case isCode(child):
			d.formatsInCode(child)
			if child.DataAtom != atom.Pre {
				wrap(child, tags)
			}
		case len(tags) == 0 || breaksLine(child) || find(child, breaksLine) != nil:
			d.applyFormats(child, active, tags)
		default:
			d.applyFormats(child, slices.Concat(active, tags), nil)
			wrap(child, tags)
		}
	}
}

// takeFormats returns the formats that an element gives its text. A formatting element becomes a span.
func (d *Document) takeFormats(n *html.Node) []atom.Atom {
	css := attribute(n, "style")
	tags := formatsOf(css)
	for class := range strings.FieldsSeq(attribute(n, "class")) {
		tags = append(tags, d.classes[class].formats...)
	}
	if n.DataAtom != atom.Span && n.DataAtom != atom.Font { // browsers copy the weight of headings as a style
		tags = slices.DeleteFunc(tags, func(tag atom.Atom) bool { return tag != atom.Del })
	}
	if tag, ok := formats[n.DataAtom]; ok {
		if tag != atom.Strong || !normalWeight.MatchString(css) {
			tags = append(tags, tag)
		}
		rename(n, atom.Span)
	}
	return tags
}

// formatsInCode spells out the formats that change what code means, as it can hold no markup.
func (d *Document) formatsInCode(code *html.Node) {
	signs := map[atom.Atom][2]string{atom.Sup: {"^(", ")"}, atom.Sub: {"_(", ")"}, atom.Del: {"~~", "~~"}}
	for _, n := range slices.Collect(code.Descendants()) {
		for _, tag := range d.takeFormats(n) {
			if around, ok := signs[tag]; ok {
				n.InsertBefore(text(around[0]), n.FirstChild)
				n.AppendChild(text(around[1]))
				break
			}
		}
	}
}

func wrap(n *html.Node, tags []atom.Atom) {
	for _, tag := range tags {
		outer := element(tag)
		n.Parent.InsertBefore(outer, n)
		n.Parent.RemoveChild(n)
		outer.AppendChild(n)
	}
}

func isCode(n *html.Node) bool {
	return slices.Contains([]atom.Atom{atom.Pre, atom.Code, atom.Kbd, atom.Samp, atom.Tt, atom.Var}, n.DataAtom)
}

func breaksLine(n *html.Node) bool {
	return isBlock(n) || isCell(n) || n.DataAtom == atom.Pre || n.DataAtom == atom.Br || n.DataAtom == atom.Hr || n.DataAtom == atom.Dt
}

// renderFormat writes a format as HTML where Markdown lacks it, or would not recognize its delimiters.
func renderFormat(ctx converter.Context, w converter.Writer, n *html.Node) converter.RenderStatus {
	tag, ok := formats[n.DataAtom]
	if !ok || tag != atom.Sup && tag != atom.Sub && tag != atom.Mark && isDelimited(n) {
		return converter.RenderTryNext
	}
	var content bytes.Buffer
	ctx.RenderChildNodes(ctx, &content, n)
	if words := content.String(); strings.TrimSpace(words) == "" {
		w.WriteString(words)
	} else if tag == atom.Mark && isDelimited(n) && words == strings.Trim(words, "= \u00a0") {
		w.WriteString("==" + words + "==")
	} else {
		w.WriteString("<" + tag.String() + ">" + words + "</" + tag.String() + ">")
	}
	return converter.RenderSuccess
}

// separateCode keeps the backticks of adjacent code spans apart.
func separateCode(_ converter.Context, w converter.Writer, n *html.Node) converter.RenderStatus {
	if before := n.PrevSibling; before != nil && isCode(n) && isCode(before) && !breaksLine(n) && !breaksLine(before) {
		w.WriteString("<!-- -->")
	}
	return converter.RenderTryNext
}

// isDelimited reports whether CommonMark's flanking rules surely let delimiters enclose n.
func isDelimited(n *html.Node) bool {
	first := func(s string) (rune, int) { return utf8.DecodeRuneInString(strings.TrimPrefix(s, escapeMark)) }
	flanks := func(outside, inside *html.Node, near, edge func(string) (rune, int)) bool {
		if outside == nil {
			return n.Parent.Parent == nil || breaksLine(n.Parent) || n.Parent.DataAtom == atom.A || n.Parent.DataAtom == atom.Body
		}
		if outside.Type != html.TextNode {
			return breaksLine(outside) || attribute(outside, asWritten) != ""
		}
		if r, _ := near(outside.Data); unicode.IsSpace(r) || strings.ContainsRune(`.,:;!?()"'`, r) {
			return true
		} else if !isWord(r) || inside == nil || inside.Type != html.TextNode {
			return false
		}
		r, _ := edge(inside.Data)
		return unicode.IsSpace(r) || isWord(r) && formats[n.Parent.DataAtom] == 0
	}
	return flanks(n.PrevSibling, n.FirstChild, utf8.DecodeLastRuneInString, first) && flanks(n.NextSibling, n.LastChild, first, utf8.DecodeLastRuneInString)
}
