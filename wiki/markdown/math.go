package markdown

import (
	"bytes"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

// mathParser keeps formulas, $x^*$ and $$x^*$$, as they were written. A $ before a space, or behind one, is a sign of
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
	block.Advance(end + 1)
	return ast.NewRawTextSegment(at.WithStop(at.Start + end + 1))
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
			return ast.NewRawTextSegment(text.NewSegment(at.Start, part.Start+end))
		}
		last = part.Stop
		block.AdvanceLine()
	}
}
