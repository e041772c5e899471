package mediawiki

import (
	"html"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
)

// unknownTag stands for the tag of an extension that the importer does not know. As one of the literal tags, it keeps
// its content from being read as wikitext. Without content, it is only counted.
const unknownTag = "erwik-unknown"

// maxLookBack is how far before a tag the beginning of its line is sought, in bytes.
const maxLookBack = 256

var (
	anyTag = lazyregexp.New(`<!--|(?i:<(?:` + literalTags + `)\s[^<>]*>)|` + draft.AnyTag)
	// codeName matches the tags within which others are text.
	codeName  = lazyregexp.New(`^(?:` + literalTags + `|code|tt)$`)
	knownName = lazyregexp.New(`^(?:` + blockElements + `|` + inlineElements + `|` + wikitextTags +
		`|includeonly|noinclude|onlyinclude|translate|tvar|tfoot)$`)
)

// markUnknown rewrites the pairs of unknown tags as [unknownTag].
func markUnknown(text string) string {
	s := draft.NewScanner(text)
	for start := s.Next(anyTag); start != ""; start = s.Next(anyTag) {
		if start == "<!--" {
			copyUntil(s, start, "-->")
			continue
		}
		switch name := draft.TagName(start); {
		case codeName.MatchString(name) && name != "includeonly" && !strings.HasSuffix(start, "/>"):
			copyUntil(s, start, "</"+name+">")
		case knownName.MatchString(name), strings.HasPrefix(s.Line(maxLookBack), " "): // an indented line is code already
			s.Write(start)
		default:
			s.Write(markPair(s, start))
		}
	}
	return s.String()
}

func copyUntil(s *draft.Scanner, start, end string) {
	s.Write(start)
	if content, closed := s.Until(end); closed {
		s.Write(content + end)
	}
}

func markPair(s *draft.Scanner, start string) string {
	pair, found := s.FindPair(start)
	mark := "<" + unknownTag + ` name="` + pair.Name + `"`
	switch {
	case !found:
		return start
	case !pair.IsCode():
		return mark + "/>" + start
	}
	s.Until(pair.End())
	return mark + ">" + html.EscapeString(pair.Code()) + "</" + unknownTag + ">"
}

// unknown returns what replaces an [unknownTag].
func (c *conversion) unknown(name, content string) string {
	c.d.CountUnknown(name)
	if content == "" {
		return ""
	}
	return c.d.CodeBlock(name, draft.Unescape(content))
}
