package markdown

import (
	"bytes"
	"strings"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// Angle brackets are markup only where the page will show their effect. Everything else is text,
// because the sanitizer would drop it without a trace: /srv/<customer>/, DROP TABLE <table>, <script>.

// The elements that authors may write, apart from a, img and input.
const (
	pairedElements = "h1 h2 h3 h4 h5 h6 div span section blockquote pre code kbd samp var sub sup small mark abbr cite q dfn " +
		"em strong b i u s del ins ul ol dl table caption details summary figure figcaption center tt strike big ruby bdi"
	unpairedElements = "p br hr wbr li dt dd thead tbody tfoot tr th td rt rp" // they need no end tag
	// wrapperElements only arrange their content. The sanitizer drops the tags and keeps the content.
	wrapperElements = "font nobr picture colgroup col article aside main nav header footer hgroup"
)

// needsEndTag has an entry for each element that authors may write.
var needsEndTag = func() map[string]bool {
	all := map[string]bool{}
	for name := range strings.FieldsSeq(pairedElements + " a " + wrapperElements) {
		all[name] = true
	}
	for name := range strings.FieldsSeq(unpairedElements) {
		all[name] = false
	}
	return all
}()

// neededAttribute names elements that are markup only with a certain attribute.
var neededAttribute = map[string]*lazyregexp.Regexp{
	"img":    lazyregexp.New(`(?i)\ssrc\s*=`),
	"input":  lazyregexp.New(`(?i)\stype\s*=\s*["']?checkbox`),
	"source": lazyregexp.New(`(?i)\ssrcset\s*=`), // an alternative for the img beside it
}

// maxTag is how far the attributes of a tag are searched, in bytes.
const maxTag = 2000

// isMarkup reports whether the "<" at the start of text begins a comment or a tag that takes effect.
// A start tag without attribute values is a placeholder unless text has its end tag.
func (s *renderState) isMarkup(text []byte) bool {
	if bytes.HasPrefix(text, []byte("<!--")) {
		return s.follows(text[2:], "-->")
	}
	name, isEnd := tagName(text)
	paired, allowed := needsEndTag[name]
	attribute := neededAttribute[name]
	if isEnd || !allowed && attribute == nil {
		return allowed || name == "img"
	}
	tag := tagAt(text)
	s.budget.spend(costStep * len(tag))
	switch {
	case attribute != nil:
		return attribute.Match(tag)
	case bytes.IndexByte(tag, '=') >= 0:
		return true
	case name == "col":
		return s.follows(text, "</colgroup")
	}
	bare := len(bytes.TrimRight(tag, " /\n")) == 1+len(name)
	return !paired && bare || s.follows(text, "</"+name)
}

// tagName returns the name of the tag at the start of text in lower case, or "".
func tagName(text []byte) (name string, isEnd bool) {
	text, isEnd = bytes.CutPrefix(text[1:], []byte("/"))
	end := bytes.IndexAny(text[:min(len(text), 16)], " \t\r\n/>")
	return string(bytes.ToLower(text[:max(end, 0)])), isEnd
}

// tagAt returns the tag at the start of text, without its ">".
func tagAt(text []byte) []byte {
	text, quoted := text[:min(len(text), maxTag)], false
	for i, c := range text {
		if quoted = quoted != (c == '"'); c == '>' && !quoted {
			return text[:i]
		}
	}
	return text
}

// follows reports whether text has a mark in any case, other than as the start of a longer name.
func (s *renderState) follows(text []byte, mark string) bool {
	for {
		at := bytes.Index(text, []byte(mark[:2]))
		if at < 0 || at+len(mark) > len(text) {
			s.budget.spend(len(text))
			return false
		}
		s.budget.spend(costStep + at)
		found, rest := text[at:at+len(mark)], text[at+len(mark):]
		if bytes.EqualFold(found, []byte(mark)) && (mark[len(mark)-1] == '>' || len(rest) == 0 || !util.IsAlphaNumeric(rest[0])) {
			return true
		}
		text = text[at+1:]
	}
}

// inlineMarkup limits goldmark's parser of raw HTML to markup.
type inlineMarkup struct{ parser.InlineParser }

// Parse implements parser.InlineParser.
func (p inlineMarkup) Parse(parent ast.Node, block text.Reader, pc parser.Context) ast.Node {
	_, at := block.PeekLine()
	scope := block.Source()[at.Start:]
	if name, _ := tagName(scope); name != "details" && name != "div" { // those enclose further paragraphs
		scope = scope[:max(1, rest(parent, at))]
	}
	if !stateOf(pc).isMarkup(scope) {
		return nil
	}
	node := p.InlineParser.Parse(parent, block, pc)
	if node != nil && scope[1] == '!' { // browsers and goldmark disagree about where odd comments end
		return ast.NewString(nil)
	}
	return node
}

// blockMarkup limits goldmark's parser of HTML blocks to markup.
type blockMarkup struct{ parser.BlockParser }

// Open implements parser.BlockParser.
func (p blockMarkup) Open(parent ast.Node, reader text.Reader, pc parser.Context) (ast.Node, parser.State) {
	_, at := reader.PeekLine()
	if rest := bytes.TrimLeft(reader.Source()[at.Start:], " \t"); len(rest) == 0 || !stateOf(pc).isMarkup(rest) {
		return nil, parser.NoChildren
	}
	return p.BlockParser.Open(parent, reader, pc)
}

// bracketedAddress limits goldmark's parser of <addresses> to those that work as links. Others are
// placeholders: <host:port>, <user@host>.
type bracketedAddress struct{ parser.InlineParser }

// Parse implements parser.InlineParser.
func (p bracketedAddress) Parse(parent ast.Node, block text.Reader, pc parser.Context) ast.Node {
	link, ok := p.InlineParser.Parse(parent, block, pc).(*ast.AutoLink)
	if !ok {
		return nil
	}
	address := link.Label(block.Source())
	_, domain, _ := bytes.Cut(address, []byte("@"))
	if link.AutoLinkType == ast.AutoLinkEmail && bytes.IndexByte(domain, '.') >= 0 || isLinkScheme(schemeOf(address)) {
		return link
	}
	return nil
}
