package agent

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/erwik/erwik/internal/lib/frontmatter"
)

// maxHeadings is how many headings a result names.
const maxHeadings = 200

// heading is a heading of a page.
type heading struct {
	Text  string `json:"text"`
	Level int    `json:"level"`
	Line  int    `json:"line"` // the first is 1
}

var (
	hashHeading = regexp.MustCompile(`^ {0,3}(#{1,6})[ \t]+(.*?)(?:[ \t]+#+)?\s*$`)
	underline   = regexp.MustCompile(`^ {0,3}(=+|-+)\s*$`)
	noParagraph = regexp.MustCompile(`^(\s|[-*+>|#<]|\d+[.)] |$)`)
	fenceLine   = regexp.MustCompile("^\\s*(`{3,}|~{3,}|\\$\\$\\s*$)([^`]*)$")
)

// headingsOf finds the headings outside of properties, code and formulas.
func headingsOf(lines []string) (all []heading) {
	fence := ""
	for i := propertyLines(lines); i < len(lines); i++ {
		if found := fenceLine.FindStringSubmatch(lines[i]); found != nil {
			if fence == "" {
				fence = strings.TrimSpace(found[1])
			} else if strings.HasPrefix(found[1], fence) && strings.TrimSpace(found[2]) == "" {
				fence = ""
			}
			continue
		}
		if fence != "" {
			continue
		}
		if found := hashHeading.FindStringSubmatch(lines[i]); found != nil {
			all = append(all, heading{found[2], len(found[1]), i + 1})
		} else if i+1 < len(lines) && underline.MatchString(lines[i+1]) && !noParagraph.MatchString(lines[i]) {
			all = append(all, heading{strings.TrimSpace(lines[i]), 1 + strings.Count(strings.TrimSpace(lines[i+1])[:1], "-"), i + 1})
			i++
		}
	}
	return all
}

// propertyLines returns the number of lines of the front matter.
func propertyLines(lines []string) int {
	parts := frontmatter.Cut([]byte(strings.Join(lines, "")))
	if parts.Notation == frontmatter.None {
		return 0
	}
	const fences = 2
	return fences + bytes.Count(parts.Data, []byte("\n"))
}

// sectionOf returns the first and the last line of a section, with its subsections.
func sectionOf(headings []heading, lines int, name string) (from, to int, err error) {
	name = strings.TrimSpace(strings.TrimLeft(name, "#"))
	var found []heading
	for _, fold := range []func(string) string{strings.TrimSpace, lettersOf} {
		if len(found) == 0 {
			found = slices.DeleteFunc(slices.Clone(headings), func(h heading) bool { return fold(h.Text) != fold(name) })
		}
	}
	switch {
	case len(found) == 0:
		return 0, 0, fmt.Errorf("section: the page has no heading %q. It has: %s", name, describe(headings))
	case len(found) > 1:
		return 0, 0, fmt.Errorf("section: several headings fit, so pass from_line and to_line: %s", describe(found))
	}
	for _, next := range headings {
		if next.Line > found[0].Line && next.Level <= found[0].Level {
			return found[0].Line, next.Line - 1, nil
		}
	}
	return found[0].Line, lines, nil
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

// hasQuote reports whether a page shows a passage, whatever markup it has there.
func hasQuote(text, quote string) bool {
	letters := lettersOf(quote)
	if letters == "" {
		return strings.Contains(text, strings.TrimSpace(quote))
	}
	shown := html.UnescapeString(unseen.ReplaceAllString(text, ""))
	return strings.Contains(lettersOf(text), letters) || strings.Contains(lettersOf(shown), letters)
}
