package mergecheck

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// A merge takes each Chinese character for a word, so it can join halves of two numbers or dates into a third one.
// No list has all signs, eras and units, so whatever Chinese characters stand close to numerals count as their part.

const (
	hanNumerals = "〇零一二三四五六七八九十百千万萬亿億兆两兩廿卅半壹贰貳叁參肆伍陆陸柒捌玖拾佰仟壱弐参"
	// numberJoints may stand between the parts of a value, as in 三分の一 and ３，５００.
	numberJoints = "のか.,:/-．，：／－・"
	// maxNumberGap is how many Chinese characters and joints may stand between two numerals.
	maxNumberGap = 3
	// maxNumberLead is how many Chinese characters before the first numeral count, as in 下午九点.
	maxNumberLead = 2
	// anchorBytes of equal text mark the same place in a side and the result, up to maxShift bytes from a number's edge.
	anchorBytes, maxShift = 6, 12
)

func isNumeral(r rune) bool {
	return unicode.IsDigit(r) || isWide(r) && strings.ContainsRune(hanNumerals, r)
}

// isWide reports the characters from the first block of Chinese and Japanese on.
func isWide(r rune) bool { return r >= '\u3000' }

// numbersOf returns the numbers, dates and times of a text that have a wide character. The merge cuts no others.
func numbersOf(text string) (all []span) {
	for at := 0; ; {
		start := strings.IndexFunc(text[at:], isNumeral)
		if start < 0 {
			return all
		}
		start += at
		lead := leadLength(text[at:start])
		at = start + numberLength(text[start:])
		start -= lead
		if strings.ContainsFunc(text[start:at], isWide) {
			all = append(all, span{start, at})
		}
	}
}

// leadLength returns how much of the end of a text belongs to a numeral that follows.
func leadLength(text string) (length int) {
	rest := strings.TrimSuffix(text, " ")
	for range maxNumberLead {
		r, size := utf8.DecodeLastRuneInString(rest)
		if !unicode.Is(unicode.Han, r) {
			break
		}
		rest = rest[:len(rest)-size]
		length = len(text) - len(rest)
	}
	return length
}

// numberLength returns the length of the numerals with which a text begins, with one character for their unit.
func numberLength(text string) (length int) {
	gap, last := 0, rune(0)
	for at, r := range text {
		endsClause := strings.ContainsRune("，：,:", r) && !unicode.IsDigit(last)
		switch {
		case isNumeral(r):
			length, gap = at+utf8.RuneLen(r), 0
		case r == ' ', r == 'ー', unicode.Is(unicode.Katakana, r): // a unit such as メートル may have any length
		case gap == maxNumberGap, endsClause:
			return length
		case unicode.Is(unicode.Han, r) && gap == 0:
			length, gap = at+utf8.RuneLen(r), gap+1
		case unicode.Is(unicode.Han, r), strings.ContainsRune(numberJoints, r):
			gap++
		default:
			return length
		}
		last = r
	}
	return length
}

func countNumbers(text string) map[string]int {
	counts := map[string]int{}
	for _, at := range numbersOf(text) {
		counts[text[at.from:at.to]]++
	}
	return counts
}

// inventedNumbers finds those that the result has more often than the two edits explain.
func (m Merge) inventedNumbers() (found []finding) {
	if !strings.ContainsFunc(m.Result, isWide) {
		return nil
	}
	base, a, b, result := countNumbers(m.Base), countNumbers(m.A), countNumbers(m.B), countNumbers(m.Result)
	var invented []span
	for _, at := range numbersOf(m.Result) {
		number := m.Result[at.from:at.to]
		if len(found) < MaxWarnings && result[number] > max(a[number], b[number], a[number]+b[number]-base[number]) {
			invented = append(invented, at)
			found = append(found, finding{warning: "the edits together make the number or date " + Quote(number) + ", which neither has"})
		}
	}
	if len(found) == 0 {
		return nil
	}
	lostA := m.counterparts(invented, m.A, lostNumbers(m.A, a, base, result))
	lostB := m.counterparts(invented, m.B, lostNumbers(m.B, b, base, result))
	if lostA == nil || lostB == nil {
		return found
	}
	for i, at := range invented {
		line := wholeLines(m.Result, at)
		found[i].a, found[i].b = line, line
		found[i].lineA = withNumbers(m.Result, line, invented, lostA)
		found[i].lineB = withNumbers(m.Result, line, invented, lostB)
	}
	return found
}

// lostNumbers returns those that a side has written and the result lacks, in their order.
func lostNumbers(text string, side, base, result map[string]int) (lost []span) {
	for _, at := range numbersOf(text) {
		if number := text[at.from:at.to]; side[number] > max(base[number], result[number]) {
			lost = append(lost, at)
		}
	}
	return lost
}

// counterparts returns what a side has in place of each invented number, or nil if that is unsure.
func (m Merge) counterparts(invented []span, side string, lost []span) (all []string) {
	if len(lost) != len(invented) {
		return nil
	}
	for i, at := range invented { // an edit that changes the length of a lead or unit shifts the edges
		from := findAnchor(side, lost[i].from, textBefore, textBefore(m.Result, at.from))
		to := findAnchor(side, lost[i].to, textAfter, textAfter(m.Result, at.to))
		if from < 0 || to < from {
			return nil
		}
		all = append(all, side[from:to])
	}
	return all
}

func textBefore(text string, at int) string { return text[max(0, at-anchorBytes):at] }

func textAfter(text string, at int) string { return text[at:min(len(text), at+anchorBytes)] }

// findAnchor returns the nearest place at which read gives the anchor, or -1.
func findAnchor(text string, near int, read func(text string, at int) string, anchor string) int {
	for shift := range maxShift + 1 {
		for _, at := range []int{near + shift, near - shift} {
			if 0 <= at && at <= len(text) && read(text, at) == anchor {
				return at
			}
		}
	}
	return -1
}

// withNumbers returns a line of a text with other numbers at those of some places that lie in it.
func withNumbers(text string, line span, places []span, numbers []string) string {
	var changed strings.Builder
	done := line.from
	for i, at := range places {
		if line.from <= at.from && at.to <= line.to {
			changed.WriteString(text[done:at.from] + numbers[i])
			done = at.to
		}
	}
	return changed.String() + text[done:line.to] + "\n"
}
