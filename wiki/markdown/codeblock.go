// This file finds the code blocks of a page that have an effect: its lists of services, and the script that is
// deployed from it. A block counts only if readers can see it, and only if it has a closing fence.

package markdown

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/mdblock"
)

// FindCodeBlocks returns the fenced code blocks in a Markdown text that are tagged with one of the given languages. The blocks do
// not overlap, and those without a closing fence are left out.
//
// Some callers use only the first block or the first few lines, and a quoted example must not displace a block that is
// in use. So the result is ordered by priority: the blocks that [scanFences] finds,
// then other top-level blocks, then those nested in quotes or lists. Each group is in document order.
func FindCodeBlocks(text string, languages ...string) []mdblock.Code {
	if !slices.ContainsFunc(languages, func(language string) bool { return followsFence(text, language) }) {
		return nil
	}
	blocks := Blocks(text)
	found := scanFences(text, languages, blocks.Hidden)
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

// ServiceLists returns the fenced code blocks tagged "services" in a Markdown text, in which a page lists service
// instances. They are ordered as by [Find], with top-level blocks before nested ones.
func ServiceLists(text string) []mdblock.Code { return FindCodeBlocks(text, "services") }

// CodeBlockText returns the concatenated content of the given code blocks, without their fences and without prefixes such as the
// "> " of an enclosing quote.
func CodeBlockText(blocks ...mdblock.Code) string {
	var text strings.Builder
	for _, code := range blocks {
		for _, line := range code.Lines {
			text.WriteString(line.Text)
		}
	}
	return text.String()
}

// followsFence reports whether language follows three backticks or tildes anywhere in text. Every saved page is
// searched for lists of services, and this check avoids parsing nearly all of them.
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

// overlaps reports whether span shares a byte with any of the sorted spans, which must be disjoint and in ascending
// order.
func overlaps(sorted []mdblock.Span, span mdblock.Span) bool {
	next, _ := slices.BinarySearchFunc(sorted, span.Start+1, func(s mdblock.Span, end int) int { return s.End - end })
	return next < len(sorted) && sorted[next].Start < span.End
}
