package mediawiki

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/draft"
)

// The elements that MediaWiki allows. It shows other tags as text.
const (
	blockElements  = `blockquote|caption|center|dd|div|dl|dt|h[1-6]|hr|li|ol|p|table|tbody|td|th|thead|tr|ul`
	inlineElements = `abbr|b|bdi|big|br|cite|code|del|dfn|em|font|i|ins|kbd|mark|q|s|samp|small|span|strike|strong|sub|sup|tt|u|var|wbr`
)

var (
	blockTag   = regexp.MustCompile(`(?i)^\s*</?(?:` + blockElements + `)[\s/>]`)
	allowedTag = regexp.MustCompile(`(?i)^</?(?:` + blockElements + `|` + inlineElements + `)(?:\s[^<>]*)?/?>$`)
	// meaningless matches what only tells MediaWiki where to show something.
	meaningless = regexp.MustCompile(`(?i)</?(?:noinclude|onlyinclude|poem)>|` +
		`__(?:(?:NO|FORCE)?TOC|NOEDITSECTION|(?:NO)?NEWSECTIONLINK|(?:NO)?INDEX|HIDDENCAT|NOGALLERY|NOTITLE|` +
		`(?:KEIN_)?INHALTSVERZEICHNIS)__`)
	// misread matches tags, and what pandoc would take for a template or a link.
	misread = regexp.MustCompile(`<[^<>]*>|<|\{|\[\[`)
	// codeElement matches code, which may span lines.
	codeElement = regexp.MustCompile(`(?i)<(?:code|tt)>`)
	// codeMarkup matches what formats preformatted lines, with the formatted words as the group.
	codeMarkup = regexp.MustCompile(`'''([^'\n]+)'''|(?i:</?(?:code|tt)>)`)
	anyLink    = regexp.MustCompile(`\[\[\pL|\[https?:`)
	heading    = regexp.MustCompile(`^=.+=\s*$`)
	quotes     = regexp.MustCompile(`''+`)
	// indentation makes quotations of what a colon indents.
	indentation = strings.NewReplacer("<dd>", "<blockquote>", "</dd>", "</blockquote>")
)

// blocks returns the HTML of lines whose links, templates and tags are tokens.
func (c *conversion) blocks(text string) string {
	var out []string
	lines := strings.Split(c.codeElements(text), "\n")
	for len(lines) > 0 {
		line, n := lines[0], 1
		switch {
		case opensTable(line):
			line, n = c.table(lines)
			line = "\n" + line + "\n"
		case c.isPreformatted(line):
			line, n = c.preformatted(lines)
			line = "\n" + line + "\n"
		case heading.MatchString(line):
			line = "\n" + c.heading(line) + "\n"
		default:
			line = closeQuotes(strings.TrimSpace(line))
		}
		out, lines = append(out, line), lines[n:]
	}
	return indentation.Replace(c.d.Convert(c.forPandoc(strings.TrimSpace(strings.Join(out, "\n")))))
}

// line is like blocks, for a part of a line.
func (c *conversion) line(text string) string {
	if strings.TrimSpace(text) == "" {
		return ""
	}
	return c.d.ConvertLine(c.forPandoc(closeQuotes(text)))
}

// heading returns the token of a heading. Pandoc would miss one that holds an equals sign.
func (c *conversion) heading(line string) string {
	line = strings.TrimSpace(line)
	before := len(line) - len(strings.TrimLeft(line, "="))
	after := len(line) - len(strings.TrimRight(line, "="))
	level := min(before, after, (len(line)-1)/2, 6)
	return c.d.Block(fmt.Sprintf("<h%d>%s</h%[1]d>", level, c.line(line[level:len(line)-level])), line)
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
			return found
		}
		if len(found) > len("[[") {
			return c.d.Text("<") + c.forPandoc(found[1:])
		}
		return c.d.Text(found)
	})
}

// codeElements replaces the elements for code. Those that hold several lines become blocks.
func (c *conversion) codeElements(text string) string {
	s := draft.NewScanner(text)
	for start := s.Next(codeElement); start != ""; start = s.Next(codeElement) {
		end := "</" + strings.ToLower(start[1:])
		code, closed := s.Until(end)
		switch {
		case !closed: // it changes only the font
		case c.d.HasBlock(code), strings.Contains(code, "\n "):
			s.Write(code)
		case strings.Contains(c.d.Plain(code), "\n"):
			s.Write(c.d.CodeBlock("", plainCode(code)))
		case anyLink.MatchString(c.d.Plain(code)):
			s.Write(start + code + end)
		default:
			s.Write(c.d.Code(plainCode(code)))
		}
	}
	return s.String()
}

func plainCode(code string) string { return draft.Unescape(codeMarkup.ReplaceAllString(code, "$1")) }

// isPreformatted reports whether a line begins a block of code by its leading space.
func (c *conversion) isPreformatted(line string) bool {
	if !strings.HasPrefix(line, " ") || strings.TrimSpace(line) == "" {
		return false
	}
	return !blockTag.MatchString(line) && !c.d.HasBlock(line)
}

// preformatted returns the token of the code at the beginning of lines, and how many it takes.
func (c *conversion) preformatted(lines []string) (token string, n int) {
	var code strings.Builder
	for _, line := range lines {
		if !strings.HasPrefix(line, " ") || opensTable(line) {
			break
		}
		code.WriteString(line[1:] + "\n")
		n++
	}
	return c.d.CodeBlock("", plainCode(code.String())), n
}
