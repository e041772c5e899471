package codeblock

import (
	"regexp"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/mdblock"
)

// fence matches a line that looks like the first or last one of a code block. Its groups are the indentation, the
// backticks or tildes, and the language.
var fence = regexp.MustCompile("^( {0,3})(`{3,}|~{3,})[ \\t]*([^`\\s]*)[^`]*$")

// promised returns the blocks of text with one of languages that releases up to 0.6.0 have put to use, unless they
// begin in one of the hidden parts of the page. This rule is frozen.
//
// Those releases took whatever stands between two fences at the margin. The parser mostly agrees, but it shows some of
// these lines as plain text: directly below an HTML tag such as <details>, in a list item that is not indented
// throughout, or on a page that is too complex to format. Readers still see them, so an upgrade must not end the
// services that they describe.
func promised(text string, languages []string, hidden []mdblock.Span) (all []mdblock.Code) {
	var code mdblock.Code
	var at mdblock.Span
	opening, isWanted := "", false
	for line := range strings.Lines(text) {
		at = mdblock.Span{Start: at.End, End: at.End + len(line)}
		var indentation, marks, language string
		if groups := fence.FindStringSubmatch(line); groups != nil {
			indentation, marks, language = groups[1], groups[2], groups[3]
		}
		switch {
		case opening == "":
			opening = marks
			isWanted = slices.Contains(languages, language) && !overlaps(hidden, at)
			code = mdblock.Code{Span: at, Body: mdblock.Span{Start: at.End}, Language: language, Closed: true}
		case strings.HasPrefix(marks, opening) && language == "":
			opening = ""
			code.End, code.Body.End, code.Prefix = at.End, at.Start, indentation
			if isWanted {
				all = append(all, code)
			}
		case isWanted:
			code.Lines = append(code.Lines, mdblock.Line{Span: at, Text: line})
		}
	}
	return all
}
