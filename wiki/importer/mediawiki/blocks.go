package mediawiki

import (
	"html"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
)

// The elements that MediaWiki allows. It shows other tags as text.
const (
	blockElements  = `blockquote|caption|center|dd|div|dl|dt|h[1-6]|hr|li|ol|p|table|tbody|td|th|thead|tr|ul`
	inlineElements = `abbr|b|bdi|bdo|big|br|cite|code|data|del|dfn|em|font|i|ins|kbd|mark|q|s|samp|small|span|strike|` +
		`strong|sub|sup|time|tt|u|var|wbr`
)

var (
	blockTag   = lazyregexp.New(`(?i)^\s*</?(?:` + blockElements + `)[\s/>]`)
	allowedTag = lazyregexp.New(`(?i)^</?(?:` + blockElements + `|` + inlineElements + `)(?:\s[^<>]*)?/?>$`)
	// meaningless matches what only tells MediaWiki where to show something.
	meaningless = lazyregexp.New(`(?i)</?(?:onlyinclude|translate|tvar(?:\s[^<>]*)?)>|<(?:languages|(?:section|templatestyles)\s[^<>]*)\s*/>|` +
		`__(?:(?:NO|FORCE)?TOC|NOEDITSECTION|(?:NO)?NEWSECTIONLINK|(?:NO)?INDEX|HIDDENCAT|NOGALLERY|NOTITLE|` +
		`(?:KEIN_)?INHALTSVERZEICHNIS)__`)
	tagOrAddress = lazyregexp.New(`(?i:</?(?:` + blockElements + `|` + inlineElements + `)(?:\s[^<>]*)?/?>)|` + bareURL)
	wrappedTag   = lazyregexp.New(`<\w+\s+[\w-]+=[^<>\n]*\n[^<>]*>`)
	heading      = lazyregexp.New(`^=.+=\s*$`)
	// substitutes are for the blocks that Markdown would run together.
	substitutes = strings.NewReplacer("<dd>", "<blockquote>", "</dd>", "</blockquote>", "<center>", "<div>", "</center>", "</div>")
)

// blocks returns the HTML of lines whose links, templates and tags are tokens.
func (c *conversion) blocks(text string) string {
	var b strings.Builder
	lines := strings.Split(c.codeElements(joinTags(text)), "\n")
	for len(lines) > 0 {
		block, n := c.block(lines)
		b.WriteString(block)
		lines = lines[n:]
	}
	return b.String()
}

// block returns the HTML of the block at the beginning of lines, and how many it takes.
func (c *conversion) block(lines []string) (_ string, n int) {
	switch line := lines[0]; {
	case opensTable(line):
		table, n := c.table(lines)
		return c.line(table), n
	case c.isPreformatted(line):
		return c.preformatted(lines)
	case isItem(line):
		return c.list(lines)
	case heading.MatchString(line):
		return c.heading(line), 1
	case isRule(line):
		return "<hr>" + c.line(strings.TrimLeft(line, "-")), 1
	case strings.TrimSpace(line) == "":
		return "", 1
	}
	return c.paragraph(lines)
}

// paragraph is like block, for prose. It may begin or end a part of a list or table in HTML, which a <p> around it
// would cut off. So an empty one only sets it apart.
func (c *conversion) paragraph(lines []string) (_ string, n int) {
	var converted []string
	for ; n < len(lines) && c.isProse(lines[n]); n++ {
		converted = append(converted, c.line(lines[n]))
	}
	text := strings.Join(converted, " ")
	switch {
	case blockTag.MatchString(lines[0]):
		return text, n
	case c.d.HasBlock(text):
		return "<p></p>" + text, n
	}
	return "<p>" + text + "</p>", n
}

func isRule(line string) bool { return strings.HasPrefix(line, "----") }

func (c *conversion) isProse(line string) bool {
	isBlock := opensTable(line) || c.isPreformatted(line) || isItem(line) || heading.MatchString(line) || isRule(line)
	return !isBlock && strings.TrimSpace(line) != ""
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
	text = meaningless.ReplaceAllString(c.codeElements(strings.TrimSpace(text)), "")
	text = tagOrAddress.ReplaceAllStringFunc(text, c.tagOrLink)
	return html.EscapeString(draft.Unescape(c.formats(text)))
}

// heading returns the token of a heading.
func (c *conversion) heading(line string) string {
	line = strings.TrimSpace(line)
	before := len(line) - len(strings.TrimLeft(line, "="))
	after := len(line) - len(strings.TrimRight(line, "="))
	level := min(before, after, (len(line)-1)/2, 6)
	words := c.line(line[level : len(line)-level])
	anchor := ""
	if c.tables > 0 { // in a cell, it becomes bold text
		anchor = c.d.Anchor(c.d.Words(words))
	}
	return c.d.Heading(level, anchor+words, line)
}

// tagOrLink returns the token of a bare address, or that of a tag of HTML with the anchor that its id makes.
func (c *conversion) tagOrLink(found string) string {
	switch {
	case found[0] != '<':
		return c.bareLink(found)
	case blockTag.MatchString(found):
		c.noteOpen(strings.ToLower(found))
		return c.d.Block(substitutes.Replace(wellFormed(found)), found) + c.anchor(found)
	}
	return c.anchor(found) + c.d.Inline(wellFormed(found), found)
}

// noteOpen follows the elements within which a leading space means something else.
func (c *conversion) noteOpen(tag string) {
	switch {
	case strings.Contains(tag, "blockquote"):
		c.inQuote = tag[1] != '/'
	case strings.HasPrefix(tag, "<table"):
		c.htmlTables++
	case strings.HasPrefix(tag, "</table"):
		c.htmlTables = max(0, c.htmlTables-1)
	}
}

// sloppyAttribute matches an attribute whose value may lack its closing quote.
var sloppyAttribute = lazyregexp.New(`([\w:-]+)(?:\s*=\s*(?:"([^"]*)"?|'([^']*)'?|(\S*)))?`)

// wellFormed writes a tag anew. MediaWiki ends it at the first ">", where HTML would go on to the next quote.
func wellFormed(tag string) string {
	afterName := strings.IndexAny(tag, " \t\n")
	if afterName < 0 {
		return tag
	}
	var b strings.Builder
	b.WriteString(tag[:afterName])
	for _, found := range sloppyAttribute.FindAllStringSubmatch(strings.TrimRight(tag[afterName:], "/>"), -1) {
		value := strings.ReplaceAll(found[2]+found[3]+found[4], `"`, "&quot;")
		b.WriteString(" " + found[1] + `="` + value + `"`)
	}
	if strings.HasSuffix(tag, "/>") {
		b.WriteString("/")
	}
	return b.String() + ">"
}
