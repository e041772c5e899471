package draft

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// AnyTag is a pattern for the start tag of an extension or a plugin. No link or call begins within it.
const AnyTag = `<[A-Za-z][\w-]{0,29}(?:[ \t](?:%?[^<>\n\[{%])*%?)?>`

const (
	// maxPairSearch bounds the search for the end tags of one text, in bytes. Later tags stay text.
	maxPairSearch = 64 << 20
	// pairCost is what each search counts besides its distance.
	pairCost = 16 << 10
	// pairSample is how much of a pair's content decides what it is, in bytes.
	pairSample = 2 << 10
)

// wikiMarkup matches a link, a picture, a parameter, a heading or a table of MediaWiki or DokuWiki. A tag around those
// arranges prose, as tabs and columns do.
var wikiMarkup = lazyregexp.New(`(?m)(?:^|\s)(?:\[\[:?\pL|\{\{ ?:)|\{\{\{\w|^==+ *\pL.*== *$|^\{\||^\^.*[|^] *$`)

// Pair is a start tag that the importer does not know, with what stands between it and its end tag.
type Pair struct {
	Name, Start, Content string
	beginsLine, endsLine bool
}

// TagName returns the name in a start tag, in lower case.
func TagName(start string) string {
	return strings.ToLower(start[1:strings.IndexAny(start, " \t\n/>")])
}

// FindPair looks for the end of a match of [AnyTag] that was just taken. It takes nothing more.
func (s *Scanner) FindPair(start string) (p Pair, found bool) {
	p = Pair{Name: TagName(start), Start: start}
	if s.missing[p.End()] || s.searched > maxPairSearch || strings.HasSuffix(start, "/>") {
		return p, false
	}
	at := strings.Index(s.lower, p.End())
	if at < 0 {
		s.missing[p.End()] = true
		s.searched += len(s.rest)
		return p, false
	}
	s.searched += at + pairCost
	after := strings.TrimPrefix(s.rest[at+len(p.End()):], " ")
	p.Content = s.rest[:at]
	p.beginsLine = s.Line(1) == ""
	p.endsLine = after == "" || after[0] == '\n'
	return p, true
}

// End returns the end tag.
func (p Pair) End() string { return "</" + p.Name + ">" }

// IsCode reports whether the tags stand around whole lines that are not in the wiki's own markup.
func (p Pair) IsCode() bool {
	wholeLines := p.beginsLine && p.endsLine || strings.HasPrefix(p.Content, "\n")
	return wholeLines && strings.TrimSpace(p.Content) != "" && !wikiMarkup.MatchString(p.Content[:min(len(p.Content), pairSample)])
}

// Code returns the text for a block of code, whose language is the name. The tags stay if they say more than that.
func (p Pair) Code() string {
	hasAttributes := len(p.Start) > len("<"+p.Name+">")
	if hasAttributes && p.Name != "mermaid" {
		return p.Start + p.Content + "</" + p.Start[1:1+len(p.Name)] + ">"
	}
	return p.Content
}

// CountUnknown counts a pair of unknown tags by its name.
func (d *Draft) CountUnknown(name string) {
	d.Changes["effects of the tag <"+name+">, whose content stays visible"]++
}
