package codeblock

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/mdblock"
)

// AppendLine returns text with line, which has no line end, as the last line of its block code. The line gets the
// block's prefix, such as "> ", because without that it would end the quotation or list item around the block.
func AppendLine(text string, code mdblock.Code, line string) string {
	return text[:code.Body.End] + code.Prefix + line + "\n" + text[code.Body.End:]
}

// DeleteLines returns text without those lines of its blocks for which matches is true. matches gets a line without
// its prefix, and the line goes together with that prefix.
func DeleteLines(text string, blocks []mdblock.Code, matches func(line string) bool) string {
	inOrder := slices.SortedFunc(slices.Values(blocks), func(a, b mdblock.Code) int { return a.Start - b.Start })
	var kept strings.Builder
	done := 0
	for _, code := range inOrder {
		for _, line := range code.Lines {
			if matches(line.Text) {
				kept.WriteString(text[done:line.Start])
				done = line.End
			}
		}
	}
	return kept.String() + text[done:]
}
