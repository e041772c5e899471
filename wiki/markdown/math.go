package markdown

import (
	"bytes"

	"github.com/yuin/goldmark/ast"
	extast "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/renderer"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// maxFormulaLines bounds the search for the end of a formula.
const maxFormulaLines = 500

// delimiters enclose a formula that may have several lines.
type delimiters struct{ open, close string }

// environment matches the start of those that LaTeX sets as formulas without other delimiters.
var environment = lazyregexp.New(`^\\begin(\{(?:equation|align|alignat|gather|multline|eqnarray)\*?\})`)

const environmentStart = `\begin{`

// delimitersAt returns those with which a text begins.
func delimitersAt(line []byte) (delimiters, bool) {
	switch string(line[:min(len(line), 2)]) {
	case "$$":
		return delimiters{"$$", "$$"}, !bytes.HasPrefix(line[2:], []byte("$"))
	case `\[`:
		return delimiters{`\[`, `\]`}, true
	case `\(`:
		return delimiters{`\(`, `\)`}, true
	case environmentStart[:2]:
		if found := environment.FindSubmatch(line); found != nil {
			return delimiters{string(found[0]), `\end` + string(found[1])}, true
		}
	}
	return delimiters{}, false
}

// find returns the place of the first of the delimiters that no backslash escapes, or -1, and whether it closes.
func (d delimiters) find(line []byte) (at int, closes bool) {
	for i := 0; i+1 < len(line); i++ {
		if line[i] != '$' && line[i] != '\\' {
			continue
		}
		closes = bytes.HasPrefix(line[i:], []byte(d.close))
		if closes || bytes.HasPrefix(line[i:], []byte(d.open)) {
			return i, closes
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
	n := s.parseMath(parent, block)
	if n == nil || n.Kind() != kindMath || parent.Kind() != extast.KindTableCell {
		return n
	}
	formula := n.FirstChild().(*ast.Text) // a cell has one line
	return newMath(s.withoutBarEscapes(formula.Segment, block.Source())...)
}

// equationReference matches \eqref{label}, which LaTeX allows outside formulas.
var equationReference = lazyregexp.New(`^\\eqref\{[^{}\\\n]{1,100}\}`)

func (s *renderState) parseMath(parent ast.Node, block text.Reader) ast.Node {
	line, at := block.PeekLine()
	if length := len(equationReference.Find(line)); length > 0 {
		s.budget.spend(costNode)
		block.Advance(length)
		return newMath(at.WithStop(at.Start + length))
	}
	number, place := block.Position()
	if d, ok := delimitersAt(line); ok {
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
	if formula := s.readWrappedFormula(block); formula != nil {
		return formula
	}
	block.SetPosition(number, place)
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

// readWrappedFormula reads a $formula$ that has a command, and ends in a later line. If there is none, it
// returns nil and leaves the reader anywhere.
func (s *renderState) readWrappedFormula(block text.Reader) ast.Node {
	line, part := block.PeekLine()
	if len(line) < 2 || util.IsSpace(line[1]) {
		return nil
	}
	var content []byte
	var parts []text.Segment
	var search dollarSearch
	for from := 1; line != nil && len(parts) < maxFormulaLines; from = 0 {
		end := search.next(line, from)
		s.budget.spend(costStep * search.scanned)
		if end >= 0 && len(parts) == 0 {
			return nil
		}
		if end > 0 && (util.IsSpace(line[end-1]) || isNamePart(line[end+1:])) { // it opens something else
			return nil
		}
		if end >= 0 {
			if search.ticks > 0 || !isWrappedFormula(append(content, line[:end]...)) {
				return nil
			}
			block.Advance(end + 1)
			return newMath(append(parts, part.WithStop(part.Start+end+1-part.Padding))...)
		}
		content = append(content, line[from:]...)
		parts = append(parts, part)
		block.AdvanceLine()
		line, part = block.PeekLine()
	}
	return nil
}

// inlineFormula returns the length of the $formula$ with which a line begins, or 0.
func (s *renderState) inlineFormula(line []byte, before rune) int {
	var search dollarSearch
	end := search.next(line, 1)
	s.budget.spend(costStep * search.scanned)
	if end < 0 && !bytes.Contains(line[:search.inBraces], []byte("`")) { // a mistake, which the browser explains
		end = search.inBraces
	}
	if end < 2 {
		return 0
	}
	isQuoted := line[1] == '`' && line[end-1] == '`' && search.ticks <= 2 // as GitHub allows
	if search.ticks > 0 && !isQuoted {                                    // the second $ is in code
		return 0
	}
	if !isInlineFormula(before, line[1:end], line[end+1:]) {
		return 0
	}
	return end + 1
}

// dollarSearch looks for the $ that closes a formula. One in braces, as in \text{if $x$ is odd}, does not.
type dollarSearch struct {
	depth    int // of braces
	inBraces int // the place of the first $ in braces, or 0
	ticks    int // backquotes outside braces
	scanned  int // bytes of the last line
}

// next returns the place of that $ in the next line, or -1.
func (d *dollarSearch) next(line []byte, from int) int {
	for i := from; i < len(line); i++ {
		switch char := line[i]; {
		case char == '\\':
			i++
		case char == '{':
			d.depth++
		case char == '}':
			d.depth--
		case char == '`' && d.depth <= 0:
			d.ticks++
		case char == '$' && d.depth <= 0:
			d.scanned = i
			return i
		case char == '$' && d.inBraces == 0:
			d.inBraces = i
		}
	}
	d.scanned = len(line)
	return -1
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
