package markdown

import (
	"bytes"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	extast "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/renderer"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

// tables are GitHub's, with three differences: a table needs a bar, formulas, links and code may keep their bars, and
// cells beyond those of the header stay in the last cell instead of being dropped.
type tables struct{ parser.ParagraphTransformer }

// Extend implements goldmark.Extender.
func (tables) Extend(m goldmark.Markdown) {
	m.Parser().AddOptions(
		parser.WithParagraphTransformers(util.Prioritized(tables{extension.NewTableParagraphTransformer()}, 200)),
		parser.WithASTTransformers(util.Prioritized(extension.NewTableASTTransformer(), 0)),
	)
	html := extension.NewTableHTMLRenderer(extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute))
	m.Renderer().AddOptions(renderer.WithNodeRenderers(util.Prioritized(html, 500)))
}

// Transform implements parser.ParagraphTransformer.
func (t tables) Transform(node *ast.Paragraph, reader text.Reader, pc parser.Context) {
	source, parent, next := reader.Source(), node.Parent(), node.NextSibling()
	lines := node.Lines()
	at, found := findDelimiterRow(lines, source)
	if !found {
		return
	}
	reader = stateOf(pc).hideEnclosedBars(lines.At(at), lines.Sliced(at-1, lines.Len()), reader)
	t.ParagraphTransformer.Transform(node, reader, pc)
	table := parent.LastChild()
	if next != nil {
		table = next.PreviousSibling()
	}
	if table.Kind() != extast.KindTable {
		return
	}
	for row := table.FirstChild(); row != nil; row = row.NextSibling() {
		if cell := row.LastChild(); cell != nil && cell.Lines().Len() == 1 {
			last := cell.Lines().At(0)
			surplus, _, _ := bytes.Cut(source[last.Stop:], []byte("\n"))
			cell.Lines().Set(0, last.WithStop(last.Stop+len(bytes.TrimRight(surplus, "| \t\r"))))
		}
	}
}

// findDelimiterRow returns the first row of hyphens, and whether it has a bar, or stands below a row that
// begins with one.
func findDelimiterRow(lines *text.Segments, source []byte) (index int, found bool) {
	for i := 1; i < lines.Len(); i++ {
		above, at := lines.At(i-1), lines.At(i)
		if line := at.Value(source); len(bytes.Trim(line, " \t\r\n|:-")) == 0 && bytes.IndexByte(line, '-') >= 0 {
			return i, bytes.IndexByte(line, '|') >= 0 || bytes.HasPrefix(bytes.TrimSpace(above.Value(source)), []byte("|"))
		}
	}
	return 0, false
}
