package blockmerge

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/erwik/erwik/wiki/merge/worddiff"
)

// The words of a name, a date or an amount belong together: merging "Anna Lena Berg" by words gives a person whom
// nobody has named. In a series of such values, each stands for itself.

const (
	// maxValue is up to how many words any text counts as one value. Two Chinese characters count as a word.
	maxValue = 3
	// maxName is the same for a text in which at least half of the words begin with a capital or a digit.
	maxName = 6
)

// commas separate the values of a series. A plain comma needs its space, or it may be that of a number.
func commas() []string { return []string{", ", "，", "、"} }

// seriesOf cuts a text at its commas.
func seriesOf(text string) []string {
	for _, comma := range commas() {
		text = strings.ReplaceAll(text, comma, "\n")
	}
	return strings.Split(strings.TrimSpace(text), "\n")
}

// isOneValue reports whether a text is as short as a name, a date or an amount.
func isOneValue(text string) bool {
	halves, capitals := 0, 0 // of words
	for field := range strings.FieldsSeq(text) {
		unspaced := 0
		for _, r := range field {
			if worddiff.IsUnspaced(r) {
				unspaced++
			}
		}
		word := strings.TrimLeftFunc(field, func(r rune) bool { return !isAlphanumeric(r) })
		if word == "" {
			continue
		}
		halves += max(2, unspaced)
		if first := firstRune(word); unicode.IsUpper(first) || unicode.IsDigit(first) {
			capitals += 2
		}
	}
	return halves <= 2*maxValue || halves <= 2*maxName && 2*capitals >= halves
}

func isAlphanumeric(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

func firstRune(text string) rune {
	r, _ := utf8.DecodeRuneInString(text)
	return r
}

// areRivals reports whether the sides have changed one value in different ways.
func areRivals(old, a, b string) bool {
	return !isSameCell(a, old) && !isSameCell(b, old) && !isSameCell(a, b) && isOneValue(old)
}

// mixesValue reports whether merging texts by words would mix two changes to one value of a series. A text without
// commas is a series of one.
func mixesValue(texts [3]string) bool {
	old, a, b := seriesOf(texts[base]), seriesOf(texts[sideA]), seriesOf(texts[sideB])
	if len(old) > 1 && (len(a) != len(old) || len(b) != len(old)) {
		return false
	}
	for i := range old {
		if areRivals(old[i], a[i], b[i]) {
			return true
		}
	}
	return false
}

// mixesCell is mixesValue for a cell, where one comma may be a part of the value, as in "May 5, 2027" or "Berg, Anna".
func mixesCell(texts [3]string) bool {
	hasOneComma := true
	for _, text := range texts {
		hasOneComma = hasOneComma && strings.Count(text, ", ") == 1
	}
	return mixesValue(texts) || hasOneComma && areRivals(texts[base], texts[sideA], texts[sideB])
}

// mixesItem is mixesValue for what follows the key of an item.
func mixesItem(n *node) bool {
	var values [3]string
	for s, b := range n.in {
		value, found := valueOf(b)
		if !found || b.isFused {
			return false
		}
		values[s] = value
	}
	return mixesValue(values)
}

// uniteSeries merges texts in which each side has only added values at the same place, as when two people add
// themselves to "Present: Ada, Ben". Version 1 takes "Ben," for a word that both have changed.
func uniteSeries(texts [3]string) (united string, isUnited bool) {
	old, a, b := texts[base], texts[sideA], texts[sideB]
	if len(a) <= len(old) || len(b) <= len(old) {
		return "", false
	}
	// An insertion into "Ada, Cleo" can be read as ", Ben" or as "Ben, ", so it has a range of places.
	first, last := len(old), 0
	for first > 0 && old[first-1] == a[first-1+len(a)-len(old)] && old[first-1] == b[first-1+len(b)-len(old)] {
		first--
	}
	for last < len(old) && old[last] == a[last] && old[last] == b[last] {
		last++
	}
	for at := last; at >= first; at-- {
		ofA, ofB := a[at:at+len(a)-len(old)], b[at:at+len(b)-len(old)]
		for _, comma := range commas() {
			if strings.HasPrefix(ofA, comma) && strings.HasPrefix(ofB, comma) && !isAlphanumeric(firstRune(old[at:])) {
				return old[:at] + ofA + ofB + old[at:], continueSeries(old[:at], ofA+ofB, comma)
			}
		}
	}
	return "", false
}

// continueSeries reports whether added, which begins with comma, has only further values of the series with which
// before ends. They must all differ: "Cleo" and "Cleo Diaz" may be one person, and two times "Smith" be two.
func continueSeries(before, added, comma string) bool {
	const maxAdded = 100
	values := strings.Split(added, comma)[1:]
	if len(values) > maxAdded || strings.Contains(added, "\n") {
		return false
	}
	slices.Sort(values)
	for i, value := range values {
		if !fitsSeries(before, value, comma) || i > 0 && strings.HasPrefix(value, values[i-1]) {
			return false
		}
	}
	return true
}

// fitsSeries tells a further name or tag behind before from what may be one of two answers, such as ", approved",
// ", on Friday" or a figure.
func fitsSeries(before, value, comma string) bool {
	const maxChineseName = 3
	series := seriesOf(before)
	last, isSeries := series[len(series)-1], len(series) > 1
	isPlainWord := func(text string) bool { return unicode.IsLower(firstRune(text)) && !strings.Contains(text, " ") }
	switch first := firstRune(value); {
	case !isOneValue(value), unicode.IsDigit(first):
		return false
	case comma == "，": // it mostly separates clauses
		return isSeries && max(utf8.RuneCountInString(last), utf8.RuneCountInString(value)) <= maxChineseName
	case unicode.IsLower(first):
		isInBrackets := strings.LastIndexByte(before, '[') > strings.LastIndexByte(before, ']')
		return isInBrackets || isSeries && isPlainWord(last) && isPlainWord(value)
	}
	return true
}
