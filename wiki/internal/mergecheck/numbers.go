package mergecheck

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// A merge takes each Chinese character for a word, so it can join halves of two numbers or dates into a third one.

const (
	hanNumerals = "〇零一二三四五六七八九十百千万萬亿億兆两兩廿卅半壹贰貳叁參肆伍陆陸柒捌玖拾佰仟壱弐参"
	// numberUnits may follow a numeral as a part of its value.
	numberUnits = "年月日号號时時点點分秒元圆圓円块塊角毛割厘"
	// numberJoints may stand between the parts of a value, as in 三分之一 and ３，５００.
	numberJoints = "之の.,:/-．，：／－・ "
	// maxNumberGap is how many units and joints may stand between two numerals.
	maxNumberGap = 3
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
		at = start + numberLength(text[start:])
		if strings.ContainsFunc(text[start:at], isWide) {
			all = append(all, span{start, at})
		}
	}
}

// numberLength returns the length of the value with which a text begins.
func numberLength(text string) (length int) {
	gap, last := 0, rune(0)
	for at, r := range text {
		endsClause := strings.ContainsRune("，：,:", r) && !unicode.IsDigit(last)
		switch {
		case isNumeral(r):
			length, gap = at+utf8.RuneLen(r), 0
		case gap == maxNumberGap, endsClause:
			return length
		case strings.ContainsRune(numberUnits, r):
			length, gap = at+utf8.RuneLen(r), gap+1
		case strings.ContainsRune(numberJoints, r):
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
		if len(found) < maxWarnings && result[number] > max(a[number], b[number], a[number]+b[number]-base[number]) {
			invented = append(invented, at)
			found = append(found, finding{warning: "the edits together make the number or date " + quote(number) + ", which neither has"})
		}
	}
	if len(found) == 0 {
		return nil
	}
	lostA, lostB := lostNumbers(m.A, a, base, result), lostNumbers(m.B, b, base, result)
	if len(lostA) != len(found) || len(lostB) != len(found) { // it is unsure which became which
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
func lostNumbers(text string, side, base, result map[string]int) (lost []string) {
	for _, at := range numbersOf(text) {
		if number := text[at.from:at.to]; side[number] > max(base[number], result[number]) {
			lost = append(lost, number)
		}
	}
	return lost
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
