// Package pattern finds a text in the forms that editors give it: with backslashes before punctuation, with the
// escapes of URLs and HTML, with other line breaks, and with composed or decomposed accents. Case matters.
//
// No error of this package quotes the text.
package pattern

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/storage/format"
)

const (
	// MinLength and MaxLength bound a text, in bytes. A shorter one would be on most pages by chance.
	MinLength, MaxLength = 4, 16 << 10
	// MaxMatch bounds a text with its escapes, in bytes. [Pattern.FindIn] may miss a longer match.
	MaxMatch = 8 * MaxLength

	blockSize = 1 << 20
)

var (
	// ErrLength means that a text is too short, too long, or no UTF-8.
	ErrLength = errors.New("pattern: length out of range")
	// ErrMark means that the replacement would have the text again.
	ErrMark = errors.New("the text overlaps with " + format.ErasedMark + ", which would replace it")
)

// Pattern is safe for concurrent use. A nil one matches nothing.
type Pattern struct {
	forms   *regexp.Regexp
	anchors [][]byte // each match has one; looking for them is much faster
}

// Match is where a text stands, in bytes. It is zero if there is none.
type Match struct {
	At     int64 `json:"at,omitempty"`
	Length int   `json:"length,omitempty"`
}

// Found reports whether there is a match.
func (m Match) Found() bool { return m.Length > 0 }

// New returns the pattern that matches any of one or more texts. It ignores the blanks around each.
func New(texts ...string) (*Pattern, error) {
	p := &Pattern{}
	var forms []string
	for _, text := range texts {
		text = strings.TrimSpace(text)
		if len(text) < MinLength || len(text) > MaxMatch || !utf8.ValidString(text) {
			return nil, ErrLength
		}
		for _, form := range slices.Compact([]string{norm.NFC.String(text), text, norm.NFD.String(text)}) {
			forms = append(forms, expression(form))
			p.anchors = append(p.anchors, []byte(anchor(form)))
		}
	}
	var err error
	p.forms, err = regexp.Compile(strings.Join(forms, "|"))
	if err != nil || len(forms) == 0 {
		return nil, ErrLength
	}
	if p.Has(format.ErasedMark) {
		return nil, ErrMark
	}
	return p, nil
}

func isPunctuation(r rune) bool {
	return r < utf8.RuneSelf && (unicode.IsPunct(r) || unicode.IsSymbol(r))
}

// gap matches what may stand for blanks: the line breaks of Markdown, also in a quote, and those of HTML, URLs and JSON.
const gap = `(?:\\?\r?\n[ \t>]*|[\s\v\x85\pZ]|(?i:<br ?/?>|%20|%0a|%0d)|&nbsp;|&#(?:32|x20|10);|\\[nrt])+`

func expression(text string) string {
	entities := map[rune]string{'&': "&amp;|", '<': "&lt;|", '>': "&gt;|", '"': "&quot;|"}
	var b strings.Builder
	for i, word := range strings.Fields(text) {
		if i > 0 {
			b.WriteString(gap)
		}
		for _, r := range word {
			literal := regexp.QuoteMeta(string(r))
			if isPunctuation(r) {
				fmt.Fprintf(&b, `(?:%s(?i:%%%02x)|\\?%s)`, entities[r], r, literal)
			} else {
				b.WriteString(literal)
			}
		}
	}
	return b.String()
}

// anchor returns the longest part of a text that has only one form.
func anchor(text string) (longest string) {
	varies := func(r rune) bool { return isPunctuation(r) || unicode.IsSpace(r) }
	for part := range strings.FieldsFuncSeq(text, varies) {
		if len(part) > len(longest) {
			longest = part
		}
	}
	return longest
}

// Find returns the first match.
func (p *Pattern) Find(content []byte) Match {
	if p == nil || !slices.ContainsFunc(p.anchors, func(a []byte) bool { return bytes.Contains(content, a) }) {
		return Match{}
	}
	at := p.forms.FindIndex(content)
	if at == nil {
		return Match{}
	}
	return Match{At: int64(at[0]), Length: at[1] - at[0]}
}

// Has reports whether there is a match.
func (p *Pattern) Has(text string) bool { return p.Find([]byte(text)).Found() }

// FindIn is Find for a content of any size.
func (p *Pattern) FindIn(r io.Reader) (Match, error) {
	var window bytes.Buffer
	var dropped int64
	for {
		_, err := io.CopyN(&window, r, blockSize)
		if m := p.Find(window.Bytes()); m.Found() {
			m.At += dropped
			return m, nil
		}
		if errors.Is(err, io.EOF) {
			return Match{}, nil
		}
		if err != nil {
			return Match{}, err
		}
		dropped += int64(len(window.Next(window.Len() - MaxMatch)))
	}
}

// Replace puts [format.ErasedMark] in the place of each match. Where the mark and its surroundings would form the text
// again, it leaves that out.
func (p *Pattern) Replace(content []byte) []byte {
	for mark := []byte(format.ErasedMark); p.Find(content).Found(); mark = nil {
		content = p.forms.ReplaceAllLiteral(content, mark)
		content = bytes.ReplaceAll(content, []byte("[["+format.ErasedMark+"]]"), mark) // or it would be a link
	}
	return content
}
