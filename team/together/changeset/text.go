package changeset

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/erwik/erwik/storage/format"
)

// maxChanges bounds the changes of a set, and so the work of transforming it.
const maxChanges = 100_000

// ErrInvalid marks a set that does not fit its text, or whose result no page can have.
var ErrInvalid = errors.New("invalid change")

// Text is the text of a page that changes in place. A change costs a move of the text behind it, and no conversion.
type Text struct {
	units []uint16
	bytes int // as UTF-8
}

// NewText takes valid UTF-8.
func NewText(text string) *Text { return &Text{units: encode(text), bytes: len(text)} }

func encode(text string) []uint16 { return utf16.Encode([]rune(text)) }

func (t *Text) String() string { return string(utf16.Decode(t.units)) }

// Len returns the length in UTF-16 units.
func (t *Text) Len() int { return len(t.units) }

// CheckOrder returns an error unless the ranges are sorted, and apart. Call it before transforming a set from outside.
func (s Set) CheckOrder() error {
	if len(s) > maxChanges {
		return fmt.Errorf("%w: it has %d parts, and at most %d are allowed", ErrInvalid, len(s), maxChanges)
	}
	end := 0
	for _, c := range s {
		if c.From < end || c.To < c.From || c.To > format.MaxContent {
			return fmt.Errorf("%w: the range from %d to %d is out of order", ErrInvalid, c.From, c.To)
		}
		end = c.To
	}
	return nil
}

// Check returns an error unless a set fits the text, and its result is saved as it is.
func (t *Text) Check(s Set) error {
	if err := s.CheckOrder(); err != nil {
		return err
	}
	bytes := t.bytes
	for _, c := range s {
		switch {
		case c.To > len(t.units):
			return fmt.Errorf("%w: the text ends before place %d", ErrInvalid, c.To)
		case t.splitsPair(c.From) || t.splitsPair(c.To):
			return fmt.Errorf("%w: it splits a character", ErrInvalid)
		case strings.ContainsAny(c.Insert, "\r\x00") || !utf8.ValidString(c.Insert):
			return fmt.Errorf("%w: it has a carriage return, a NUL or invalid UTF-8", ErrInvalid)
		case c.From == 0 && strings.HasPrefix(c.Insert, "\ufeff"):
			return fmt.Errorf("%w: it puts a byte order mark first", ErrInvalid)
		}
		bytes += len(c.Insert) - t.bytesOf(c.From, c.To)
	}
	if bytes > format.MaxContent {
		return fmt.Errorf("%w: the page would have %d bytes, and may have %d", ErrInvalid, bytes, format.MaxContent)
	}
	return nil
}

func (t *Text) splitsPair(at int) bool {
	const firstLow, lastLow = 0xDC00, 0xDFFF
	return at < len(t.units) && t.units[at] >= firstLow && t.units[at] <= lastLow
}

func (t *Text) bytesOf(from, to int) (bytes int) {
	for _, r := range utf16.Decode(t.units[from:to]) {
		bytes += utf8.RuneLen(r)
	}
	return bytes
}

// Apply makes changes that [Text.Check] has accepted.
func (t *Text) Apply(s Set) {
	if len(s) == 0 {
		return
	}
	var middle []uint16
	first, done := s[0].From, s[0].From
	for _, c := range s {
		t.bytes += len(c.Insert) - t.bytesOf(c.From, c.To)
		middle = append(middle, t.units[done:c.From]...)
		middle = append(middle, encode(c.Insert)...)
		done = c.To
	}
	t.units = slices.Replace(t.units, first, done, middle...)
}
