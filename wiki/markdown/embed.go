package markdown

import (
	"bytes"
	"errors"
	"strconv"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/renderer"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

const (
	// maxEmbedDepth is how many pages can embed one another. Deeper ones are links.
	maxEmbedDepth = 3
	// maxEmbedded is the greatest length of the HTML of all pages that a page embeds. Further
	// ones are links.
	maxEmbedded = 1 << 20
	// embedSteps is the budget of all embedded pages together. The page itself has its own.
	embedSteps = budgetSteps / 2
)

// unresolvedNotice stands above the text of a [Source] that is unresolved. Package render translates it.
const unresolvedNotice = `<p class="callout warn">This embedded page has several versions. Open it to check them.</p>` + "\n"

// embeds shows the text of other pages, or a part of it, in place of ![[Page#Heading]].
type embeds struct{ *Renderer }

// embed is a page that stands between the blocks of another one. Its child is the link to
// the page.
type embed struct {
	ast.BaseBlock
	state         *renderState
	page, heading string
	html          []byte
}

var kindEmbed = ast.NewNodeKind("Embed")

// Kind implements ast.Node.
func (*embed) Kind() ast.NodeKind { return kindEmbed }

// Dump implements ast.Node.
func (n *embed) Dump(source []byte, level int) { ast.DumpHelper(n, source, level, nil, nil) }

// embedCount counts the pages that a page embeds, with those that they embed.
type embedCount struct {
	pages int
	bytes int  // of their HTML
	steps int  // that are left for them
	tags  bool // an author wrote tags, which may not match
}

// insert is HTML that is safe already, and its place in the output.
type insert struct {
	at   int
	html []byte
}

// embeddedLink is a link that stands for an embedded page.
type embeddedLink struct {
	link          *ast.Link
	page, heading string
}

// Extend implements goldmark.Extender.
func (e embeds) Extend(m goldmark.Markdown) {
	m.Parser().AddOptions(parser.WithASTTransformers(util.Prioritized(e, 550)))
	m.Renderer().AddOptions(renderer.WithNodeRenderers(util.Prioritized(e, 500)))
}

// Transform takes embedded pages out of their paragraphs. Those in a table, a heading or
// emphasis stay links.
func (embeds) Transform(_ *ast.Document, reader text.Reader, pc parser.Context) {
	s := stateOf(pc)
	for i := len(s.embeds) - 1; i >= 0; i-- { // from the last one, so each node moves once
		e := s.embeds[i]
		paragraph := e.link.Parent()
		if paragraph == nil || paragraph.Kind() != ast.KindParagraph && paragraph.Kind() != ast.KindTextBlock {
			continue
		}
		parent := paragraph.Parent()
		n := &embed{state: s, page: e.page, heading: e.heading}
		rest := ast.Node(ast.NewParagraph())
		if paragraph.Kind() == ast.KindTextBlock {
			rest = ast.NewTextBlock()
		}
		for next := e.link.NextSibling(); next != nil; next = e.link.NextSibling() {
			rest.AppendChild(rest, next)
		}
		n.AppendChild(n, e.link)
		parent.InsertAfter(parent, paragraph, n)
		if !isBlank(rest, reader.Source()) {
			parent.InsertAfter(parent, n, rest)
		}
		if last, ok := paragraph.LastChild().(*ast.Text); ok {
			last.SetSoftLineBreak(false)
		}
		if isBlank(paragraph, reader.Source()) {
			parent.RemoveChild(parent, paragraph)
		}
	}
}

// isBlank reports whether a paragraph shows nothing.
func isBlank(paragraph ast.Node, source []byte) bool {
	for n := paragraph.FirstChild(); n != nil; n = n.NextSibling() {
		if words, ok := n.(*ast.Text); !ok || !util.IsBlank(words.Segment.Value(source)) {
			return false
		}
	}
	return true
}

// RegisterFuncs implements renderer.NodeRenderer.
func (e embeds) RegisterFuncs(r renderer.NodeRendererFuncRegisterer) { r.Register(kindEmbed, e.render) }

func (e embeds) render(w util.BufWriter, _ []byte, node ast.Node, entering bool) (ast.WalkStatus, error) {
	n := node.(*embed)
	if entering {
		begin := "<p>"
		if n.html = e.embedded(n.state, n.page, n.heading); n.html != nil {
			begin = `<div class="embed">`
			n.FirstChild().SetAttributeString("class", []byte("wikilink from"))
		}
		_, err := w.WriteString(begin)
		return ast.WalkContinue, err
	}
	if n.html == nil {
		_, err := w.WriteString("</p>\n")
		return ast.WalkContinue, err
	}
	_ = w.WriteByte('\n')
	err := w.Flush()
	n.state.inserts = append(n.state.inserts, insert{len(n.state.out.bytes), n.html})
	_, _ = w.WriteString("</div>\n") // an error stays in w
	return ast.WalkContinue, err
}

// embedded returns the HTML of a page or of its part with a heading. It returns nil if the
// part is missing or if a limit is reached.
func (r *Renderer) embedded(s *renderState, page, heading string) []byte {
	if !s.mayEmbed(page) {
		return nil
	}
	count := s.embedded
	if count.steps -= costEmbed; count.steps < 0 {
		return nil
	}
	source, err := s.links.Read(s.budget.ctx, page)
	if err != nil {
		panic(abort{err})
	}
	page = source.Links.Page() // it may have been renamed
	s.doc.Embedded[page] = source.Version
	if !s.mayEmbed(page) {
		return nil
	}
	count.pages++
	inner := newState(s.budget.ctx, source.Links)
	inner.around, inner.embedded, inner.part = s, count, heading
	inner.lineBreaks = s.lineBreaks
	inner.doc.Pages, inner.doc.Embedded = s.doc.Pages, s.doc.Embedded
	inner.notes = strconv.Itoa(count.pages) + "-"
	inner.budget.left = count.steps/2 - len(source.Text) // the pages that it embeds need some, too
	inner.budget.next = inner.budget.left
	count.steps /= 2
	html, err := r.format(WithoutProperties(source.Text), inner)
	count.steps += max(inner.budget.left, 0)
	if err != nil && !errors.Is(err, errTooComplex) && !errors.Is(err, errNoPart) {
		panic(abort{err})
	}
	if err != nil || count.bytes+len(html) > maxEmbedded {
		return nil
	}
	if inner.policy = r.embed; s.policy == r.part {
		inner.policy = r.part
	}
	var out bytes.Buffer
	if source.IsUnresolved {
		out.WriteString(unresolvedNotice)
	}
	if err := inner.sanitize(&out, html); err != nil {
		panic(abort{err})
	}
	html = balance(out.Bytes())
	count.bytes += len(html)
	return html
}

// mayEmbed is false for a page that would lie too deep, or within itself.
func (s *renderState) mayEmbed(page string) bool {
	depth := 0
	for outer := s; outer != nil; outer = outer.around {
		if depth++; depth > maxEmbedDepth || outer.links.Page() == page {
			return false
		}
	}
	return true
}

// footnotePrefix begins the ids of the footnotes of an embedded page.
func footnotePrefix(n ast.Node) []byte {
	if document := n.OwnerDocument(); document != nil {
		if prefix, ok := document.AttributeString("notes"); ok {
			return []byte(prefix.(string))
		}
	}
	return nil
}

// footnotes adds footnotes, whose ids differ between a page and those that it embeds.
func footnotes() goldmark.Extender {
	return extension.NewFootnote(extension.WithFootnoteIDPrefixFunction(footnotePrefix))
}
