// Package pattern finds a text in the forms that programs give it: with the escapes of Markdown, URLs, HTML and JSON,
// in Windows-1252, with other line breaks, and with composed or decomposed accents. Case matters.
//
// No error of this package quotes the text.
package pattern

import (
	"errors"
	"iter"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/storage/format"
)

const (
	// MinLength and MaxLength bound a text, in bytes. A shorter one would be on most pages by chance.
	MinLength, MaxLength = 4, 16 << 10
	// MaxMatch bounds a text with its escapes, in bytes. [Pattern.FindIn] may miss a longer match.
	MaxMatch = 8 * MaxLength
)

var (
	// ErrLength means that a text is too short, too long, or no UTF-8.
	ErrLength = errors.New("pattern: length out of range")
	// ErrMark means that the replacement would have the text again.
	ErrMark = errors.New("the text overlaps with " + format.ErasedMark + ", which would replace it")
)

// Options leave some matches out.
type Options struct {
	WholeWords bool `json:"whole_words,omitempty"`
	SkipBinary bool `json:"skip_binary,omitempty"` // for [Pattern.FindIn]
}

// Pattern is safe for concurrent use. A nil one matches nothing.
type Pattern struct {
	forms   []string  // with one space for each run of blanks
	begins  [256]bool // the bytes with which a match can begin
	options Options
}

// Match is where a text stands, in bytes. It is zero if there is none.
type Match struct {
	At     int64 `json:"at,omitempty"`
	Length int   `json:"length,omitempty"`
	// Escaped says that [Unescape] turns these bytes into the text.
	Escaped bool `json:"escaped,omitempty"`
}

// Found reports whether there is a match.
func (m Match) Found() bool { return m.Length > 0 }

// New returns the pattern that matches any of one or more texts. It ignores the blanks around each.
func New(texts ...string) (*Pattern, error) {
	p := &Pattern{}
	for _, text := range texts {
		text = strings.TrimSpace(text)
		if len(text) < MinLength || len(text) > MaxMatch || !utf8.ValidString(text) {
			return nil, ErrLength
		}
		text = withSingleSpaces(text)
		p.addForm(norm.NFC.String(text))
		p.addForm(text)
		p.addForm(norm.NFD.String(text))
	}
	if len(p.forms) == 0 {
		return nil, ErrLength
	}
	if p.Has(format.ErasedMark) {
		return nil, ErrMark
	}
	return p, nil
}

func withSingleSpaces(text string) string { return strings.Join(strings.Fields(text), " ") }

func (p *Pattern) addForm(form string) {
	if slices.Contains(p.forms, form) {
		return
	}
	p.forms = append(p.forms, form)
	for _, b := range []byte{form[0], '%', '&', '\\'} {
		p.begins[b] = true
	}
	first, _ := utf8.DecodeRuneInString(form)
	if b, ok := charmap.Windows1252.EncodeRune(first); ok {
		p.begins[b] = true
	}
}

// With returns the same pattern with other options.
func (p *Pattern) With(options Options) *Pattern {
	if p == nil {
		return nil
	}
	other := *p
	other.options = options
	return &other
}

// span is a match in a content that is in memory.
type span struct{ from, to int }

// spans yields the matches that begin at or after an offset. They do not overlap.
func (p *Pattern) spans(content []byte, from int) iter.Seq[span] {
	return func(yield func(span) bool) {
		for at := from; p != nil && at < len(content); at++ {
			if !p.begins[content[at]] {
				continue
			}
			s, found := p.matchAt(content, at)
			if !found {
				continue
			}
			if !yield(s) {
				return
			}
			at = s.to - 1
		}
	}
}

func (p *Pattern) matchAt(content []byte, at int) (span, bool) {
	for _, form := range p.forms {
		s := span{at, at + lengthOf(form, content[at:])}
		if s.to == at || isInsideCharacter(content, at) {
			continue
		}
		if !p.options.WholeWords || !isInWord(content, s) {
			return s, true
		}
	}
	return span{}, false
}

// lengthOf returns the length of the longest spelling of a form with which a content begins, or 0. It follows all
// readings at once, because "%25" may be one character of the form, or three.
func lengthOf(form string, content []byte) int {
	ends, next := append(make([]int, 0, 4), 0), make([]int, 0, 4)
	for _, want := range form {
		next = next[:0]
		for _, at := range ends {
			next = appendEnds(next, content, at, want)
		}
		if len(next) == 0 {
			return 0
		}
		slices.Sort(next)
		ends, next = slices.Compact(next), ends
	}
	return ends[len(ends)-1]
}

// appendEnds adds the offsets behind all spellings of a character that begin at one.
func appendEnds(ends []int, content []byte, at int, want rune) []int {
	if want == ' ' {
		return appendGapEnds(ends, content, at)
	}
	if r, size := literal(content[at:]); size > 0 && r == want {
		ends = append(ends, at+size)
	}
	if r, size := escape(content[at:]); size > 0 && r == want {
		ends = append(ends, at+size)
	}
	return ends
}

func (p *Pattern) matchOf(content []byte, s span) Match {
	spelling := string(content[s.from:s.to])
	isForm := func(text string) bool { return slices.Contains(p.forms, withSingleSpaces(text)) }
	return Match{At: int64(s.from), Length: len(spelling), Escaped: !isForm(spelling) && isForm(Unescape(spelling))}
}

// Find returns the first match.
func (p *Pattern) Find(content []byte) Match {
	for s := range p.spans(content, 0) {
		return p.matchOf(content, s)
	}
	return Match{}
}

// Has reports whether there is a match.
func (p *Pattern) Has(text string) bool { return p.Find([]byte(text)).Found() }
