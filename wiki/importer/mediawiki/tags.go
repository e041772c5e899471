package mediawiki

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
)

var tagStart = lazyregexp.New(`(?i:<!--|<(` + literalTags + `|` + wikitextTags + `)(?:\s[^<>]*)?/?>)`)

// tag is an element of an extension, or a comment, which has no name.
type tag struct{ name, start, content, end string }

func (t tag) String() string { return t.start + t.content + t.end }

// readTag takes what follows a match of tagStart, up to its end.
func readTag(s *draft.Scanner, start string) (t tag, closed bool) {
	t = tag{name: strings.ToLower(tagStart.FindStringSubmatch(start)[1]), start: start}
	if strings.HasSuffix(start, "/>") {
		return t, true
	}
	end := "</" + t.name + ">"
	if t.name == "" {
		end = "-->"
	}
	if t.content, closed = s.Until(end); closed {
		t.end = end
	}
	return t, closed
}

var (
	// hidingStart matches the tags that hide text, and those within which they do not.
	hidingStart = lazyregexp.New(`(?i)\n *<!--|<!--|</?(?:noinclude|includeonly)\s*/?>|<(?:` + literalTags + `)(?:\s[^<>]*)?/?>`)
	onlyInclude = lazyregexp.New(`(?s)<onlyinclude>(.*?)</onlyinclude>`)
)

// withoutHidden removes comments, and counts them. Of a text that another page includes, it also removes what is
// meant only for its own page.
func withoutHidden(text string, included bool) (_ string, comments int) {
	if included && onlyInclude.MatchString(text) {
		var b strings.Builder
		for _, found := range onlyInclude.FindAllStringSubmatch(text, -1) {
			b.WriteString(found[1])
		}
		text = b.String()
	}
	s := draft.NewScanner(text)
	for start := s.Next(hidingStart); start != ""; start = s.Next(hidingStart) {
		switch lower := strings.ToLower(start); {
		case strings.HasSuffix(start, "<!--"):
			comments += skipComment(s, start)
		case included && lower == "<noinclude>":
			if _, closed := s.Until("</noinclude>"); !closed {
				return s.Flush(), comments
			}
		case included && strings.HasPrefix(lower, "<includeonly"), !tagStart.MatchString(start):
		default:
			t, _ := readTag(s, start)
			s.Write(t.String())
		}
	}
	return s.String(), comments
}

// skipComment returns 1 if it has taken a comment. One that fills its line takes the line with it, so it ends no list.
func skipComment(s *draft.Scanner, start string) int {
	if _, closed := s.Until("-->"); !closed {
		s.Write(start)
		return 0
	}
	if !strings.HasPrefix(s.Rest(), "\n") {
		s.Write(strings.TrimSuffix(start, "<!--"))
	}
	return 1
}
