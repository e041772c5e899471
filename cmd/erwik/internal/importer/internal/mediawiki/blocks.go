package mediawiki

import (
	"regexp"
	"strings"
)

// The elements that MediaWiki allows. It shows other tags as text.
const (
	blockElements  = `blockquote|caption|center|dd|div|dl|dt|h[1-6]|hr|li|ol|p|table|tbody|td|th|thead|tr|ul`
	inlineElements = `abbr|b|bdi|bdo|big|br|cite|code|data|del|dfn|em|font|i|ins|kbd|mark|q|s|samp|small|span|strike|` +
		`strong|sub|sup|time|tt|u|var|wbr`
)

var (
	blockTag   = regexp.MustCompile(`(?i)^\s*</?(?:` + blockElements + `)[\s/>]`)
	allowedTag = regexp.MustCompile(`(?i)^</?(?:` + blockElements + `|` + inlineElements + `)(?:\s[^<>]*)?/?>$`)
	// meaningless matches what only tells MediaWiki where to show something.
	meaningless = regexp.MustCompile(`(?i)</?(?:onlyinclude|translate|tvar(?:\s[^<>]*)?)>|<(?:languages|section\s[^<>]*)\s*/>|` +
		`__(?:(?:NO|FORCE)?TOC|NOEDITSECTION|(?:NO)?NEWSECTIONLINK|(?:NO)?INDEX|HIDDENCAT|NOGALLERY|NOTITLE|` +
		`(?:KEIN_)?INHALTSVERZEICHNIS)__`)
	// misread matches tags, and what pandoc would take for a template or a link. It would also take a token for a
	// part of an address.
	misread    = regexp.MustCompile(`<[^<>]*>|<|\{|\[\[|` + bareURL)
	wrappedTag = regexp.MustCompile(`<\w+\s+[\w-]+=[^<>\n]*\n[^<>]*>`)
	heading    = regexp.MustCompile(`^=.+=\s*$`)
	quotes     = regexp.MustCompile(`''+`)
	// indentation makes quotations of what a list of definitions indents.
	indentation = strings.NewReplacer("<dd>", "<blockquote>", "</dd>", "</blockquote>")
)

// blocks returns the HTML of lines whose links, templates and tags are tokens.
func (c *conversion) blocks(text string) string {
	var out []string
	lines := strings.Split(c.codeElements(joinTags(text)), "\n")
	for len(lines) > 0 {
		line, n := lines[0], 1
		switch {
		case opensTable(line):
			line, n = c.table(lines)
			line = "\n" + line + "\n"
		case c.isPreformatted(line):
			line, n = c.preformatted(lines)
			line = "\n" + line + "\n"
		case isItem(line):
			line, n = c.list(lines)
			line = "\n" + line + "\n"
		case heading.MatchString(line):
			line = "\n" + c.heading(line) + "\n"
		default:
			line = closeQuotes(strings.TrimSpace(line))
		}
		out, lines = append(out, line), lines[n:]
	}
	return c.d.Convert(c.forPandoc(strings.TrimSpace(strings.Join(out, "\n"))))
}

// joinTags puts each tag on one line, so that its attributes begin no block.
func joinTags(text string) string {
	return wrappedTag.ReplaceAllStringFunc(text, func(tag string) string {
		if !allowedTag.MatchString(tag) {
			return tag
		}
		return strings.ReplaceAll(tag, "\n", " ")
	})
}

// line is like blocks, for a part of a line.
func (c *conversion) line(text string) string {
	if strings.TrimSpace(text) == "" {
		return ""
	}
	return c.d.ConvertLine(c.forPandoc(closeQuotes(c.codeElements(text))))
}

// heading returns the token of a heading. Pandoc would miss one that holds an equals sign.
func (c *conversion) heading(line string) string {
	line = strings.TrimSpace(line)
	before := len(line) - len(strings.TrimLeft(line, "="))
	after := len(line) - len(strings.TrimRight(line, "="))
	level := min(before, after, (len(line)-1)/2, 6)
	words := line[level : len(line)-level]
	anchor := ""
	if c.tables > 0 { // in a cell, it becomes bold text
		anchor = c.d.Anchor(quotes.ReplaceAllString(inlineTag.ReplaceAllString(words, ""), ""))
	}
	return c.d.Heading(level, anchor+c.line(words), line)
}

// closeQuotes ends slanted and bold text with its line, as MediaWiki does.
func closeQuotes(line string) string {
	slanted, bold := false, false
	for _, run := range quotes.FindAllString(line, -1) {
		slanted = slanted != (len(run) == 2 || len(run) >= 5)
		bold = bold != (len(run) >= 3)
	}
	switch {
	case slanted == bold: // with both, a mark is probably an apostrophe
		return line
	case strings.HasSuffix(line, "''"): // it has just begun
		return strings.TrimRight(line, "'")
	case bold:
		return line + "'''"
	}
	return line + "''"
}

// forPandoc hides what pandoc would drop.
func (c *conversion) forPandoc(text string) string {
	text = meaningless.ReplaceAllString(text, "")
	return misread.ReplaceAllStringFunc(text, func(found string) string {
		if allowedTag.MatchString(found) {
			return c.element(found)
		}
		if externalTarget.MatchString(found) {
			return c.bareLink(found)
		}
		if len(found) > len("[[") {
			return c.d.Text("<") + c.forPandoc(found[1:])
		}
		return c.d.Text(found)
	})
}

// element returns a tag of HTML, and the anchor that its id makes. Pandoc would drop the attributes of lists, and
// blocks that do not end within their paragraph.
func (c *conversion) element(tag string) string {
	if blockTag.MatchString(tag) {
		return c.d.Block(indentation.Replace(tag), tag) + c.anchor(tag)
	}
	return c.anchor(tag) + c.d.Inline(tag, tag)
}
