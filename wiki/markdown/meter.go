package markdown

import (
	"bytes"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// The meters charge the budget for what goldmark does, before it does it where
// the cost can explode. They never change the result.

// counts holds the costs of one render.
type counts struct {
	lines      int // lines of the paragraph that was transformed last
	footnotes  int
	pipes      int // escaped pipes in tables
	ticks      int // backquotes in tables
	delimiters int
	dead       int               // delimiters of the paragraph that neither open nor close
	closer     *parser.Delimiter // the delimiter whose opener goldmark searches
	passed     int               // number of the delimiter that this search has reached
	brackets   []bracket
}

// meters returns goldmark's default parsers, behind the meters and the filters of markup.go.
func meters() []parser.Option {
	var inline []util.PrioritizedValue
	for _, p := range parser.DefaultInlineParsers() {
		switch p.Priority {
		case 200:
			p.Value = linkMeter{p.Value.(parser.InlineParser), p.Value.(parser.CloseBlocker)}
		case 100:
			p.Value = spanMeter{p.Value.(parser.InlineParser)}
		case 300:
			p.Value = bracketedAddress{spanMeter{p.Value.(parser.InlineParser)}}
		case 400:
			p.Value = inlineMarkup{spanMeter{p.Value.(parser.InlineParser)}}
		}
		inline = append(inline, p)
	}
	blocks := parser.DefaultBlockParsers()
	for i, p := range blocks {
		if p.Value == parser.NewHTMLBlockParser() {
			blocks[i].Value = blockMarkup{parser.NewHTMLBlockParser()}
		}
		if p.Value == parser.NewFencedCodeBlockParser() {
			blocks[i].Value = recordedFences{parser.NewFencedCodeBlockParser()}
		}
		if p.Value == parser.NewParagraphParser() {
			blocks[i].Value = formulaParagraphs{parser.NewParagraphParser()}
		}
	}
	return []parser.Option{
		parser.WithInlineParsers(append(inline, util.Prioritized(extensionMeter{}, 0))...),
		parser.WithBlockParsers(append(blocks, util.Prioritized(blockMeter{}, 0))...),
		parser.WithParagraphTransformers(append(parser.DefaultParagraphTransformers(), util.Prioritized(paragraphMeter{}, 0))...),
		parser.WithASTTransformers(util.Prioritized(depthMeter{}, -1)),
	}
}

// lineMeter charges for the lines that block parsers read: one for each open block.
type lineMeter struct {
	text.Reader
	budget *budget
}

// PeekLine implements text.Reader.
func (r lineMeter) PeekLine() ([]byte, text.Segment) {
	r.budget.spend(costLine)
	return r.Reader.PeekLine()
}

// blockMeter charges for the blocks that may open, and bounds how deep they nest. For each
// level, goldmark reads the rest of the line.
type blockMeter struct{}

func (blockMeter) Trigger() []byte { return []byte(">-+*#[0123456789") }

func (blockMeter) Open(_ ast.Node, reader text.Reader, pc parser.Context) (ast.Node, parser.State) {
	line, _ := reader.PeekLine()
	s := stateOf(pc)
	s.budget.spend(2*costNode + len(line))
	if len(pc.OpenedBlocks()) > maxNesting {
		panic(abort{errTooComplex})
	}
	if at := pc.BlockOffset(); bytes.HasPrefix(line[max(at, 0):], []byte("[^")) {
		s.footnotes++
		s.budget.spend(5*costNode + costStep*s.footnotes) // goldmark sorts footnotes by insertion
	}
	return nil, parser.NoChildren
}

func (blockMeter) Continue(ast.Node, text.Reader, parser.Context) parser.State { return parser.Close }
func (blockMeter) Close(ast.Node, text.Reader, parser.Context)                 {}
func (blockMeter) CanInterruptParagraph() bool                                 { return true }
func (blockMeter) CanAcceptIndentedLine() bool                                 { return true }

// noDefinition matches a paragraph that begins with a bracket, but with no link
// reference definition.
var noDefinition = lazyregexp.New(`^\s*\[([^\[\]\\]|\\.)*(\[|\]([^:]|$))`)

// paragraphMeter charges for the cells of a table, because goldmark fills up short rows. It
// also charges for the lines in which goldmark searches for the parts of a definition.
type paragraphMeter struct{}

func (paragraphMeter) Transform(node *ast.Paragraph, reader text.Reader, pc parser.Context) {
	s, lines, source := stateOf(pc), node.Lines(), reader.Source()
	s.lines = lines.Len()
	first := lines.At(0)
	if line := first.Value(source); bytes.HasPrefix(bytes.TrimSpace(line), []byte("[")) && !noDefinition.Match(line) {
		s.budget.spend(costStep / 2 * s.lines * s.lines)
	}
	columns, pipes, ticks := 0, 0, 0
	for i := range lines.Len() {
		segment := lines.At(i)
		line := segment.Value(source)
		if len(bytes.Trim(line, " \t\r\n|:-")) == 0 {
			columns = max(columns, bytes.Count(line, []byte("|"))+1)
		}
		pipes += bytes.Count(line, []byte(`\|`))
		ticks += bytes.Count(line, []byte("`"))
	}
	if columns == 0 {
		return
	}
	s.budget.spendEach(int64(columns)*int64(lines.Len()), costNode)
	// goldmark searches for each escaped pipe of the page in each code span.
	s.pipes, s.ticks = s.pipes+pipes, s.ticks+ticks
	s.budget.spendEach(int64(pipes)*int64(s.ticks)+int64(ticks)*int64(s.pipes), costStep)
}

// depthMeter refuses deep trees before anything walks them by recursion.
type depthMeter struct{}

func (depthMeter) Transform(root *ast.Document, _ text.Reader, _ parser.Context) {
	if depth(root) > maxNesting {
		panic(abort{errTooComplex})
	}
}

// depth returns how deep the tree is, without recursion.
func depth(root ast.Node) int {
	deepest, level := 0, 0
	for n := root; n != nil; {
		deepest = max(deepest, level)
		if child := n.FirstChild(); child != nil {
			n = child
			level++
			continue
		}
		for n != nil && n.NextSibling() == nil {
			n = n.Parent()
			level--
		}
		if n != nil {
			n = n.NextSibling()
		}
	}
	return deepest
}
