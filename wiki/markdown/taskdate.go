package markdown

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/yuin/goldmark/ast"
	extast "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"

	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// dueMarks stand before the due date of a task, as in Obsidian's Tasks. People cannot tell the three apart in a picker.
const dueMarks = "📅📆🗓"

// countDueMarks returns how many of dueMarks are in source.
func countDueMarks(source []byte) (n int) {
	for _, mark := range dueMarks {
		n += bytes.Count(source, []byte(string(mark)))
	}
	return n
}

// duePattern captures what may be a whole day behind the mark. Package calendar decides whether it is one.
var duePattern = lazyregexp.New(`[` + dueMarks + `][\x{FE0E}\x{FE0F}]?[\t\p{Zs}]*(` +
	`\d{4}年\d\d?月\d\d?[日号]|` +
	`(?:\d{4}[-/.]\d\d?[-/.]\d\d?|\d\d?[-/.]\d\d?[-/.]\d{4}|` +
	`\d\d?(?:\.|st|nd|rd|th|er| de)? \pL{3,10}(?:\.| de)? \d{4}|\pL{3,10}\.? \d\d?(?:st|nd|rd|th)?,? \d{4})\b)`)

// WithoutDueDate returns the words of a task for a list that shows its date apart. Several dates all stay.
func WithoutDueDate(words string) string {
	found := duePattern.FindAllStringIndex(words, 2)
	if len(found) != 1 {
		return words
	}
	return strings.Join(strings.Fields(words[:found[0][0]]+words[found[0][1]:]), " ")
}

// dueDate is a date in the words of a task. Its child has it as it was typed, so those words stay what they are.
type dueDate struct {
	ast.BaseInline
	day calendar.Date
}

var kindDueDate = ast.NewNodeKind("DueDate")

// Kind implements ast.Node.
func (*dueDate) Kind() ast.NodeKind { return kindDueDate }

// Dump implements ast.Node.
func (n *dueDate) Dump(source []byte, level int) { ast.DumpHelper(n, source, level, nil, nil) }

// renderDueDate does not say whether the day is past. The browser does, so that the HTML can be cached.
func renderDueDate(w util.BufWriter, _ []byte, n ast.Node, entering bool) (ast.WalkStatus, error) {
	tag := "</time>"
	if entering {
		tag = fmt.Sprintf(`<time datetime="%s" data-due="">`, n.(*dueDate).day)
	}
	_, err := w.WriteString(tag)
	return ast.WalkContinue, err
}

// dueTransformer finds the due dates of tasks. It needs the text joined, and raw HTML as it was written.
type dueTransformer struct{}

// Transform implements parser.ASTTransformer.
func (dueTransformer) Transform(root *ast.Document, reader text.Reader, pc parser.Context) {
	source := reader.Source()
	if countDueMarks(source) == 0 {
		return
	}
	_ = ast.Walk(root, func(n ast.Node, entering bool) (ast.WalkStatus, error) { // it returns no error
		if _, isTask := n.FirstChild().(*extast.TaskCheckBox); !isTask || !entering {
			return ast.WalkContinue, nil
		}
		struck := map[ast.Node]bool{}
		findStruck(n, source, struck)
		stateOf(pc).markDueDates(n, source, struck)
		return ast.WalkSkipChildren, nil
	})
}

// markDueDates looks where mentions count, too: outside of code, links and struck words.
func (s *renderState) markDueDates(parent ast.Node, source []byte, struck map[ast.Node]bool) {
	inCode := false
	for n := parent.FirstChild(); n != nil; n = n.NextSibling() {
		if struck[n] {
			continue
		}
		switch n := n.(type) {
		case *ast.RawHTML:
			if tag := codeTag.FindSubmatch(n.Segments.Value(source)); tag != nil {
				inCode = len(tag[1]) == 0
			}
		case *ast.Text:
			if !inCode && !n.IsRaw() {
				s.splitAtDueDates(n, source)
			}
		case *ast.CodeSpan, *ast.Link, *ast.AutoLink, *ast.Image:
		default:
			if !inCode {
				s.markDueDates(n, source, struck)
			}
		}
	}
}

// splitAtDueDates moves all up to the last date in words to nodes before it. So words keeps its line break.
func (s *renderState) splitAtDueDates(words *ast.Text, source []byte) {
	parent, start := words.Parent(), words.Segment.Start
	written := source[start:words.Segment.Stop]
	s.budget.spendEach(int64(countDueMarks(written)), 3*costNode)
	for _, at := range duePattern.FindAllSubmatchIndex(written, -1) {
		day, err := calendar.Parse(string(written[at[2]:at[3]]))
		if err != nil { // it stays text
			continue
		}
		typed := text.NewSegment(start+at[2], start+at[3])
		date := &dueDate{day: day}
		date.AppendChild(date, ast.NewTextSegment(typed))
		parent.InsertBefore(parent, words, ast.NewTextSegment(words.Segment.WithStop(typed.Start)))
		parent.InsertBefore(parent, words, date)
		words.Segment = text.NewSegment(typed.Stop, words.Segment.Stop)
	}
}

// earliestDue returns the first of the days below a node, or zero.
func earliestDue(parent ast.Node) (first calendar.Date) {
	for n := parent.FirstChild(); n != nil; n = n.NextSibling() {
		day := earliestDue(n)
		if date, isDate := n.(*dueDate); isDate {
			day = date.day
		}
		if day != 0 && (first == 0 || day < first) {
			first = day
		}
	}
	return first
}
