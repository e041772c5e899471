package markdown

import (
	"bytes"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

// The lines of a formula may be blank, lack the indentation of their list, or look like a heading or a list. So
// the block in which a formula opens takes all its lines at once, before another block parser sees them.

// formulaParagraphs is goldmark's parser of paragraphs, which also keeps each formula in one paragraph.
type formulaParagraphs struct{ parser.BlockParser }

func (p formulaParagraphs) Open(parent ast.Node, reader text.Reader, pc parser.Context) (ast.Node, parser.State) {
	line, _ := reader.PeekLine()
	paragraph, state := p.BlockParser.Open(parent, reader, pc)
	if paragraph != nil {
		stateOf(pc).takeFormulas(paragraph, parent, line, reader)
	}
	return paragraph, state
}

func (p formulaParagraphs) Continue(paragraph ast.Node, reader text.Reader, pc parser.Context) parser.State {
	line, _ := reader.PeekLine()
	state := p.BlockParser.Continue(paragraph, reader, pc)
	if state&parser.Continue != 0 {
		stateOf(pc).takeFormulas(paragraph, paragraph.Parent(), line, reader)
	}
	return state
}

// takeFormulas adds to a paragraph the further lines of the formulas that its last line leaves open.
func (s *renderState) takeFormulas(paragraph, parent ast.Node, line []byte, reader text.Reader) {
	for opensLine := true; ; opensLine = false {
		begun, isOpen := s.openFormula(line)
		if !isOpen {
			return
		}
		begun.opensLine = begun.opensLine && opensLine
		ahead, found := s.linesAhead(begun, parent, reader)
		if !found {
			return
		}
		paragraph.Lines().AppendAll(ahead.lines)
		ahead.skip(reader)
		line = ahead.rest
	}
}

// openFormula returns the beginning of a display formula that does not end in its line.
func (s *renderState) openFormula(line []byte) (begun enclosed, isOpen bool) {
	if !bytes.Contains(line, []byte("$$")) && !bytes.Contains(line, []byte(`\[`)) && !bytes.Contains(line, []byte(environmentStart)) {
		return begun, false
	}
	for i := 0; i < len(line); {
		d, opens := delimitersAt(line[i:])
		if !opens || d.open == `\(` {
			i += s.tokenLength(line, i)
			continue
		}
		begun = enclosed{delimiters: d, content: line[i+len(d.open):], opensLine: util.IsBlank(line[:i])}
		end, closes := d.find(begun.content)
		if end < 0 {
			return begun, true
		}
		i += len(d.open)
		begun.content = begun.content[:end]
		if closes && s.isFormula(begun, nil) {
			i += end + len(d.close)
		}
	}
	return begun, false
}

// tokenLength returns how many bytes from a place on can open no display formula.
func (s *renderState) tokenLength(line []byte, at int) int {
	rest := line[at:]
	switch rest[0] {
	case '\\':
		return 2
	case '`':
		ticks := runLength(rest)
		end := bytes.Index(rest[ticks:], rest[:ticks])
		if end < 0 {
			s.budget.spend(len(rest))
			return ticks
		}
		return 2*ticks + end
	case '$':
		if signs := runLength(rest); signs > 1 {
			return signs
		}
		before := ' '
		if at > 0 {
			before = rune(line[at-1])
		}
		return max(1, s.inlineFormula(rest, before))
	}
	return 1
}

// formulaLines are the lines of a formula after its first one.
type formulaLines struct {
	lines []text.Segment // without blank ones, and without the marks of quotations
	count int            // with blank ones
	last  []byte         // the last line up to the closing delimiter
	rest  []byte         // what follows that
}

// skip moves the reader from the first line of the formula to the end of its last one.
func (f formulaLines) skip(reader text.Reader) {
	for range f.count {
		reader.AdvanceLine()
	}
	reader.AdvanceToEOL()
}

// linesAhead looks for the end of a formula that begins in the reader's line. It does not move the reader.
func (s *renderState) linesAhead(formula enclosed, parent ast.Node, reader text.Reader) (ahead formulaLines, found bool) {
	source, quotations := reader.Source(), quotationDepth(parent)
	formula.content = bytes.Clone(formula.content)
	_, at := reader.Position()
	for whole := range bytes.Lines(source[at.Stop:]) {
		s.budget.spend(costLine + len(whole))
		line := withoutQuotationMarks(whole, quotations)
		at = text.NewSegment(at.Stop+len(whole)-len(line), at.Stop+len(whole))
		ahead.count++
		if ahead.count >= maxFormulaLines || isFence(line) {
			break
		}
		if util.IsBlank(line) {
			formula.hasBlankLine = true
			continue
		}
		ahead.lines = append(ahead.lines, at)
		end, closes := formula.find(line)
		if end < 0 {
			formula.content = append(formula.content, line...)
			continue
		}
		ahead.last, ahead.rest = line[:end], line[end+len(formula.close):]
		formula.content = append(formula.content, ahead.last...)
		return ahead, closes && s.isFormula(formula, source)
	}
	return ahead, false
}

// quotationDepth counts the quotations that a block is, or is in.
func quotationDepth(block ast.Node) (depth int) {
	for ; block != nil; block = block.Parent() {
		if _, isQuotation := block.(*ast.Blockquote); isQuotation {
			depth++
		}
	}
	return depth
}

func withoutQuotationMarks(line []byte, depth int) []byte {
	for range depth {
		rest, isQuoted := bytes.CutPrefix(bytes.TrimLeft(line, " \t"), []byte(">"))
		if !isQuoted {
			break
		}
		line = bytes.TrimPrefix(rest, []byte(" "))
	}
	return line
}

func isFence(line []byte) bool {
	line = bytes.TrimLeft(line, " \t")
	return bytes.HasPrefix(line, []byte("```")) || bytes.HasPrefix(line, []byte(":::"))
}

// mathBlockParser reads a formula that is a block of its own, between two lines of $$.
type mathBlockParser struct{}

func (mathBlockParser) Trigger() []byte { return []byte("$") }

func (mathBlockParser) Open(parent ast.Node, reader text.Reader, pc parser.Context) (ast.Node, parser.State) {
	line, _ := reader.PeekLine()
	if string(bytes.TrimSpace(line)) != "$$" {
		return nil, parser.NoChildren
	}
	begun := enclosed{delimiters: delimiters{"$$", "$$"}, content: []byte("\n"), opensLine: true}
	ahead, found := stateOf(pc).linesAhead(begun, parent, reader)
	if !found || !util.IsBlank(ahead.last) || !util.IsBlank(ahead.rest) {
		return nil, parser.NoChildren
	}
	block := ast.NewFencedCodeBlock(nil)
	block.SetAttributeString("math", true)
	block.Lines().AppendAll(ahead.lines[:len(ahead.lines)-1])
	ahead.skip(reader)
	return block, parser.NoChildren
}

func (mathBlockParser) Continue(ast.Node, text.Reader, parser.Context) parser.State {
	return parser.Close
}

func (mathBlockParser) Close(ast.Node, text.Reader, parser.Context) {}
func (mathBlockParser) CanInterruptParagraph() bool                 { return false }
func (mathBlockParser) CanAcceptIndentedLine() bool                 { return false }
