package markdown

import (
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
)

// textTransformer joins adjacent text. goldmark splits it where an extension might begin, also in the
// middle of &#8217;, and resolves entities in each piece alone.
type textTransformer struct{}

// Transform implements parser.ASTTransformer.
func (textTransformer) Transform(root *ast.Document, reader text.Reader, pc parser.Context) {
	stateOf(pc).joinText(root, reader.Source())
}

func (s *renderState) joinText(parent ast.Node, source []byte) {
	for n := parent.FirstChild(); n != nil; n = n.NextSibling() {
		words, ok := n.(*ast.Text)
		if !ok {
			s.joinText(n, source)
			continue
		}
		for !words.IsRaw() && !words.SoftLineBreak() && !words.HardLineBreak() && words.Segment.Stop > 0 && words.Merge(words.NextSibling(), source) {
			parent.RemoveChild(parent, words.NextSibling())
		}
	}
	if parent.Kind() == ast.KindParagraph || parent.Kind() == ast.KindTextBlock {
		s.showFields(parent, source)
	}
}

func hardenBreaks(parent ast.Node) {
	for n := parent.FirstChild(); n != nil; n = n.NextSibling() {
		if words, ok := n.(*ast.Text); ok && words.SoftLineBreak() {
			words.SetHardLineBreak(true)
		}
		hardenBreaks(n)
	}
}
