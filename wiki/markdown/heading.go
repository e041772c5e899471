package markdown

import (
	"bytes"
	"strconv"
	"strings"
	"unicode"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"
)

// headingTransformer collects the headings, which links on the page may lead to.
type headingTransformer struct{}

func (headingTransformer) Transform(root *ast.Document, reader text.Reader, pc parser.Context) {
	s := stateOf(pc)
	err := ast.Walk(root, func(n ast.Node, entering bool) (ast.WalkStatus, error) {
		if heading, ok := n.(*ast.Heading); ok && entering {
			s.heading(heading, reader.Source())
		}
		return ast.WalkContinue, nil
	})
	_ = err // the function above returns none
	sections := 0
	for _, h := range s.doc.Headings {
		if h.Level == 1 {
			sections++
		}
	}
	if first, ok := root.FirstChild().(*ast.Heading); ok && first.Level == 1 && sections == 1 {
		s.doc.Title, s.doc.TitleID = s.doc.Headings[0].Text, s.doc.Headings[0].ID
	}
}

// heading gives a heading its anchor and notes it for the table of contents.
func (s *renderState) heading(n *ast.Heading, source []byte) {
	s.budget.spend(2 * costNode)
	s.blocks.noteHeading(n, source)
	words := plainText(n, source)
	id := slug(withShortCodes(n, words))
	if chosen, ok := n.AttributeString("id"); ok && !bytes.HasPrefix(chosen.([]byte), []byte("^")) {
		id = string(chosen.([]byte))
	}
	id = s.ids.generate(id)
	n.SetAttributeString("id", []byte(id))
	words = strings.Join(strings.Fields(words), " ")
	s.doc.Headings = append(s.doc.Headings, Heading{n.Level, id, words})
}

// plainText returns the words below n, without those of pictures.
func plainText(n ast.Node, source []byte) string {
	return wordsOf(n, source, nil, nil)
}

// wordsOf is plainText. For the nodes in marks, it notes where their words begin.
func wordsOf(n ast.Node, source []byte, marks map[ast.Node]int, omitted map[ast.Node]bool) string {
	var b strings.Builder
	err := ast.Walk(n, func(n ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering {
			return ast.WalkContinue, nil
		}
		if omitted[n] {
			return ast.WalkSkipChildren, nil
		}
		if _, isMarked := marks[n]; isMarked {
			marks[n] = b.Len()
		}
		switch n := n.(type) {
		case *ast.Text:
			value := n.Segment.Value(source)
			if !n.IsRaw() {
				value = unescape(value)
			}
			b.Write(value)
			if n.SoftLineBreak() || n.HardLineBreak() {
				b.WriteByte('\n')
			}
		case *ast.String:
			if n.IsCode() { // resolved HTML
				b.WriteString(htmlText(n.Value))
			} else {
				b.Write(n.Value)
			}
		case *ast.RawHTML:
			if name, _ := tagName(n.Segments.Value(source)); separatesWords(name) {
				b.WriteByte('\n')
			}
		case *ast.AutoLink:
			b.Write(n.Label(source))
		case *ast.Image:
			return ast.WalkSkipChildren, nil
		}
		return ast.WalkContinue, nil
	})
	_ = err // the function above returns none
	return b.String()
}

// unescape resolves the backslashes and entities of a text.
func unescape(value []byte) []byte {
	return util.ResolveNumericReferences(util.ResolveEntityNames(util.UnescapePunctuations(value)))
}

// headingIDs makes the anchors of headings unique.
type headingIDs struct {
	taken map[string]bool
	next  map[string]int // slug → the last number that was tried
}

// generate returns the anchor of a heading, numbered as on GitHub if it is taken.
func (h *headingIDs) generate(slug string) string {
	id := slug
	for id == "" || h.taken[id] {
		h.next[slug]++
		id = slug + "-" + strconv.Itoa(h.next[slug])
	}
	h.taken[id] = true
	return id
}

// slug is the anchor of a heading as GitHub makes it: what belongs to words, in
// lower case, with hyphens for blanks.
func slug(heading string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == ' ':
			return '-'
		case r == '-', unicode.In(r, unicode.L, unicode.M, unicode.Nd, unicode.Nl, unicode.Pc, unicode.Other_Alphabetic):
			return r
		}
		return -1
	}, strings.ToLower(heading))
}
