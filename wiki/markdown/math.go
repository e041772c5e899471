package markdown

import (
	"bytes"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/renderer"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

// maxFormulaLines bounds the search for the end of a formula.
const maxFormulaLines = 500

// delimiters enclose a formula that may have several lines. Each has two bytes.
type delimiters struct{ open, close string }

// delimitersAt returns those with which a text begins.
func delimitersAt(line []byte) (delimiters, bool) {
	switch string(line[:min(len(line), 2)]) {
	case "$$":
		return delimiters{"$$", "$$"}, !bytes.HasPrefix(line[2:], []byte("$"))
	case `\[`:
		return delimiters{`\[`, `\]`}, true
	case `\(`:
		return delimiters{`\(`, `\)`}, true
	}
	return delimiters{}, false
}

// find returns the place of the first of the delimiters that no backslash escapes, or -1, and whether it closes.
func (d delimiters) find(line []byte) (at int, closes bool) {
	for i := 0; i+1 < len(line); i++ {
		if pair := string(line[i : i+2]); pair == d.close || pair == d.open {
			return i, pair == d.close
		}
		if line[i] == '\\' {
			i++
		}
	}
	return -1, false
}

// mathParser marks formulas for the browser to set: $x^*$, $$x^*$$, \(x^*\) and \[x^*\]. All these signs have
// other uses, so the content decides; see mathclues.go.
type mathParser struct{}

func (mathParser) Trigger() []byte { return []byte(`$\`) }

func (mathParser) Parse(parent ast.Node, block text.Reader, pc parser.Context) ast.Node {
	s := stateOf(pc)
	line, at := block.PeekLine()
	if d, ok := delimitersAt(line); ok {
		number, place := block.Position()
		opensLine := at.Start == parent.Lines().At(number).Start
		if formula := s.readFormula(block, enclosed{delimiters: d, opensLine: opensLine}); formula != nil {
			return formula
		}
		block.SetPosition(number, place)
	}
	if line[0] != '$' {
		return nil
	}
	if signs := runLength(line); signs > 1 { // none of them begins another formula
		block.Advance(signs)
		return ast.NewTextSegment(at.WithStop(at.Start + signs))
	}
	length := s.inlineFormula(line, block.PrecendingCharacter())
	if length == 0 {
		return nil
	}
	block.Advance(length)
	return newMath(at.WithStop(at.Start + length))
}

// runLength returns how often a text begins with its first byte.
func runLength(line []byte) int {
	return len(line) - len(bytes.TrimLeft(line, string(line[:1])))
}

// readFormula reads from an opening delimiter to the closing one. If that is no formula, it returns nil and
// leaves the reader anywhere.
func (s *renderState) readFormula(block text.Reader, found enclosed) ast.Node {
	var parts []text.Segment
	d := found.delimiters
	for skip := len(d.open); len(parts) < maxFormulaLines; skip = 0 {
		line, part := block.PeekLine()
		if line == nil {
			return nil
		}
		end, closes := d.find(line[skip:])
		if end < 0 {
			s.budget.spend(costLine + len(line))
			found.content = append(found.content, line[skip:]...)
			parts = append(parts, part)
			block.AdvanceLine()
			continue
		}
		found.content = append(found.content, line[skip:skip+end]...)
		if !closes || !s.isFormula(found, block.Source()) {
			return nil
		}
		end += skip + len(d.close)
		block.Advance(end)
		return newMath(append(parts, part.WithStop(part.Start+end-part.Padding))...)
	}
	return nil
}

// inlineFormula returns the length of the $formula$ with which a line begins, or 0.
func (s *renderState) inlineFormula(line []byte, before rune) int {
	end, scanned := closingDollar(line)
	s.budget.spend(costStep * scanned)
	if end < 2 {
		return 0
	}
	if bytes.ContainsAny(line[2:max(2, end-1)], "`") || line[end-1] == '`' && line[1] != '`' { // the second $ is in code
		return 0
	}
	if !isInlineFormula(before, line[1:end], line[end+1:]) {
		return 0
	}
	return end + 1
}

// closingDollar returns the place of the $ that pairs with the first byte of a line, or -1, and how far it has
// looked. A $ in braces, as in \text{if $x$ is odd}, counts only if no other does.
func closingDollar(line []byte) (at, scanned int) {
	first, depth := -1, 0
	for i := 1; i < len(line); i++ {
		switch char := line[i]; {
		case char == '\\':
			i++
		case char == '{':
			depth++
		case char == '}':
			depth--
		case char == '$' && depth <= 0:
			return i, i
		case char == '$' && first < 0:
			first = i
		}
	}
	return first, len(line)
}

// mathSpan holds the source of a formula as raw text, with its delimiters.
type mathSpan struct{ ast.BaseInline }

var kindMath = ast.NewNodeKind("Math")

func newMath(lines ...text.Segment) ast.Node {
	n := &mathSpan{}
	for _, line := range lines {
		n.AppendChild(n, ast.NewRawTextSegment(line))
	}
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
