package mediawiki

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
)

const listMarks = "*#:;"

func isItem(line string) bool {
	return line != "" && strings.Contains(listMarks, line[:1]) && !opensTable(line)
}

// list returns the token of the list at the beginning of lines, and how many it takes.
func (c *conversion) list(lines []string) (token string, n int) {
	var items []draft.Item
	for ; n < len(lines) && isItem(lines[n]); n++ {
		text := strings.TrimLeft(lines[n], listMarks)
		written := strings.TrimSuffix(lines[n], text)
		marks := strings.ReplaceAll(written, ";", ":")
		if !strings.HasSuffix(written, ";") {
			items = append(items, draft.Item{Marks: marks, HTML: c.line(text)})
			continue
		}
		term, meaning := cutTerm(text)
		items = append(items, draft.Item{Marks: marks[:len(marks)-1], HTML: "<b>" + c.line(term) + "</b>"})
		if strings.TrimSpace(meaning) != "" {
			items = append(items, draft.Item{Marks: marks, HTML: c.line(meaning)})
		}
	}
	return c.d.Block(draft.List(items), strings.Join(lines[:n], "\n")), n
}

// colonOrCover matches a colon, and the markup within which one ends no term.
var colonOrCover = lazyregexp.New(`<[^<>]*>|\w+://\S+|''+[^']*''+|:`)

func cutTerm(text string) (term, meaning string) {
	for _, found := range colonOrCover.FindAllStringIndex(text, -1) {
		if text[found[0]] == ':' {
			return text[:found[0]], text[found[1]:]
		}
	}
	return text, ""
}

// poem returns the token of lines that keep their breaks and indents.
func (c *conversion) poem(content string) string {
	var b strings.Builder
	for stanza := range strings.SplitSeq(c.inlines(content), "\n\n") {
		var lines []string
		for line := range strings.Lines(strings.Trim(stanza, "\n")) {
			words := strings.TrimLeft(line, " :")
			lines = append(lines, strings.Repeat("&nbsp;", len(line)-len(words))+c.line(words))
		}
		b.WriteString("<p>" + strings.Join(lines, "<br>") + "</p>")
	}
	return c.d.Block(b.String(), withBraces.Replace(content))
}
