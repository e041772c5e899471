package blockmerge

import (
	"slices"
	"strings"
	"unicode"
)

// A line that has lost words may be another line, which only looks like the old one. The other side's change must not
// land on it.
const (
	// sureScore is what such a line needs if its own side has moved it, or the other has ticked it.
	sureScore = 80
	// sureIfOtherMoved is what it needs if the other side has moved it.
	sureIfOtherMoved = 55
	// manyWords are more than a correction replaces.
	manyWords = 4
)

// isSure reports whether a block of a side is beyond doubt the one of the base that it is linked with.
func (m *merger) isSure(b *block) bool {
	old, other := b.in(base), b.in(b.side.other())
	switch {
	case b.hasRival || slices.ContainsFunc(b.node.in[:], isReflowed):
		return false
	case !b.isChanged() || !m.spend(len(b.text)+len(old.text)) || len(m.words.onlyIn(old, b.side)) == 0:
		return true
	case b.isContainer():
		return b.stays || b.score >= sureScore
	case other != nil && m.hasOtherKey(b) && keyOf(b) != keyOf(other):
		return false
	case claimOf(b) > movedWithParent: // a log that drops its oldest line and gains a new one looks like this
		return b.score >= sureScore && digitsOf(b.content) == digitsOf(old.content)
	case other == nil || isCorrected(old.content, b.content):
		return true
	case b.kind != heading && b.score < minScore && len(m.words.onlyIn(old, b.side)) >= manyWords: // only a pattern is left
		return false
	case isTicked(other) != isTicked(old) && isTicked(other) != isTicked(b):
		return b.score >= sureScore
	}
	return !other.hasLeft() || b.score >= sureIfOtherMoved
}

// marksOf returns what stands before the words of a block.
func marksOf(b *block) string {
	marks, _, _ := strings.Cut(b.text, b.content)
	return marks
}

func isTask(b *block) bool { return b.kind == item && strings.Contains(marksOf(b), "[") }

func isTicked(b *block) bool { return b.kind == item && strings.ContainsAny(marksOf(b), "xX") }

// isCorrected reports whether a text has only gained or lost words at one place, or spells them differently.
func isCorrected(old, now string) bool {
	x, y := strings.Fields(old), strings.Fields(now)
	for len(x) > 0 && len(y) > 0 && x[0] == y[0] {
		x, y = x[1:], y[1:]
	}
	for len(x) > 0 && len(y) > 0 && x[len(x)-1] == y[len(y)-1] {
		x, y = x[:len(x)-1], y[:len(y)-1]
	}
	old, now = strings.Join(x, " "), strings.Join(y, " ")
	return old == "" || now == "" || digitsOf(old) == digitsOf(now) && (strings.Contains(now, old) || isRespelled(old, now))
}

func digitsOf(text string) string {
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsDigit(r) }), " ")
}

// isRespelled reports whether two texts begin and end alike for more than half of the longer one, or differ by two
// exchanged letters.
func isRespelled(x, y string) bool {
	a, b := []rune(strings.ToLower(x)), []rune(strings.ToLower(y))
	start, end := 0, 0
	for start < min(len(a), len(b)) && a[start] == b[start] {
		start++
	}
	for start+end < min(len(a), len(b)) && a[len(a)-1-end] == b[len(b)-1-end] {
		end++
	}
	isTransposed := len(a) == len(b) && start+end+2 == len(a) && a[start] == b[start+1] && a[start+1] == b[start]
	return isTransposed || 2*(start+end) > max(len(a), len(b))
}
