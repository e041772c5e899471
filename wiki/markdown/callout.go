package markdown

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/renderer"
	"github.com/yuin/goldmark/renderer/html"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// callouts shows a quotation that begins with [!type] as a box with a title. A - or +
// behind the type makes a box that readers can fold.
type callouts struct{}

// calloutStart matches the first line of a callout. Obsidian allows options behind "|".
// SilverBullet writes **note**, and GitHub has had **Note** on a line of its own.
var calloutStart = lazyregexp.New(`^[ \t]*(?:\[!([^\[\]|\n]{1,40})(?:\|[^\[\]\n]{0,100})?\]([+-]?)[ \t]*|` +
	`\*\*(note|info|tip|success|warning|danger|error)\*\*[ \t]+|\*\*(Note|Important|Warning)\*\*\s*$)`)

// calloutLooks are the classes of the types. All other types look like a note.
var calloutLooks = map[string]string{
	"tip": " good", "hint": " good", "important": " good", "success": " good", "check": " good", "done": " good",
	"warning": " warn", "caution": " warn", "attention": " warn",
	"danger": " bad", "error": " bad", "bug": " bad", "failure": " bad", "fail": " bad", "missing": " bad",
}

var kindCalloutTitle = ast.NewNodeKind("CalloutTitle")

// calloutTitle is the first block of a callout.
type calloutTitle struct {
	ast.BaseBlock
	class string
	fold  string // "", "-" for a closed callout, or "+" for an open one
	words string // the name of the type, if the author wrote no title
}

// newCalloutTitle returns the title of a callout. Without words, it shows the name of the type.
func newCalloutTitle(kind, fold string, words text.Segment) *calloutTitle {
	title := &calloutTitle{class: "callout" + calloutLooks[kind], fold: fold}
	if !words.IsEmpty() {
		title.Lines().Append(words)
	} else {
		letter, size := utf8.DecodeRuneInString(kind)
		title.words = string(unicode.ToUpper(letter)) + strings.ReplaceAll(kind[size:], "-", " ")
	}
	return title
}

// Kind implements ast.Node.
func (*calloutTitle) Kind() ast.NodeKind { return kindCalloutTitle }

// Dump implements ast.Node.
func (n *calloutTitle) Dump(source []byte, level int) { ast.DumpHelper(n, source, level, nil, nil) }

// Extend implements goldmark.Extender.
func (c callouts) Extend(m goldmark.Markdown) {
	m.Parser().AddOptions(parser.WithParagraphTransformers(util.Prioritized(c, 50), util.Prioritized(blockNames{}, 60)))
	m.Renderer().AddOptions(renderer.WithNodeRenderers(util.Prioritized(c, 500)))
}

// Transform makes a title of the first line of a quotation.
func (callouts) Transform(node *ast.Paragraph, reader text.Reader, pc parser.Context) {
	quotation, lines := node.Parent(), node.Lines()
	if quotation.Kind() != ast.KindBlockquote || node.PreviousSibling() != nil {
		return
	}
	first := lines.At(0)
	line := first.Value(reader.Source())
	found := calloutStart.FindSubmatch(line)
	if found == nil {
		return
	}
	stateOf(pc).budget.spend(5 * costNode)
	kind := strings.ToLower(strings.TrimSpace(string(found[1]) + string(found[3]) + string(found[4])))
	words := first.WithStart(min(first.Start+len(found[0]), first.Stop))
	title := newCalloutTitle(kind, string(found[2]), words.TrimRightSpace(reader.Source()))
	quotation.InsertBefore(quotation, node, title)
	if lines.Len() == 1 {
		quotation.RemoveChild(quotation, node)
		return
	}
	lines.SetSliced(1, lines.Len())
}

// RegisterFuncs implements renderer.NodeRenderer.
func (c callouts) RegisterFuncs(r renderer.NodeRendererFuncRegisterer) {
	r.Register(ast.KindBlockquote, c.renderQuotation)
	r.Register(kindCalloutTitle, c.renderTitle)
}

func (callouts) renderQuotation(w util.BufWriter, _ []byte, n ast.Node, entering bool) (ast.WalkStatus, error) {
	element, attributes := "blockquote", ""
	if title, ok := n.FirstChild().(*calloutTitle); ok {
		element, attributes = "div", ` class="`+title.class+`"`
		if title.fold != "" {
			element = "details"
		}
		if title.fold == "+" {
			attributes += ` open=""`
		}
	}
	if !entering {
		_, err := w.WriteString("</" + element + ">\n")
		return ast.WalkContinue, err
	}
	_, err := w.WriteString("<" + element + attributes)
	html.RenderAttributes(w, n, html.BlockquoteAttributeFilter)
	_ = w.WriteByte('>') // an error stays in w
	if element == "blockquote" && n.Attributes() == nil {
		_ = w.WriteByte('\n')
	}
	return ast.WalkContinue, err
}

func (callouts) renderTitle(w util.BufWriter, _ []byte, n ast.Node, entering bool) (ast.WalkStatus, error) {
	title, tag := n.(*calloutTitle), "b>"
	if title.fold != "" {
		tag = "summary>"
	}
	if !entering {
		_, err := w.WriteString(string(util.EscapeHTML([]byte(title.words))) + "</" + tag + "\n")
		return ast.WalkContinue, err
	}
	_, err := w.WriteString("<" + tag)
	return ast.WalkContinue, err
}
