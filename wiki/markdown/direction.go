package markdown

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
	"golang.org/x/text/unicode/bidi"
)

// firstRightToLeft is where the first script that runs from right to left begins.
const firstRightToLeft = 0x590

// strong returns the direction of a letter, or "" if it has none.
func strong(r rune) string {
	properties, _ := bidi.LookupRune(r)
	switch properties.Class() {
	case bidi.L:
		return "ltr"
	case bidi.R, bidi.AL:
		return "rtl"
	}
	return ""
}

// directionTransformer gives each block the direction of its first letter, on
// pages with letters that run from right to left.
type directionTransformer struct{}

func (directionTransformer) Transform(root *ast.Document, reader text.Reader, _ parser.Context) {
	source := reader.Source()
	afterASCII := slices.IndexFunc(source, func(c byte) bool { return c >= utf8.RuneSelf }) // quicker than decoding
	if afterASCII < 0 || !bytes.ContainsFunc(source[afterASCII:], func(r rune) bool { return r >= firstRightToLeft && strong(r) == "rtl" }) {
		return
	}
	d := directions{}
	err := ast.Walk(root, func(n ast.Node, entering bool) (ast.WalkStatus, error) {
		words, ok := n.(*ast.Text)
		if !ok || !entering {
			return ast.WalkContinue, nil
		}
		block := n.Parent()
		for block.Type() == ast.TypeInline {
			block = block.Parent()
		}
		if _, decided := d[block]; decided {
			return ast.WalkContinue, nil
		}
		for _, r := range string(words.Segment.Value(source)) {
			if direction := strong(r); direction != "" {
				d.decide(block, direction)
				break
			}
		}
		return ast.WalkContinue, nil
	})
	_ = err // the function above returns none
}

// directions are those of the blocks that begin with a letter.
type directions map[ast.Node]string

// decide gives a block a direction, with all around it that has none yet, and
// returns the direction that its text has then.
func (d directions) decide(block ast.Node, direction string) string {
	if decided, ok := d[block]; ok {
		return decided
	}
	if block.Parent() == nil {
		return "ltr"
	}
	inherited := d.decide(block.Parent(), direction)
	if inherited != direction && block.Kind() != ast.KindListItem && block.Kind() != ast.KindTextBlock {
		block.SetAttributeString("dir", []byte(direction)) // the list places the bullets of its items
		inherited = direction
	}
	d[block] = inherited
	return inherited
}
