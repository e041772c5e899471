package markdown

import (
	"net/url"
	"slices"
	"strings"
	"unicode"

	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// TagURL returns the address of the pages with a tag.
func TagURL(tag string) string { return "/-/tags?" + url.Values{"tag": {tag}}.Encode() }

// tagParser reads #tag and #tag/part, which begin a word and have a letter.
type tagParser struct{}

var tagPattern = lazyregexp.New(`^#([\p{L}\p{M}\p{N}_/-]{1,100})`)

func (tagParser) Trigger() []byte { return []byte{'#'} }

func (tagParser) Parse(_ ast.Node, block text.Reader, pc parser.Context) ast.Node {
	if before := block.PrecendingCharacter(); !unicode.IsSpace(before) && before != '(' || pc.IsInLinkLabel() {
		return nil
	}
	line, segment := block.PeekLine()
	found := tagPattern.FindSubmatch(line[:min(len(line), 500)])
	if found == nil {
		return nil
	}
	tag := strings.TrimRight(string(found[1]), "/-")
	if strings.IndexFunc(tag, unicode.IsLetter) < 0 {
		return nil
	}
	s := stateOf(pc)
	s.budget.spend(costLink)
	if s.outline != nil {
		s.outline.tags = append(s.outline.tags, tag)
	}
	link := ast.NewLink()
	link.Destination = []byte(TagURL(tag))
	link.SetAttributeString("class", []byte("tag"))
	link.AppendChild(link, ast.NewTextSegment(text.NewSegment(segment.Start, segment.Start+1+len(tag))))
	block.Advance(1 + len(tag))
	return link
}

// Tags returns the tags of the page, from its properties and its text, each once.
func (o *Outline) Tags() []string { return distinct(slices.Concat(o.Properties.Tags, o.tags)) }

// distinct returns the tags that differ in more than capitals.
func distinct(tags []string) (all []string) {
	for _, tag := range tags {
		if tag != "" && !slices.ContainsFunc(all, func(other string) bool { return strings.EqualFold(tag, other) }) && len(all) < maxTags {
			all = append(all, tag)
		}
	}
	return all
}

// maxTags is how many tags of a page count.
const maxTags = 100
