package agent

import (
	"cmp"
	"errors"
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/erwik/erwik/internal/lib/mdblock"
)

// maxHeadings is how many headings a result names.
const maxHeadings = 200

// heading is a heading of a page.
type heading struct {
	Text  string `json:"text"`
	Level int    `json:"level"`
	Line  int    `json:"line"` // the first is 1

	nested bool // within a quotation, list or box
}

// headingsOf numbers the lines of found, the headings that the parser has found in text.
func headingsOf(text string, found []mdblock.Heading) (all []heading) {
	line, counted := 1, 0
	for _, h := range found {
		line += strings.Count(text[counted:h.Start], "\n")
		counted = h.Start
		all = append(all, heading{Text: h.Text, Level: h.Level, Line: line, nested: h.Nested})
	}
	return all
}

// sectionOf returns the first and the last line of a section, with its subsections. A nested heading may be a quoted
// example, so it is chosen only if no other one fits name, and it does not end the section around it.
func sectionOf(headings []heading, lines int, name string) (from, to int, err error) {
	name = strings.TrimSpace(strings.TrimLeft(name, "#"))
	var found []heading
	for _, nested := range []bool{false, true} {
		for _, fold := range []func(string) string{strings.TrimSpace, lettersOf, shownLetters} {
			differs := func(h heading) bool { return h.nested != nested || fold(h.Text) != fold(name) }
			if len(found) == 0 {
				found = slices.DeleteFunc(slices.Clone(headings), differs)
			}
		}
	}
	switch {
	case len(found) == 0:
		return 0, 0, fmt.Errorf("section: the page has no heading %q. It has: %s", name, describe(headings))
	case len(found) > 1:
		return 0, 0, fmt.Errorf("section: several headings fit, so pass from_line and to_line: %s", describe(found))
	}
	for _, next := range headings {
		if next.Line > found[0].Line && next.ends(found[0]) {
			return found[0].Line, next.Line - 1, nil
		}
	}
	return found[0].Line, lines, nil
}

// ends reports whether h ends the section that the earlier heading start has begun.
func (h heading) ends(start heading) bool {
	if h.nested != start.nested {
		return start.nested
	}
	return h.Level <= start.Level
}

func describe(headings []heading) string {
	var all []string
	for _, h := range headings[:min(len(headings), maxHeadings)] {
		all = append(all, fmt.Sprintf("%.100q (line %d)", h.Text, h.Line))
	}
	return cmp.Or(strings.Join(all, ", "), "none")
}

// lettersOf keeps only the letters and digits of a text, in lower case.
func lettersOf(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, text)
}

// replacePassage replaces the only occurrence of a passage.
func replacePassage(text, passage, replacement string) (string, error) {
	if !strings.Contains(text, passage) {
		passage = strings.ReplaceAll(passage, "\r\n", "\n")
	}
	first := strings.Index(text, passage)
	switch {
	case first < 0:
		return "", errors.New("replace: the page does not have this passage; read it again, and copy the passage exactly")
	case first != strings.LastIndex(text, passage):
		return "", errors.New("replace: the page has this passage several times; add some of the text around it")
	}
	return text[:first] + replacement + text[first+len(passage):], nil
}

// unseen matches markup with letters that readers do not see: addresses, targets before labels, tags and list numbers.
var unseen = regexp.MustCompile(`(?m)\]\([^)\n]*\)|\]\[[^\]\n]*\]|\[\[[^\]|\n]*\||</?[A-Za-z][^<>\n]*>|\[\^[^\]\n]*\]|^\s*\d+[.)] `)

// pictureWords matches the description of a picture, up to its closing bracket.
var pictureWords = regexp.MustCompile(`!\[[^\[\]\n]*`)

// shownLetters returns the letters and digits that readers see of heading, so without addresses and badges.
func shownLetters(heading string) string {
	return lettersOf(html.UnescapeString(unseen.ReplaceAllString(pictureWords.ReplaceAllString(heading, ""), "")))
}

// hasQuote reports whether a page shows a passage, whatever markup it has there.
func hasQuote(text, quote string) bool {
	letters := lettersOf(quote)
	if letters == "" {
		return strings.Contains(text, strings.TrimSpace(quote))
	}
	shown := html.UnescapeString(unseen.ReplaceAllString(text, ""))
	return strings.Contains(lettersOf(text), letters) || strings.Contains(lettersOf(shown), letters)
}
