package markdown

import (
	"bytes"
	"strings"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// Logseq and Dataview write properties as lines of the text: "key:: value".

var (
	fieldStart = lazyregexp.New(`^([\pL][\pL\pN_.-]{0,60})::(?:\s|$)`)
	// editorState matches the properties in which Logseq keeps the state of its editor.
	editorState = lazyregexp.New(`^(?:(?:collapsed|heading|query-table|query-sort-desc):: (?:true|false|[1-6])|id:: [0-9a-f-]{36}|` +
		`(?:created-at|updated-at|todo|doing|done|now|later):: \d{13}|(?:background-color|query-sort-by|card-(?:last|next|repeats|ease)[a-z-]*|logseq\.[\w.-]+):: \S+|query-properties:: \[.*\])$`)
)

// isField is a quick test before the patterns.
func isField(line []byte) bool { return bytes.Contains(line[:min(len(line), 80)], []byte("::")) }

// editorFields hides the state of Logseq's editor.
type editorFields struct{}

// Transform implements parser.ParagraphTransformer.
func (editorFields) Transform(node *ast.Paragraph, reader text.Reader, _ parser.Context) {
	lines, kept := node.Lines(), 0
	for i := range lines.Len() {
		at := lines.At(i)
		if line := bytes.TrimSpace(at.Value(reader.Source())); !isField(line) || !editorState.Match(line) {
			lines.Set(kept, at)
			kept++
		}
	}
	if kept == 0 {
		node.Parent().ReplaceChild(node.Parent(), node, ast.NewTextBlock()) // an empty list item would end at a blank line
	} else if kept < lines.Len() {
		last := lines.At(kept - 1)
		lines.Set(kept-1, last.TrimRightSpace(reader.Source()))
		lines.SetSliced(0, kept)
	}
}

// showFields gives each property of a paragraph a line of its own, with the key in bold.
func (s *renderState) showFields(paragraph ast.Node, source []byte) {
	var lineEnd *ast.Text
	beginsLine, inField := true, false
	for n := paragraph.FirstChild(); n != nil; n = n.NextSibling() {
		words, ok := n.(*ast.Text)
		if beginsLine {
			afterField := inField
			if inField = ok && s.markKey(words, source); lineEnd != nil && (inField || afterField) {
				lineEnd.SetHardLineBreak(true)
			}
		}
		if beginsLine = ok && (words.SoftLineBreak() || words.HardLineBreak()); beginsLine {
			lineEnd = words
		}
	}
}

// markKey moves the key at the start of words into bold, and reports whether there is one.
func (s *renderState) markKey(words *ast.Text, source []byte) bool {
	if !isField(words.Segment.Value(source)) {
		return false
	}
	start := words.Segment.Start
	found := fieldStart.FindSubmatchIndex(source[start:min(words.Segment.Stop+1, start+80, len(source))])
	if found == nil {
		return false
	}
	s.budget.spend(2 * costNode)
	key := ast.NewEmphasis(2)
	key.AppendChild(key, ast.NewTextSegment(text.NewSegment(start, start+found[3]+1)))
	words.Parent().InsertBefore(words.Parent(), words, key)
	words.Segment.Start += found[3] + 2
	return true
}

// fieldValue matches one of the values of a property, which commas separate outside of links.
var fieldValue = lazyregexp.New(`#?\[\[([^\[\]]+)\]\]|#?([^,\s\[][^,\[]*)`)

// addPageFields reads the aliases and tags in the properties that begin a text. Logseq's links use
// the title, which may differ from the name of the file.
func (p *Properties) addPageFields(body []byte) {
	for line := range bytes.Lines(bytes.TrimPrefix(body[:min(len(body), maxProperties)], []byte("- "))) {
		if line = bytes.TrimSpace(line); !isField(line) || !fieldStart.Match(line) || len(p.Aliases)+len(p.Tags) >= maxValues {
			return
		}
		key, value, _ := strings.Cut(string(line), "::")
		var values []string
		for _, v := range fieldValue.FindAllStringSubmatch(value, maxTags) {
			values = append(values, strings.TrimSpace(v[1]+v[2]))
		}
		switch strings.ToLower(key) {
		case "title":
			p.Aliases = append(p.Aliases, strings.TrimSpace(value))
		case "alias", "aliases":
			p.Aliases = append(p.Aliases, values...)
		case "tags":
			p.Tags = append(p.Tags, values...)
		}
	}
}
