package markdown

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/mdblock"
)

// AppendCodeLine adds a line at the end of the given code block in text, and returns the new text. The line must not end in
// a newline. It gets the block's prefix, such as "> ", because it would otherwise end the enclosing quote or list item.
func AppendCodeLine(text string, code mdblock.Code, line string) string {
	return text[:code.Body.End] + code.Prefix + line + "\n" + text[code.Body.End:]
}

// DeleteCodeLines removes lines from the given code blocks in text, and returns the new text. The matches callback selects
// them. It sees each line without the prefix of an enclosing quote or list, such as "> ", but the whole line is
// removed.
func DeleteCodeLines(text string, blocks []mdblock.Code, matches func(line string) bool) string {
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
