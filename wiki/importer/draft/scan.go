package draft

import (
	"bytes"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// Scanner copies a text, while its user replaces parts of it. It takes linear time even if marks are never closed.
type Scanner struct {
	rest     string
	lower    string // rest, with ASCII in lower case
	out      bytes.Buffer
	missing  map[string]bool
	searched int // by FindPair, in bytes
}

// NewScanner returns a scanner at the beginning of a text.
func NewScanner(text string) *Scanner {
	lower := []byte(text)
	for i, c := range lower {
		if 'A' <= c && c <= 'Z' {
			lower[i] = c + 'a' - 'A'
		}
	}
	return &Scanner{rest: text, lower: string(lower), missing: map[string]bool{}}
}

func (s *Scanner) skip(n int) { s.rest, s.lower = s.rest[n:], s.lower[n:] }

// Next copies the text before the next match of a pattern, and takes the match. It returns "" at the end.
func (s *Scanner) Next(pattern *lazyregexp.Regexp) string {
	at := pattern.FindStringIndex(s.rest)
	if at == nil {
		return ""
	}
	match := s.rest[at[0]:at[1]]
	s.out.WriteString(s.rest[:at[0]])
	s.skip(at[1])
	return match
}

// Until takes the text up to a mark, and the mark, which is given in lower case and found in any.
func (s *Scanner) Until(mark string) (text string, found bool) {
	if s.missing[mark] {
		return "", false
	}
	at := strings.Index(s.lower, mark)
	if at < 0 {
		s.missing[mark] = true
		return "", false
	}
	text = s.rest[:at]
	s.skip(at + len(mark))
	return text, true
}

// Take takes a prefix of the remaining text, if it is there.
func (s *Scanner) Take(prefix string) bool {
	found := strings.HasPrefix(s.rest, prefix)
	if found {
		s.skip(len(prefix))
	}
	return found
}

// Write adds to the copy.
func (s *Scanner) Write(text string) { s.out.WriteString(text) }

// String returns the copy, followed by the remaining text.
func (s *Scanner) String() string { return s.out.String() + s.rest }

// Rest returns the remaining text.
func (s *Scanner) Rest() string { return s.rest }

// Flush returns the copy, and begins a new one.
func (s *Scanner) Flush() string {
	defer s.out.Reset()
	return s.out.String()
}

// Line returns the last line of the copy, or the end of one with more bytes than limit.
func (s *Scanner) Line(limit int) string {
	out := s.out.Bytes()[max(0, s.out.Len()-limit):]
	return string(out[bytes.LastIndexByte(out, '\n')+1:])
}

// Len returns the length of the copy.
func (s *Scanner) Len() int { return s.out.Len() }

// TakeBack removes and returns what the copy has gained since it had a length.
func (s *Scanner) TakeBack(length int) string {
	defer s.out.Truncate(length)
	return string(s.out.Bytes()[length:])
}
