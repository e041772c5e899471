// Package frontmatter finds the properties at the start of a page. It is the one place that decides where they end,
// so that the renderer, the merge check, templates and agents agree on it.
package frontmatter

import (
	"bytes"
	"regexp"
	"slices"
)

// Notation is the language in which front matter is written.
type Notation int

const (
	None Notation = iota
	YAML          // between --- and --- or ...
	TOML          // between +++ and +++
)

// Parts are consecutive slices of a text. Without front matter, all but Body are empty. A byte order mark is in none.
type Parts struct {
	Notation Notation
	Open     []byte // the line of the first fence
	Data     []byte // the lines between the fences
	Close    []byte // the line of the second fence
	Body     []byte
}

// syntax is as much of a notation as it takes to tell data from prose.
type syntax struct {
	notation Notation
	open     string
	close    []string
	property *regexp.Regexp // a line that sets a property
	other    *regexp.Regexp // any further line
}

// syntaxes is never written.
var syntaxes = []syntax{{
	notation: YAML,
	open:     "---",
	close:    []string{"---", "..."},
	property: regexp.MustCompile(`^("[^"]*"|'[^']*'|[^\s:#'"\[{|>&*!%@-][^:]*):(\s|$)`),
	other:    regexp.MustCompile(`^(\s|#|- |-$|[\]}]|$)`),
}, {
	notation: TOML,
	open:     "+++",
	close:    []string{"+++"},
	property: regexp.MustCompile(`^[\w."' -]+=`),
	other:    regexp.MustCompile(`^(\s|#|\[|[\]}'"]|$)`),
}}

// Cut splits a text around its front matter. A fence before a blank line is a rule of Markdown, and so is
// a fence before anything but data.
func Cut(text []byte) Parts {
	text = bytes.TrimPrefix(text, []byte("\uFEFF"))
	for i := range syntaxes {
		parts, found := syntaxes[i].cut(text)
		if found {
			return parts
		}
	}
	return Parts{Body: text}
}

// Length returns the number of bytes before the body of a text.
func Length(text []byte) int { return len(text) - len(Cut(text).Body) }

// KeyLength returns the length of the name with which a line of Data begins, up to and with its colon or equals sign.
// It is 0 if the line sets no property.
func (p Parts) KeyLength(line []byte) int {
	for _, s := range syntaxes {
		if s.notation == p.Notation {
			return len(bytes.TrimRight(s.property.Find(line), " \t\r\n\f"))
		}
	}
	return 0
}

func (s *syntax) cut(text []byte) (parts Parts, found bool) {
	start, at := 0, 0 // of the data, and of the line
	hasProperty := false
	for whole := range bytes.Lines(text) {
		line := bytes.TrimRight(whole, " \t\r\n")
		switch {
		case at == 0:
			if string(line) != s.open {
				return Parts{}, false
			}
			start = len(whole)
		case slices.Contains(s.close, string(line)):
			return Parts{s.notation, text[:start], text[start:at], whole, text[at+len(whole):]}, true
		case s.property.Match(line):
			hasProperty = true
		case !hasProperty && !bytes.HasPrefix(line, []byte("#")), !s.other.Match(line):
			return Parts{}, false
		}
		at += len(whole)
	}
	return Parts{}, false
}
