package frontmatter

import (
	"bytes"
	"regexp"
	"slices"
)

// frozenSyntax tells data from prose by the look of each line.
type frozenSyntax struct {
	open     string
	close    []string
	property *regexp.Regexp // a line that sets a property
	other    *regexp.Regexp // any further line
}

// frozenSyntaxes is never written.
var frozenSyntaxes = []frozenSyntax{{
	open:     "---",
	close:    []string{"---", "..."},
	property: regexp.MustCompile(`^("[^"]*"|'[^']*'|[^\s:#'"\[{|>&*!%@-][^:]*):(\s|$)`),
	other:    regexp.MustCompile(`^(\s|#|- |-$|[\]}]|$)`),
}, {
	open:     "+++",
	close:    []string{"+++"},
	property: regexp.MustCompile(`^[\w."' -]+=`),
	other:    regexp.MustCompile(`^(\s|#|\[|[\]}'"]|$)`),
}}

// FrozenLength is [Length] for merges and erasures, whose results must be the same bytes on all nodes, whatever their
// release. So it asks no library, and never changes. It misses some front matter that [Cut] finds.
func FrozenLength(text []byte) int {
	rest := bytes.TrimPrefix(text, []byte(byteOrderMark))
	mark := len(text) - len(rest)
	for i := range frozenSyntaxes {
		if length := frozenSyntaxes[i].length(rest); length > 0 {
			return mark + length
		}
	}
	return mark
}

func (s *frozenSyntax) length(text []byte) int {
	at := 0
	hasProperty := false
	for whole := range bytes.Lines(text) {
		line := bytes.TrimRight(whole, " \t\r\n")
		switch {
		case at == 0:
			if string(line) != s.open {
				return 0
			}
		case slices.Contains(s.close, string(line)):
			return at + len(whole)
		case s.property.Match(line):
			hasProperty = true
		case !hasProperty && !bytes.HasPrefix(line, []byte("#")), !s.other.Match(line):
			return 0
		}
		at += len(whole)
	}
	return 0
}
