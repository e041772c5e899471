package richdiff

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"
)

// node is an element or a word.
type node struct {
	start, end string // the tags; for a word, start is its HTML
	word       string
	children   []*node
	key        string // one line, which is equal for equal nodes
	isBlock    bool
	isFigure   bool // a script draws it from its text, so it changes as a whole
	isRow      bool
	columns    string // of a row, or of the first row of a table: the start tags of its cells
	spansRows  bool   // it is or holds a cell of several rows
}

func (n *node) corresponds(other *node) bool {
	return len(n.children) > 0 && !n.isFigure && n.start == other.start && n.columns == other.columns
}

// wordPattern matches a word, a run of spaces, or one other character. Chinese and Japanese go by characters.
var wordPattern = regexp.MustCompile(`[^\s\pP\pS\p{Han}\p{Hiragana}\p{Katakana}]+|\s+|.`)

func wordsOf(text string) (words []*node) {
	for _, word := range wordPattern.FindAllString(text, -1) {
		words = append(words, &node{start: html.EscapeString(word), word: word, key: strconv.Quote(word)})
	}
	return words
}

// maxWords bounds the memory of a comparison. Spaces and signs count, also those of tags.
const maxWords = 50_000

func hasTooManyWords(text []byte) bool {
	return len(text) > maxWords && len(wordPattern.FindAllIndex(text, maxWords+1)) > maxWords
}

// parse returns the blocks of a text, and whether that is within the limits.
func parse(t Text) (blocks []*node, fits bool) {
	if max(len(t.Source), len(t.HTML)) > MaxBytes || hasTooManyWords(t.Source) || hasTooManyWords(t.HTML) {
		return nil, false
	}
	root := &html.Node{Type: html.ElementNode, DataAtom: atom.Div, Data: "div"}
	parsed, err := html.ParseFragment(bytes.NewReader(t.HTML), root)
	if err != nil {
		return nil, false
	}
	for _, n := range parsed {
		root.AppendChild(n)
	}
	return childrenOf(root), true
}

func childrenOf(parent *html.Node) (children []*node) {
	for n := range parent.ChildNodes() {
		switch {
		case n.Type == html.ElementNode:
			children = append(children, elementOf(n))
		case n.Type != html.TextNode:
		case strings.TrimSpace(n.Data) == "" && (isBlock(n.PrevSibling) || isBlock(n.NextSibling)):
		default:
			children = append(children, wordsOf(n.Data)...)
		}
	}
	return children
}

func elementOf(n *html.Node) *node {
	attributes := slices.DeleteFunc(n.Attr, func(a html.Attribute) bool {
		isOffset := n.DataAtom == atom.Input && a.Key == "value"   // of a task, which moves with each edit above it
		isJump := a.Key == "href" && strings.HasPrefix(a.Val, "#") // its target is not shown
		return isOffset || isJump || a.Key == "open"
	})
	switch n.DataAtom {
	case atom.H1: // the screen has a title of its own
		n.Data = "h2"
	case atom.Del: // the author's own, which must not look like a change
		n.Data = "s"
	case atom.Ins:
		n.Data = "u"
	case atom.Details: // or it would hide its changes
		attributes = append(attributes, html.Attribute{Key: "open"})
	}
	e := &node{children: childrenOf(n), isFigure: slices.ContainsFunc(attributes, marksFigure)}
	e.start = html.Token{Type: html.StartTagToken, Data: n.Data, Attr: attributes}.String()
	switch n.DataAtom {
	case atom.Br, atom.Hr, atom.Img, atom.Input, atom.Wbr, atom.Col, atom.Source:
	default:
		e.end = "</" + n.Data + ">"
	}
	e.isBlock = isBlock(n) && !e.isFigure
	e.noteGrid(n.DataAtom, attributes)
	e.key = fmt.Sprintf("%.16x", sha256.Sum256([]byte(e.start+keyLines(e.children))))
	return e
}

// noteGrid records what decides in which column a cell shows.
func (n *node) noteGrid(tag atom.Atom, attributes []html.Attribute) {
	n.isRow = tag == atom.Tr
	n.spansRows = slices.ContainsFunc(attributes, func(a html.Attribute) bool { return a.Key == "rowspan" })
	var columns strings.Builder
	for _, child := range n.children {
		n.spansRows = n.spansRows || child.spansRows
		switch tag {
		case atom.Tr:
			columns.WriteString(child.start)
		case atom.Table, atom.Thead, atom.Tbody:
			if columns.Len() == 0 {
				columns.WriteString(child.columns)
			}
		}
	}
	n.columns = columns.String()
}

func marksFigure(a html.Attribute) bool {
	value := strings.ToLower(a.Val)
	return (a.Key == "class" || a.Key == "data-language") && (value == "math" || value == "mermaid")
}

func isBlock(n *html.Node) bool {
	if n == nil {
		return false
	}
	switch n.DataAtom {
	case atom.P, atom.H1, atom.H2, atom.H3, atom.H4, atom.H5, atom.H6, atom.Pre, atom.Blockquote, atom.Div, atom.Section,
		atom.Ul, atom.Ol, atom.Li, atom.Dl, atom.Dt, atom.Dd, atom.Details, atom.Summary, atom.Figure, atom.Figcaption,
		atom.Table, atom.Caption, atom.Thead, atom.Tbody, atom.Tfoot, atom.Tr, atom.Th, atom.Td:
		return true
	}
	return false
}
