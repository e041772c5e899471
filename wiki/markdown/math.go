package markdown

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/renderer"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

// mathParser marks formulas, $x^*$ and $$x^*$$, for the browser to set. A $ before a space, or behind one, is a sign of
// its own, and so is one with a number behind: $5 and $10.
type mathParser struct{}

func (mathParser) Trigger() []byte { return []byte("$") }

func (mathParser) Parse(parent ast.Node, block text.Reader, pc parser.Context) ast.Node {
	line, at := block.PeekLine()
	if bytes.HasPrefix(line, []byte("$$")) {
		return formula(parent, block, pc)
	}
	end := bytes.IndexByte(line[1:], '$') + 1
	if end < 2 || util.IsSpace(line[1]) || util.IsSpace(line[end-1]) || end+1 < len(line) && util.IsNumeric(line[end+1]) {
		return nil
	}
	if bytes.ContainsAny(line[2:max(2, end-1)], "`") || line[end-1] == '`' && line[1] != '`' { // the second $ is in code
		return nil
	}
	before := block.PrecendingCharacter()
	if isPriceOrVariable(before, line[end-1], line[end+1:]) {
		return nil
	}
	block.Advance(end + 1)
	return newMath(at.WithStop(at.Start + end + 1))
}

// formula reads $$ … $$, which can have several lines.
func formula(parent ast.Node, block text.Reader, pc parser.Context) ast.Node {
	_, at := block.PeekLine()
	for begin, last := 2, at.Start; ; begin = 0 {
		line, part := block.PeekLine()
		if line == nil || part.Start != last { // in a quotation, marks stand between the lines
			stateOf(pc).budget.spend(rest(parent, at))
			return nil
		}
		if end := bytes.Index(line[begin:], []byte("$$")); end >= 0 {
			end += begin + 2
			block.Advance(end)
			return newMath(text.NewSegment(at.Start, part.Start+end))
		}
		last = part.Stop
		block.AdvanceLine()
	}
}

// isPriceOrVariable tells 5$/10$ and $HOME/$USER from a formula, by what is before it, last in it, and after it.
func isPriceOrVariable(before rune, last byte, after []byte) bool {
	if before < utf8.RuneSelf && util.IsAlphaNumeric(byte(before)) || last == '\\' {
		return true
	}
	return len(after) > 0 && (after[0] == '{' || after[0] == '/' && util.IsNumeric(last) || 'A' <= after[0] && after[0] <= 'Z' ||
		util.IsAlphaNumeric(after[0]) && strings.IndexByte("/:=,.-_", last) >= 0)
}

// mathSpan holds the source of a formula as raw text, with its dollar signs.
type mathSpan struct{ ast.BaseInline }

var kindMath = ast.NewNodeKind("Math")

func newMath(source text.Segment) ast.Node {
	n := &mathSpan{}
	n.AppendChild(n, ast.NewRawTextSegment(source))
	return n
}

func (*mathSpan) Kind() ast.NodeKind { return kindMath }

func (n *mathSpan) Dump(source []byte, level int) { ast.DumpHelper(n, source, level, nil, nil) }

// RegisterFuncs implements renderer.NodeRenderer.
func (mathParser) RegisterFuncs(r renderer.NodeRendererFuncRegisterer) {
	r.Register(kindMath, func(w util.BufWriter, _ []byte, _ ast.Node, entering bool) (ast.WalkStatus, error) {
		tag := `<span class="math">`
		if !entering {
			tag = "</span>"
		}
		_, err := w.WriteString(tag)
		return ast.WalkContinue, err
	})
}

// mathBlockParser reads the lines between two lines of $$, so that one that begins with - or = stays in the formula.
type mathBlockParser struct{}

func (mathBlockParser) Trigger() []byte { return []byte("$") }

func (mathBlockParser) Open(_ ast.Node, reader text.Reader, _ parser.Context) (ast.Node, parser.State) {
	line, at := reader.PeekLine()
	if string(bytes.TrimSpace(line)) != "$$" {
		return nil, parser.NoChildren
	}
	for next := range bytes.Lines(reader.Source()[at.Stop:]) {
		if bare := bytes.Trim(next, "> \t\n"); string(bare) == "$$" {
			block := ast.NewFencedCodeBlock(nil)
			block.SetAttributeString("math", true)
			reader.AdvanceToEOL()
			return block, parser.NoChildren
		} else if len(bare) == 0 || bytes.Contains(bare, []byte("$$")) {
			break
		}
	}
	return nil, parser.NoChildren
}

func (mathBlockParser) Continue(block ast.Node, reader text.Reader, _ parser.Context) parser.State {
	line, at := reader.PeekLine()
	reader.AdvanceToEOL()
	if string(bytes.Trim(line, "> \t\n")) == "$$" {
		return parser.Close
	}
	block.Lines().Append(at)
	return parser.Continue | parser.NoChildren
}

func (mathBlockParser) Close(ast.Node, text.Reader, parser.Context) {}
func (mathBlockParser) CanInterruptParagraph() bool                 { return false }
func (mathBlockParser) CanAcceptIndentedLine() bool                 { return false }
