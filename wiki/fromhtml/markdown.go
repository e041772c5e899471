package fromhtml

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/JohannesKaufmann/html-to-markdown/v2/converter"
	"github.com/JohannesKaufmann/html-to-markdown/v2/marker"
	"github.com/JohannesKaufmann/html-to-markdown/v2/plugin/base"
	"github.com/JohannesKaufmann/html-to-markdown/v2/plugin/commonmark"
	"github.com/JohannesKaufmann/html-to-markdown/v2/plugin/strikethrough"
	"github.com/JohannesKaufmann/html-to-markdown/v2/plugin/table"
	"golang.org/x/net/html"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/page"
)

// Markdown returns the text, which ends with a line break unless it is empty. Call it once,
// as it changes the document.
func (d *Document) Markdown(names Names) (string, error) {
	d.countHidden(d.content)
	d.countColors()
	markBlockCells(d.content, false)
	labelLists(d.content, noList)
	d.placeBookmarks()
	nameLanguages(d.content)
	splitCode(d.content)
	d.applyFormats(d.content, nil, nil)
	d.prepare(d.content, names, false)
	joinTexts(d.content)
	if length(d.content, 0) > page.MaxText {
		return "", ErrTooLarge
	}
	c := converter.NewConverter(converter.WithEscapeMode(converter.EscapeModeDisabled), converter.WithPlugins(
		base.NewBasePlugin(),
		commonmark.NewCommonmarkPlugin(
			commonmark.WithListEndComment(false),
			commonmark.WithLinkEmptyContentBehavior(commonmark.LinkBehaviorSkip), commonmark.WithLinkEmptyHrefBehavior(commonmark.LinkBehaviorSkip),
		),
		strikethrough.NewStrikethroughPlugin(),
		table.NewTablePlugin(
			table.WithHeaderPromotion(true), table.WithSkipEmptyRows(!d.ForEditor), table.WithPresentationTables(true),
			table.WithNewlineBehavior(table.NewlineBehaviorPreserve), table.WithCellPaddingBehavior(table.CellPaddingBehaviorMinimal),
		),
	))
	c.Register.RendererFor(asWritten, converter.TagTypeInline, func(_ converter.Context, w converter.Writer, n *html.Node) converter.RenderStatus {
		w.WriteString(n.Attr[0].Val)
		return converter.RenderSuccess
	}, converter.PriorityEarly)
	c.Register.Renderer(separateCode, converter.PriorityEarly)
	c.Register.Renderer(renderFormat, converter.PriorityEarly)
	c.Register.Renderer(renderHTMLTable, converter.PriorityEarly)
	c.Register.RendererFor("blockquote", converter.TagTypeBlock, renderQuote, converter.PriorityEarly)
	c.Register.PostRenderer(tidy, converter.PriorityLate-2) // while a block of code is one line
	if d.ForEditor {
		c.Register.PostRenderer(spellAsEditor, converter.PriorityLate-1)
	}
	source, err := c.ConvertNode(d.content)
	if err != nil {
		return "", fmt.Errorf("convert HTML: %w", err)
	}
	if len(source) == 0 {
		return "", nil
	}
	return escape(string(source)) + "\n", nil
}

var (
	blankLines = lazyregexp.New(`[ \t]*\n(\s*\n)+`)
	quoteLines = strings.NewReplacer("\n", "\n> ", string(marker.MarkerCodeBlockNewline), string(marker.MarkerCodeBlockNewline)+"> ")
)

// renderQuote replaces the library's renderer, which quotes only the first line of a code block.
func renderQuote(ctx converter.Context, w converter.Writer, n *html.Node) converter.RenderStatus {
	var b bytes.Buffer
	ctx.RenderChildNodes(ctx, &b, n)
	if content := strings.TrimSpace(b.String()); content != "" {
		w.WriteString("\n\n> " + quoteLines.Replace(blankLines.ReplaceAllString(content, "\n\n")) + "\n\n")
	}
	return converter.RenderSuccess
}

// item matches an item of a list, with its indent.
var item = lazyregexp.New(`^( *)(- |1\. )`)

// tidy drops spaces on blank lines, and the blank line before a list in a list.
func tidy(_ converter.Context, source []byte) []byte {
	var out []string
	for line := range strings.SplitSeq(string(source), "\n") {
		if strings.Trim(line, "> ") == "" {
			line = strings.TrimRight(line, " ")
		}
		if n := len(out); n > 1 && out[n-1] == "" {
			outer, inner := item.FindStringSubmatch(out[n-2]), item.FindStringSubmatch(line)
			if outer != nil && inner != nil && len(outer[1]) < len(inner[1]) {
				out = out[:n-1]
			}
		}
		out = append(out, line)
	}
	return []byte(strings.Join(out, "\n"))
}

// joinTexts makes one text of neighbours. The converter would take long for many.
func joinTexts(n *html.Node) {
	for child := n.FirstChild; child != nil; child = child.NextSibling {
		if child.Type != html.TextNode {
			joinTexts(child)
			continue
		}
		if child.NextSibling == nil || child.NextSibling.Type != html.TextNode {
			continue
		}
		var b strings.Builder
		b.WriteString(child.Data)
		for next := child.NextSibling; next != nil && next.Type == html.TextNode; next = child.NextSibling {
			b.WriteString(next.Data)
			n.RemoveChild(next)
		}
		child.Data = b.String()
	}
}

// length returns about how long the texts below n will be, with the indents of lists.
func length(n *html.Node, indent int) (sum int) {
	if isIndented(n) {
		indent += 2
	}
	for child := range n.ChildNodes() {
		if child.Type == html.TextNode {
			sum += len(child.Data) + indent*strings.Count(child.Data, "\n")
		} else {
			sum += indent + length(child, indent)
		}
	}
	return sum
}
