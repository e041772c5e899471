package dokuwiki

import (
	"html"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
)

// A DokuWiki may read Markdown, alone or mixed with its own markup. That is not the wiki's Markdown: its links name
// IDs, and HTML, dollar signs and number signs are text.

// markdownFormat is the dialect for pandoc.
const markdownFormat = "commonmark+pipe_tables+strikeout"

const (
	fenceStart  = "\\n([ \\t>]*(?:[-*+] |\\d+\\. )?)(```+|~~~+)([^`\\n]*)(?m:$)"
	linkLabel   = `(?:\\.|[^\[\]\n])*`
	linkAddress = `(?:\\.|[^)\[\n])+`
	inlineLink  = `(!?)\[(` + linkLabel + `|!\[` + linkLabel + `\]\(` + linkAddress + `\))\]\((` + linkAddress + `)\)`
	escape      = `\\([[:punct:]])`
)

var (
	wholeFence   = lazyregexp.New(`^` + fenceStart + `$`)
	wholeLink    = lazyregexp.New(`^` + inlineLink + `$`)
	escapes      = lazyregexp.New(escape)
	delimiterRow = lazyregexp.New(`^[|:\s-]*-[|:\s-]*$`)
	indentedCode = lazyregexp.New(`(?s)<pre><code>(.*?)</code></pre>`)
)

// markdownToken is like token, for Markdown. It returns "" for other markup.
func (c *conversion) markdownToken(s *draft.Scanner, start string) string {
	switch {
	case wholeFence.MatchString(start):
		return c.fence(s, start)
	case wholeLink.MatchString(start):
		return c.d.Inline(c.markdownLink(start), start)
	case start[0] == '`':
		return c.codeSpan(s, start)
	case start == `\\` && c.settings.readsOwnMarkup() && strings.HasPrefix(s.Rest(), "\n"): // a line break
	case start[0] == '\\' && len(start) == 2:
		return c.d.Literal(html.EscapeString(start[1:]), start)
	}
	return ""
}

// fence takes a block of code, and leaves the marks of the list or quotation around it.
func (c *conversion) fence(s *draft.Scanner, start string) string {
	found := wholeFence.FindStringSubmatch(start)
	margin, fence := found[1], found[2]
	language, _, _ := strings.Cut(strings.TrimSpace(found[3]), " ")
	var code strings.Builder
	for s.Take("\n") {
		line, _, _ := strings.Cut(s.Rest(), "\n")
		s.Take(line)
		line = line[min(len(margin), len(line)-len(strings.TrimLeft(line, " \t>"))):]
		if end := strings.TrimSpace(line); strings.HasPrefix(end, fence) && strings.Trim(end, fence[:1]) == "" {
			break
		}
		code.WriteString(line + "\n")
	}
	block := c.d.CodeBlock(language, code.String())
	if margin == "" { // it ends a list or a table
		return "\n\n" + block + "\n"
	}
	return "\n" + margin + block
}

// maxCodeSpan bounds the search for the end of code within a line, in bytes.
const maxCodeSpan = 4 << 10

func (c *conversion) codeSpan(s *draft.Scanner, ticks string) string {
	code, _, closed := strings.Cut(s.Rest()[:min(len(s.Rest()), maxCodeSpan)], ticks)
	if !closed || strings.Contains(code, "\n\n") {
		return c.d.Text(ticks)
	}
	source := ticks + code + ticks
	s.Take(code + ticks)
	if strings.Contains(code, `\|`) && isRow(s.Line(maxCodeSpan)) {
		code = strings.ReplaceAll(code, `\|`, "|")
	}
	return c.d.Literal(c.d.Code(strings.TrimSpace(code)), source)
}

// markdownLink returns the HTML of a link or a picture, whose target means the same as in DokuWiki's own markup.
func (c *conversion) markdownLink(source string) string {
	found := wholeLink.FindStringSubmatch(source)
	target, _, _ := strings.Cut(strings.TrimSpace(found[3]), " ")
	target = draft.Unescape(escapes.ReplaceAllString(target, "$1"))
	label := escapes.ReplaceAllString(found[2], "$1")
	switch {
	case found[1] == "!":
		return c.embed(target + "|" + label)
	case wholeLink.MatchString(found[2]):
		return c.linkTo(target, c.markdownLink(found[2]))
	}
	return c.linkTo(target, html.EscapeString(label))
}

// markdownBlocks is like blocks. Pandoc gets everything but DokuWiki's own lists and tables.
func (c *conversion) markdownBlocks(text string) string {
	var out []string
	lines := strings.Split(text, "\n")
	for len(lines) > 0 {
		n := max(1, count(lines, isRow))
		isOwnTable := c.settings.readsOwnMarkup() && isRow(lines[0]) && (n == 1 || !delimiterRow.MatchString(lines[1]))
		switch {
		case isOwnTable:
			out = append(out, "", c.d.Block(c.table(lines[:n]), ""), "")
		case c.settings.prefersOwnMarkup() && isItem(lines[0]):
			n = count(lines, isItem)
			out = append(out, "", c.d.Block(c.list(lines[:n]), ""), "")
		default:
			for _, line := range lines[:n] {
				out = append(out, c.withoutHTML(c.formats(line, false)))
			}
		}
		lines = lines[n:]
	}
	return indentedCode.ReplaceAllStringFunc(c.d.Convert(strings.Join(out, "\n")), func(element string) string {
		return c.d.CodeBlock("", html.UnescapeString(indentedCode.FindStringSubmatch(element)[1]))
	})
}

func (c *conversion) withoutHTML(text string) string {
	return strings.ReplaceAll(text, "<", c.d.Text("<"))
}
