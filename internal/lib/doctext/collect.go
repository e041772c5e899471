// This file gathers the text that the reader of a format finds. It keeps
// the text within the limits of package doctext, and gives all formats the same
// spelling: single spaces, no control characters, no ligatures.

package doctext

import (
	"bytes"
	"cmp"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Collector is a growing result. Its zero value is empty.
type Collector struct {
	shown, hidden, notes buffer
	pageEnds             []int           // offsets in shown
	noted                map[string]bool // what notes has
	loss                 error           // why something was first left out
}

// Show adds s to the visible text. It continues the last word.
func (t *Collector) Show(s string) {
	t.shown.write(s, MaxText)
	t.hidden.gap = '\n'
}

// Hide adds s to the hidden text. It continues the last hidden word, unless
// something was shown in between.
func (t *Collector) Hide(s string) {
	t.hidden.write(s, t.roomBeside(&t.notes))
}

// Note adds s to the hidden text as a line of its own, once. It is for values
// such as authors and addresses, and does not interrupt what [Text.Hide] writes.
func (t *Collector) Note(s string) {
	s = strings.TrimSpace(s)
	if s == "" || t.noted[s] || t.notes.full {
		return
	}
	if t.noted == nil {
		t.noted = map[string]bool{}
	}
	t.noted[s] = true
	t.notes.gap = '\n'
	t.notes.write(s, t.roomBeside(&t.hidden))
}

// roomBeside returns the hidden bytes that are left by other and a line feed.
func (t *Collector) roomBeside(other *buffer) int { return MaxHidden - len(other.text) - 1 }

// EndPage makes a part of what was shown since its last call.
func (t *Collector) EndPage() {
	t.pageEnds = append(t.pageEnds, len(t.shown.text))
}

// Full reports whether the visible text has reached its limit.
func (t *Collector) Full() bool { return t.shown.full }

// Lose records that a piece of the document was not read, for the reason why.
func (t *Collector) Lose(why Failure) {
	if t.loss == nil {
		t.loss = why
	}
}

// Result returns the text. If nothing is visible, the error is the first reason
// given to [Text.Lose], or else [doctext.NoText].
func (t *Collector) Result() (Text, error) {
	result := Text{
		Hidden:    strings.TrimSpace(string(t.hidden.text) + "\n" + string(t.notes.text)),
		Truncated: t.loss != nil || t.shown.full || t.hidden.full || t.notes.full,
	}
	if len(t.shown.text) == 0 {
		if t.loss != nil {
			return Text{}, t.loss
		}
		return result, NoText
	}
	if len(t.pageEnds) == 0 {
		t.EndPage()
	}
	start := 0
	for _, end := range t.pageEnds {
		result.Parts = append(result.Parts, string(bytes.TrimSpace(t.shown.text[start:end])))
		start = end
	}
	return result, nil
}

// buffer holds cleaned text.
type buffer struct {
	text []byte
	gap  byte // the space or line feed that precedes the next character, or 0
	full bool // something did not fit
}

// write appends as much of s as keeps the buffer within limit bytes.
func (b *buffer) write(s string, limit int) {
	if b.full {
		return
	}
	for _, r := range norm.NFC.String(s) {
		switch {
		case r > ' ' && r <= '~':
			b.add(r, limit)
		case r == '\n' || r == '\r':
			b.gap = '\n'
		case r == '\u00ad' || r == '\u2060' || r == '\ufeff':
			// Soft hyphens and joiners are invisible, and stand inside words.
		case unicode.IsSpace(r) || unicode.IsControl(r):
			b.gap = cmp.Or(b.gap, ' ')
		case isGlyphForm(r):
			for _, letter := range norm.NFKC.String(string(r)) {
				b.add(letter, limit)
			}
		default:
			b.add(r, limit)
		}
	}
}

func (b *buffer) add(r rune, limit int) {
	if b.full || len(b.text)+1+utf8.UTFMax > limit {
		b.full = true
		return
	}
	if b.gap != 0 && len(b.text) > 0 {
		b.text = append(b.text, b.gap)
	}
	b.gap = 0
	b.text = utf8.AppendRune(b.text, r)
}

// isGlyphForm reports whether fonts use r for letters that people type otherwise:
// a Chinese radical, a ligature, or the shape of an Arabic letter in its place.
func isGlyphForm(r rune) bool {
	return r >= 0x2e80 && r <= 0x2fdf || r >= 0xfb00 && r <= 0xfdff || r >= 0xfe70 && r <= 0xfefc
}
