package markdown

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/internal/lib/mdblock"
)

// fence matches a line that looks like the first or last one of a code block. Its groups are the indentation, the
// backticks or tildes, and the language.
var fence = lazyregexp.New("^( {0,3})(`{3,}|~{3,})[ \\t]*([^`\\s]*)[^`]*$")

// scanFences finds the fenced code blocks in the given languages by scanning lines for top-level fences. It skips
// blocks that begin in a hidden span, such as a comment. Stored pages rely on this rule, so it must not change.
//
// The Markdown parser treats some of these blocks as plain text: directly below an HTML tag such as <details>, in an
// inconsistently indented list item, or on a page that is too complex to format. But such a block may define a running
// service, which an upgrade must not stop.
func scanFences(text string, languages []string, hidden []mdblock.Span) (all []mdblock.Code) {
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
