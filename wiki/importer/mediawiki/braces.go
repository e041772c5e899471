package mediawiki

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
)

// node is text, a call in two braces, or a parameter in three.
type node struct {
	text   string
	braces int
	parts  []part // between the bars
}

// part is the name of a call, or an argument.
type part struct {
	key   []node // before the first equals sign
	named bool
	value []node
}

// whole returns a part as it was written.
func (p part) whole() []node {
	if !p.named {
		return p.value
	}
	return slices.Concat(p.key, []node{{text: "="}}, p.value)
}

// opening is a run of braces or brackets that is not closed yet, with what follows it.
type opening struct {
	signs string
	parts []part
}

// maxOpen is how many openings can wait for their ends, and how long one can be. Others are text.
const maxOpen = 40

// braceParser finds calls and parameters by the rules of MediaWiki's preprocessor.
type braceParser struct {
	open []opening // the first one has no signs, and holds the result
}

const (
	// literalTags are those whose content is not wikitext.
	literalTags = `nowiki|pre|source|syntaxhighlight|math|chem|ce|includeonly|` + unknownTag
	// wikitextTags are those whose content is read by itself, so its bars separate no arguments.
	wikitextTags = `gallery|ref|references|poem`
)

var (
	braceSyntax = lazyregexp.New(`\{\{+|\}\}+|\[\[|\]\]|[|=]|` + tagStart.String())
	wikitextTag = lazyregexp.New(`^(?:` + wikitextTags + `)$`)
)

// parseBraces returns the nodes of a text without comments.
func parseBraces(text string) []node {
	p := &braceParser{open: []opening{{parts: []part{{}}}}}
	s := draft.NewScanner(text)
	for sign := s.Next(braceSyntax); sign != ""; sign = s.Next(braceSyntax) {
		p.add(node{text: s.Flush()})
		if sign[0] == '<' {
			p.tag(s, sign)
		} else {
			p.sign(sign)
		}
	}
	p.add(node{text: s.String()})
	for len(p.open) > 1 {
		p.dissolve()
	}
	return p.last().value
}

func (p *braceParser) top() *opening { return &p.open[len(p.open)-1] }

func (p *braceParser) last() *part { return &p.top().parts[len(p.top().parts)-1] }

func (p *braceParser) add(nodes ...node) { p.last().value = append(p.last().value, nodes...) }

func (p *braceParser) inBraces() bool { return strings.HasPrefix(p.top().signs, "{{") }

func (p *braceParser) tag(s *draft.Scanner, start string) {
	t, _ := readTag(s, start)
	if !wikitextTag.MatchString(t.name) {
		p.add(node{text: t.String()})
		return
	}
	p.add(node{text: t.start})
	p.add(parseBraces(t.content)...) // it lacks this end tag, which bounds the depth
	p.add(node{text: t.end})
}

func (p *braceParser) sign(sign string) {
	switch {
	case (sign[0] == '{' || sign == "[[" && len(p.open) > 1) && max(len(p.open), len(sign)) <= maxOpen:
		p.open = append(p.open, opening{signs: sign, parts: []part{{}}})
	case sign[0] == '}':
		p.close(len(sign))
	case sign == "]]" && p.top().signs == "[[":
		p.dissolve()
		p.add(node{text: sign})
	case sign == "|" && p.inBraces():
		p.top().parts = append(p.top().parts, part{})
	case sign == "=" && len(p.top().parts) > 1 && !p.last().named && !endsInHeading(p.last().value):
		*p.last() = part{key: p.last().value, named: true}
	default:
		p.add(node{text: sign})
	}
}

// endsInHeading reports whether an equals sign after these nodes belongs to a line that begins with one.
func endsInHeading(nodes []node) bool {
	const lookBack = 50 // nodes; it keeps the time linear
	following := "="
	for _, n := range slices.Backward(nodes[max(0, len(nodes)-lookBack):]) {
		if strings.Contains(n.text, "\n") {
			return strings.HasSuffix(n.text, "\n") && following == "="
		}
		following = n.text
	}
	return false
}

// close matches closing braces with open ones, three at a time where it can.
func (p *braceParser) close(count int) {
	for count >= 2 && p.inBraces() {
		top := p.top()
		n := node{braces: min(count, len(top.signs), 3), parts: top.parts}
		count -= n.braces
		*top = opening{signs: top.signs[n.braces:], parts: []part{{value: []node{n}}}}
		if !p.inBraces() {
			p.dissolve()
		}
	}
	p.add(node{text: strings.Repeat("}", count)})
}

// dissolve makes text of the last opening.
func (p *braceParser) dissolve() {
	top := *p.top()
	p.open = p.open[:len(p.open)-1]
	before := top.signs
	for _, part := range top.parts {
		p.add(node{text: before})
		p.add(part.whole()...)
		before = "|"
	}
}
