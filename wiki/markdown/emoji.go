package markdown

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"github.com/yuin/goldmark-emoji/definition"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
)

// emojiParser replaces GitHub's short codes, such as :warning:. Unlike the parser that comes with their
// list, it leaves alone what is part of a longer word: user:x:100:100, fe80::a:b:1.
type emojiParser struct{}

// shortCodeAttribute keeps the short code on the node of an emoji.
const shortCodeAttribute = "short-code"

// maxShortCode is in bytes.
const maxShortCode = 60

func (emojiParser) Trigger() []byte { return []byte(":") }

func (emojiParser) Parse(parent ast.Node, block text.Reader, pc parser.Context) ast.Node {
	line, _ := block.PeekLine()
	name, _, closed := bytes.Cut(line[1:min(len(line), maxShortCode)], []byte(":"))
	if !closed || len(name) == 0 || bytes.IndexByte(name, ' ') >= 0 {
		return nil
	}
	_, afterText := parent.LastChild().(*ast.Text)
	before := block.PrecendingCharacter()
	after, _ := utf8.DecodeRune(line[len(name)+2:])
	if joins := func(r rune) bool { return r < utf8.RuneSelf && isWord(r) }; joins(before) || joins(after) || before == ':' && afterText {
		return nil
	}
	emoji, known := definition.Github().Get(string(name))
	if !known || !emoji.IsUnicode() {
		return nil
	}
	stateOf(pc).budget.spend(2 * costNode)
	block.Advance(len(name) + 2)
	n := ast.NewString([]byte(string(emoji.Unicode)))
	n.SetAttributeString(shortCodeAttribute, string(name))
	return n
}

// withShortCodes returns the words of a heading with its emoji as they were written, because GitHub
// makes anchors of those.
func withShortCodes(heading ast.Node, words string) string {
	var b strings.Builder
	for n := heading.FirstChild(); n != nil; n = n.NextSibling() {
		if code, ok := n.AttributeString(shortCodeAttribute); ok {
			before, after, _ := strings.Cut(words, string(n.(*ast.String).Value))
			b.WriteString(before + code.(string))
			words = after
		}
	}
	return b.String() + words
}
