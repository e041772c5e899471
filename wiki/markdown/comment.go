package markdown

import (
	"bytes"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
)

// commentMark begins and ends a comment, as in Obsidian.
var commentMark = []byte("%%")

// commentParser hides a %%comment%% within a paragraph.
type commentParser struct{}

func (commentParser) Trigger() []byte { return []byte("%") }

func (commentParser) Parse(parent ast.Node, block text.Reader, pc parser.Context) ast.Node {
	line, at := block.PeekLine()
	if !bytes.HasPrefix(line, commentMark) {
		return nil
	}
	block.Advance(len(commentMark))
	for line, _ = block.PeekLine(); line != nil; line, _ = block.PeekLine() {
		if end := bytes.Index(line, commentMark); end >= 0 {
			block.Advance(end + len(commentMark))
			return ast.NewString(nil)
		}
		block.AdvanceLine()
	}
	stateOf(pc).budget.spend(rest(parent, at))
	return nil
}

// commentBlockParser hides lines from %% at the start of a line to the next %%.
type commentBlockParser struct{}

func (commentBlockParser) Trigger() []byte { return []byte("%") }

func (commentBlockParser) Open(_ ast.Node, reader text.Reader, pc parser.Context) (ast.Node, parser.State) {
	line, at := reader.PeekLine()
	begin := pc.BlockOffset()
	if begin < 0 || !bytes.HasPrefix(line[begin:], commentMark) {
		return nil, parser.NoChildren
	}
	begin += len(commentMark)
	if end := bytes.Index(line[begin:], commentMark); end >= 0 {
		if len(bytes.TrimSpace(line[begin+end+len(commentMark):])) > 0 {
			return nil, parser.NoChildren // text follows on the line
		}
	} else if !bytes.Contains(reader.Source()[at.Stop:], commentMark) {
		return nil, parser.NoChildren
	}
	stateOf(pc).blocks.noteHidden(at.Start, at.Start)
	comment := ast.NewTextBlock()
	comment.SetAttributeString("open", bytes.Count(line, commentMark) == 1)
	reader.AdvanceToEOL()
	return comment, parser.NoChildren
}

func (commentBlockParser) Continue(comment ast.Node, reader text.Reader, pc parser.Context) parser.State {
	if open, _ := comment.AttributeString("open"); open != true {
		return parser.Close
	}
	line, at := reader.PeekLine()
	stateOf(pc).blocks.noteHidden(at.Start, at.Start)
	end := bytes.Index(line, commentMark)
	if end < 0 {
		reader.AdvanceToEOL()
		return parser.Continue | parser.NoChildren
	}
	comment.SetAttributeString("open", false)
	if len(bytes.TrimSpace(line[end+len(commentMark):])) == 0 {
		reader.AdvanceToEOL()
		return parser.Continue | parser.NoChildren
	}
	reader.Advance(end + len(commentMark))
	return parser.Close
}

// Close removes the comment from the page.
func (commentBlockParser) Close(comment ast.Node, _ text.Reader, _ parser.Context) {
	comment.Parent().RemoveChild(comment.Parent(), comment)
}

func (commentBlockParser) CanInterruptParagraph() bool { return true }
func (commentBlockParser) CanAcceptIndentedLine() bool { return false }
