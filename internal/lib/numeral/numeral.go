// Package numeral writes the numbers of list items in the systems of documents and web pages.
// Each function falls back to decimal digits for a number that its system lacks.
package numeral

import (
	"strconv"
	"strings"
)

// Latin is the alphabet of most lists.
const Latin = "abcdefghijklmnopqrstuvwxyz"

// Alphabetic counts as browsers do: z, aa, ab.
func Alphabetic(n int, alphabet string) string {
	if n < 1 {
		return strconv.Itoa(n)
	}
	letters, text := []rune(alphabet), ""
	for ; n > 0; n = (n - 1) / len(letters) {
		text = string(letters[(n-1)%len(letters)]) + text
	}
	return text
}

// Symbolic counts as Word does: z, aa, bb.
func Symbolic(n int, alphabet string) string {
	const mostRounds = 30
	letters := []rune(alphabet)
	if n < 1 || n > mostRounds*len(letters) {
		return strconv.Itoa(n)
	}
	return strings.Repeat(string(letters[(n-1)%len(letters)]), (n-1)/len(letters)+1)
}

// Fixed has one sign for each of the first numbers.
func Fixed(n int, signs string) string {
	all := []rune(signs)
	if n < 1 || n > len(all) {
		return strconv.Itoa(n)
	}
	return string(all[n-1])
}

// Digits writes a decimal number with ten other digits, of which zero is the first.
func Digits(n int, digits string) string {
	if n < 0 {
		return strconv.Itoa(n)
	}
	all := []rune(digits)
	return strings.Map(func(digit rune) rune { return all[digit-'0'] }, strconv.Itoa(n))
}

// Roman returns a Roman numeral in lower case.
func Roman(n int) string {
	if n < 1 || n > 3999 {
		return strconv.Itoa(n)
	}
	signs := strings.Fields("m cm d cd c xc l xl x ix v iv i")
	var b strings.Builder
	for i, value := range []int{1000, 900, 500, 400, 100, 90, 50, 40, 10, 9, 5, 4, 1} {
		b.WriteString(strings.Repeat(signs[i], n/value))
		n %= value
	}
	return b.String()
}

// Han counts in Chinese, which Japanese matches below 100.
func Han(n int) string {
	const units = "一二三四五六七八九"
	if n < 1 || n > 999 {
		return strconv.Itoa(n)
	}
	hundreds, tens, ones := n/100, n/10%10, n%10
	text := ""
	if hundreds > 0 {
		text = Fixed(hundreds, units) + "百"
	}
	switch {
	case tens == 1 && hundreds == 0:
		text += "十"
	case tens > 0:
		text += Fixed(tens, units) + "十"
	case hundreds > 0 && ones > 0:
		text += "零"
	}
	if ones > 0 {
		text += Fixed(ones, units)
	}
	return text
}
