package markdown

import (
	"bytes"
	"strings"

	"github.com/yuin/goldmark/ast"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// codeTag matches the tags of HTML around code, and captures the slash of one that closes.
var codeTag = lazyregexp.New(`(?i)^<(/?)(?:code|kbd|samp|tt)[\s>]`)

// Prose returns the running text, a line for each block. It lacks properties, code, formulas, links, blocks of
// HTML, and each "@" behind a backslash. It is empty for a text that is too complex to be shown.
func (o *Outline) Prose() string {
	var b strings.Builder
	if o.root != nil {
		o.writeProse(&b, o.root, nil)
	}
	return b.String()
}

func (o *Outline) writeProse(b *strings.Builder, parent ast.Node, omitted map[ast.Node]bool) {
	inCode := false
	for n := parent.FirstChild(); n != nil; n = n.NextSibling() {
		if omitted[n] {
			b.WriteByte(' ')
			continue
		}
		switch n := n.(type) {
		case *ast.RawHTML:
			if tag := codeTag.FindSubmatch(n.Segments.Value(o.source)); tag != nil {
				inCode = len(tag[1]) == 0
			}
			b.WriteByte(' ')
		case *ast.Text:
			if !inCode && !n.IsRaw() {
				b.Write(unescape(bytes.ReplaceAll(n.Value(o.source), []byte(`\@`), []byte("＠"))))
			}
			if n.SoftLineBreak() || n.HardLineBreak() {
				b.WriteByte(' ')
			}
		case *ast.CodeSpan, *ast.Link, *ast.AutoLink, *ast.Image:
			b.WriteString("…")
		default:
			if inCode {
				continue
			}
			o.writeProse(b, n, omitted)
			if n.Type() == ast.TypeBlock && n.HasChildren() && n.FirstChild().Type() == ast.TypeInline {
				b.WriteByte('\n')
			}
		}
	}
}
