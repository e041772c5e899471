// Package codeblock finds the code blocks of a page that have an effect: its lists of services, and the script that is
// deployed from it. A block counts only if readers can see it, and only if it has a closing fence.
package codeblock

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/mdblock"
	"github.com/erwik/erwik/wiki/markdown"
)

// Find returns the blocks of text that have one of languages, the most important one first. They do not overlap.
//
// A caller that takes one block, or a limited number of lines, must not lose a working block to an example that
// somebody quotes above it. So the blocks that every release reads come first; see [promised]. The parser's other
// blocks follow: first those at the margin, then the nested ones. Within each group they have the order of the text.
func Find(text string, languages ...string) []mdblock.Code {
	if !slices.ContainsFunc(languages, func(language string) bool { return followsFence(text, language) }) {
		return nil
	}
	blocks := markdown.Blocks(text)
	found := promised(text, languages, blocks.Hidden)
	taken := make([]mdblock.Span, len(found))
	for i, code := range found {
		taken[i] = code.Span
	}
	var nested []mdblock.Code
	for _, code := range blocks.Code {
		switch {
		case !code.Closed, !slices.Contains(languages, code.Language), overlaps(taken, code.Span):
		case code.Nested:
			nested = append(nested, code)
		default:
			found = append(found, code)
		}
	}
	return append(found, nested...)
}

// ServiceLists returns the blocks of text that list instances of services, in the order of [Find].
func ServiceLists(text string) []mdblock.Code { return Find(text, "services") }

// Text returns the lines of all blocks, without the fences and the marks of the quotations around them.
func Text(blocks ...mdblock.Code) string {
	var text strings.Builder
	for _, code := range blocks {
		for _, line := range code.Lines {
			text.WriteString(line.Text)
		}
	}
	return text.String()
}

// followsFence reports whether language stands behind three backticks or tildes anywhere in text. Every saved page
// is searched for lists of services, and this check spares nearly all of them the parser.
func followsFence(text, language string) bool {
	for {
		before, after, found := strings.Cut(text, language)
		if !found {
			return false
		}
		before = strings.TrimRight(before, " \t")
		if strings.HasSuffix(before, "```") || strings.HasSuffix(before, "~~~") {
			return true
		}
		text = after
	}
}

// overlaps reports whether span shares a byte with one of sorted, which are in ascending order and disjoint.
func overlaps(sorted []mdblock.Span, span mdblock.Span) bool {
	next, _ := slices.BinarySearchFunc(sorted, span.Start+1, func(s mdblock.Span, end int) int { return s.End - end })
	return next < len(sorted) && sorted[next].Start < span.End
}
