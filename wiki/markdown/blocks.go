package markdown

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"

	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/internal/lib/mdblock"
)

// Blocks returns the positions of the headings, code blocks and comments in a page's Markdown source. It uses the
// parser that renders pages, so the result matches what readers see: a fence inside a list item starts a code block,
// but one inside a comment does not. If the text exceeds the parser's complexity limit, which bounds the running time,
// the result is empty.
func Blocks(source string) mdblock.Blocks {
	body := frontmatter.Cut([]byte(source)).Body
	recorder := &blockRecorder{text: source, offset: len(source) - len(body)}
	if recorder.offset > 0 {
		recorder.Hidden = []mdblock.Span{{End: recorder.offset}}
	}
	state := newState(context.Background(), noLinks{})
	state.outline = &Outline{source: body} // which spares the work for showing the page
	state.blocks = recorder
	if _, err := newParser().parse(body, state); err != nil {
		return mdblock.Blocks{}
	}
	// Footnotes have moved in the tree, and the two kinds of comments are found in separate passes.
	slices.SortFunc(recorder.Headings, func(a, b mdblock.Heading) int { return cmp.Compare(a.Start, b.Start) })
	slices.SortFunc(recorder.Hidden, mdblock.Span.Compare)
	slices.SortFunc(recorder.Boxes, mdblock.Span.Compare) // an inner box ends first
	return recorder.Blocks
}

// blockRecorder collects the result of [Blocks] while the parser runs. The syntax tree would not do: it has neither
// closing fences nor comments. The methods take the parser's positions, which do not count the front matter.
type blockRecorder struct {
	mdblock.Blocks
	text   string       // the whole page
	offset int          // the length of its front matter
	line   mdblock.Span // the last result of lineAt, since one long line may have thousands of comments
}

// lineAt returns the span of the line that contains the given parser offset, including its newline. Parser offsets
// start after the front matter, whereas the span is relative to the whole page.
func (r *blockRecorder) lineAt(at int) mdblock.Span {
	at = min(r.offset+at, len(r.text))
	if r.line.Start <= at && at < r.line.End {
		return r.line
	}
	line := mdblock.Span{Start: max(r.offset, strings.LastIndexByte(r.text[:at], '\n')+1), End: len(r.text)}
	if length := strings.IndexByte(r.text[at:], '\n'); length >= 0 {
		line.End = at + length + 1
	}
	r.line = line
	return line
}

// noteHidden records the lines of a Markdown comment as hidden from readers, given the offsets of its first and last
// bytes. If they touch the previous hidden span, that span is extended. It does nothing if r is nil, as it is during
// normal rendering.
func (r *blockRecorder) noteHidden(first, last int) {
	if r == nil {
		return
	}
	span := mdblock.Span{Start: r.lineAt(first).Start, End: r.lineAt(last).End}
	if i := len(r.Hidden) - 1; i >= 0 && r.Hidden[i].Start <= span.Start && span.Start <= r.Hidden[i].End {
		r.Hidden[i].End = max(r.Hidden[i].End, span.End)
		return
	}
	r.Hidden = append(r.Hidden, span)
}

// noteBox records the span of an admonition, a callout box such as a note or warning, if it is fenced with backticks or
// tildes like a code block. end is an offset in its closing line. It does nothing if r is nil.
func (r *blockRecorder) noteBox(box *admonition, end int) {
	if r != nil && bytes.ContainsAny(box.end, "`~") {
		r.Boxes = append(r.Boxes, mdblock.Span{Start: r.lineAt(box.Pos()).Start, End: r.lineAt(end).End})
	}
}

// noteHeading records the heading n, whose positions refer to source. On a nil recorder it does nothing.
func (r *blockRecorder) noteHeading(n *ast.Heading, source []byte) {
	if r == nil {
		return
	}
	at := min(n.Pos(), len(source))
	if n.Lines().Len() > 0 {
		at = min(at, n.Lines().At(0).Start) // behind a tab, Pos counts columns, and may overshoot
	}
	line := r.lineAt(at)
	r.Headings = append(r.Headings, mdblock.Heading{
		Start:  line.Start,
		Level:  n.Level,
		Text:   strings.ReplaceAll(string(bytes.TrimSpace(n.Lines().Value(source))), "\n", " "),
		Nested: isNested(r.text[line.Start : r.offset+at]),
	})
}

// isNested reports whether a Markdown block is inside a container such as a quote or list item, judging by prefix, the
// text before the block on its line. Anything other than up to three spaces counts as nesting.
func isNested(prefix string) bool { return !strings.HasPrefix("   ", prefix) }

// beforeFence returns what precedes the backticks or tildes in line, which opens or closes a code block.
func beforeFence(line string) string { return line[:strings.IndexAny(line, "`~")] }

// recordedFences is goldmark's parser of fenced code, which also tells the [blockRecorder] each line that it takes.
type recordedFences struct{ parser.BlockParser }

// Open starts a fenced code block if the current line is an opening fence such as "```go", by delegating to goldmark's
// parser. When parsing for [Blocks], it also records the block's position, its language, and whether it is nested in a
// quote or list.
func (p recordedFences) Open(parent ast.Node, reader text.Reader, pc parser.Context) (ast.Node, parser.State) {
	_, at := reader.Position()
	node, state := p.BlockParser.Open(parent, reader, pc)
	r := stateOf(pc).blocks
	if r == nil || node == nil {
		return node, state
	}
	line := r.lineAt(at.Start)
	r.Code = append(r.Code, mdblock.Code{
		Span:     line,
		Body:     mdblock.Span{Start: line.End, End: line.End},
		Language: string(node.(*ast.FencedCodeBlock).Language(reader.Source())),
		Nested:   isNested(beforeFence(line.Of(r.text))),
	})
	return node, state
}

// Continue passes the next line of an open fenced code block to goldmark's parser, and returns whether the block
// continues. When parsing for [Blocks], it also records the line as content or as the closing fence, which the syntax
// tree does not keep.
func (p recordedFences) Continue(node ast.Node, reader text.Reader, pc parser.Context) parser.State {
	_, at := reader.Position()
	state := p.BlockParser.Continue(node, reader, pc)
	r := stateOf(pc).blocks
	if r == nil {
		return state
	}
	line := r.lineAt(at.Start)
	code := &r.Code[len(r.Code)-1] // code blocks do not nest
	code.End = line.End
	if state&parser.Close != 0 {
		code.Closed = true
		code.Prefix = beforeFence(line.Of(r.text))
		return state
	}
	shown := node.Lines().At(node.Lines().Len() - 1)
	code.Lines = append(code.Lines, mdblock.Line{Span: line, Text: string(shown.Value(reader.Source()))})
	code.Body.End = line.End
	return state
}
