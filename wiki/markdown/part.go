package markdown

import (
	"bytes"
	"errors"

	"github.com/yuin/goldmark/ast"
	extast "github.com/yuin/goldmark/extension/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// errNoPart means that a page has no heading or block with a name.
var errNoPart = errors.New("markdown: the page has no such part")

// blockNames hides the name of a block, which is ^name at its end, and makes an anchor of
// it. Behind a list, a table or a quotation, the name stands alone.
type blockNames struct{}

var blockName = lazyregexp.New(`(?:^|\s|\]\])(\^[A-Za-z0-9-]{1,60})\s*$`)

// Transform implements parser.ParagraphTransformer.
func (blockNames) Transform(node *ast.Paragraph, reader text.Reader, _ parser.Context) {
	lines, source := node.Lines(), reader.Source()
	last := lines.At(lines.Len() - 1)
	line := last.Value(source)
	line = line[max(0, len(line)-100):]
	if bytes.IndexByte(line, '^') < 0 { // much cheaper than the pattern
		return
	}
	found := blockName.FindSubmatchIndex(line)
	if found == nil {
		return
	}
	name := []byte(string(line[found[2]:found[3]]))
	last = last.WithStop(last.Stop - (len(line) - found[2]))
	last = last.TrimRightSpace(source)
	parent := node.Parent()
	var block ast.Node = node
	switch {
	case !last.IsEmpty():
		lines.Set(lines.Len()-1, last)
	case lines.Len() > 1:
		lines.SetSliced(0, lines.Len()-1)
	case node.PreviousSibling() == nil:
		return
	default:
		block = node.PreviousSibling()
		parent.RemoveChild(parent, node)
	}
	if block == node && parent.Kind() == ast.KindListItem && node.PreviousSibling() == nil {
		block = parent
	}
	block.SetAttributeString("id", name)
}

// choose leaves only a part of a page: a block, or a heading and the text below it.
func choose(root ast.Node, id string) error {
	first := find(root, id)
	if first == nil {
		return errNoPart
	}
	chosen := []ast.Node{first}
	if heading, ok := first.(*ast.Heading); ok {
		for n := first.NextSibling(); n != nil; n = n.NextSibling() {
			if next, ok := n.(*ast.Heading); ok && next.Level <= heading.Level || n.Kind() == extast.KindFootnoteList {
				break
			}
			chosen = append(chosen, n)
		}
	}
	notes, _ := root.LastChild().(*extast.FootnoteList)
	if item, ok := first.(*ast.ListItem); ok {
		list := ast.NewList(item.Parent().(*ast.List).Marker)
		list.Start = item.Parent().(*ast.List).Start
		list.AppendChild(list, item)
		chosen = []ast.Node{list}
	}
	root.RemoveChildren(root)
	for _, n := range chosen {
		root.AppendChild(root, n)
	}
	if notes != nil {
		keepNotes(root, notes)
	}
	return nil
}

// find returns the heading or block with an id, or nil.
func find(root ast.Node, id string) (found ast.Node) {
	err := ast.Walk(root, func(n ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering || n.Type() == ast.TypeInline {
			return ast.WalkSkipChildren, nil
		}
		if value, ok := n.AttributeString("id"); ok && string(value.([]byte)) == id {
			found = n
			return ast.WalkStop, nil
		}
		return ast.WalkContinue, nil
	})
	_ = err // the function above returns none
	return found
}

// keepNotes adds those footnotes to a part of a page that it refers to.
func keepNotes(root ast.Node, notes *extast.FootnoteList) {
	used := make(map[int]bool)
	err := ast.Walk(root, func(n ast.Node, _ bool) (ast.WalkStatus, error) {
		if link, ok := n.(*extast.FootnoteLink); ok {
			used[link.Index] = true
		}
		return ast.WalkContinue, nil
	})
	_ = err // the function above returns none
	for note := notes.FirstChild(); note != nil; {
		next := note.NextSibling()
		if !used[note.(*extast.Footnote).Index] {
			notes.RemoveChild(notes, note)
		}
		note = next
	}
	if notes.FirstChild() != nil {
		root.AppendChild(root, notes)
	}
}
