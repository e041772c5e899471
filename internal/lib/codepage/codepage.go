// Package codepage finds the encoding of names and texts that do not declare one.
// It tries the common code pages, and takes the first in which they look like words.
package codepage

import (
	"fmt"
	"regexp"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
)

// Find returns the encoding that IANA or browsers know by label.
func Find(label string) (encoding.Encoding, error) {
	if found, err := ianaindex.IANA.Encoding(label); err == nil && found != nil {
		return found, nil
	}
	if found, err := htmlindex.Get(label); err == nil {
		return found, nil
	}
	return nil, fmt.Errorf("the encoding %q is unknown; examples are cp850, cp866, gbk, big5, shift_jis and euc-kr", label)
}

const (
	latinLetters = `^[[:ascii:]ÄÖÜßÀÁÂÃÅÆÇÈÉÊÍÑÓÔÕØÚà-öø-ÿ°§]*$`
	noLatinWord  = `[^[:ascii:]]{3}|(^|[^A-Za-z])[^[:ascii:]]{2}($|[^A-Za-z])`
	anyIdeograph = `^[[:ascii:]\p{Han}\x{3000}-\x{30FF}\x{FF01}-\x{FF5E}·—“”]*$`
)

// guess is an encoding to try. If it is right, the result matches like, and does not match unlike.
type guess struct {
	label        string
	like, unlike string
	paired       bool // its common characters are two bytes above 0xA0
}

// nameGuesses has the code pages of the names in zip archives.
var nameGuesses = []guess{
	{label: "shift_jis", like: `[ぁ-ヶー]{2}`, unlike: `[\x{FFFD}\x{FF61}-\x{FF9F}]`},
	{label: "cp850", like: latinLetters, unlike: noLatinWord},
	{label: "windows-1252", like: latinLetters, unlike: noLatinWord},
	{label: "cp866", like: `^[[:ascii:]А-яЁё№]*$`, unlike: `[а-я][А-Я][А-Я]|[A-Za-z][А-я]|[А-я][A-Za-z]`},
	{label: "euc-kr", like: `^[[:ascii:]가-힣]*$`, paired: true},
	{label: "gbk", like: anyIdeograph, paired: true},
	{label: "shift_jis", like: anyIdeograph},
	{label: "big5", like: anyIdeograph},
	{label: "gbk", like: anyIdeograph},
}

// OfNames returns the label of the first encoding in which the names of a zip archive look like words, or that of
// the standard.
func OfNames(names string) string { return firstFit(nameGuesses, names, "cp437") }

// firstFit returns the label of the first of guesses that fits raw, or otherwise.
func firstFit(guesses []guess, raw, otherwise string) string {
	for _, g := range guesses {
		codePage, err := Find(g.label)
		if err != nil || g.paired && !isPaired(raw) {
			continue
		}
		decoded, err := codePage.NewDecoder().String(raw)
		if err != nil || g.unlike != "" && regexp.MustCompile(g.unlike).MatchString(decoded) {
			continue
		}
		if regexp.MustCompile(g.like).MatchString(decoded) {
			return g.label
		}
	}
	return otherwise
}

// isPaired reports whether all bytes beyond ASCII are above 0xA0, and stand in pairs.
func isPaired(raw string) bool {
	for i := 0; i < len(raw); i++ {
		if raw[i] < utf8.RuneSelf {
			continue
		}
		if i+1 == len(raw) || min(raw[i], raw[i+1]) <= 0xA0 {
			return false
		}
		i++
	}
	return true
}
