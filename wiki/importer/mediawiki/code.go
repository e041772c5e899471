package mediawiki

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
)

var (
	// codeElement matches code, which may span lines.
	codeElement = lazyregexp.New(`(?i)<(code|tt|kbd|samp)(?:\s[^<>]*)?>`)
	// codeQuotes matches bold and slanted words, as groups. Other apostrophes more likely belong to the code.
	codeQuotes = lazyregexp.New(`'{5}([^'\n]+)'{5}|'''([^'\n]+)'''|''([\pL\pN](?:[^'\n]*[\pL\pN.])?)''`)
	inlineTag  = lazyregexp.New(`(?i)<(/?)(` + inlineElements + `)(?:\s[^<>]*)?/?>`)
)

// codeElements replaces the elements for code. Those that hold several lines become blocks.
func (c *conversion) codeElements(text string) string {
	s := draft.NewScanner(text)
	for start := s.Next(codeElement); start != ""; start = s.Next(codeElement) {
		name := strings.ToLower(codeElement.FindStringSubmatch(start)[1])
		code, closed := s.Until("</" + name + ">")
		switch {
		case !closed: // it changes only the font
		case c.d.HasBlock(code), strings.Contains(code, "\n "):
			s.Write(code)
		case strings.Contains(c.d.Plain(code), "\n"):
			s.Write(c.d.Preformatted(c.plainCode(code, "\n")))
		default:
			s.Write(c.d.Monospace(c.plainCode(code, c.d.Inline("<br>", " "))))
		}
	}
	return s.String()
}

var breakTag = lazyregexp.New(`(?i)</?br\s*/?>\n?`)

// plainCode removes the formats that only change the font, and makes tokens of those that change the meaning. A tag
// that is never closed was meant as code, as in List<b>.
func (c *conversion) plainCode(code, lineBreak string) string {
	closed := map[string]bool{"code": true, "tt": true}
	meaningful := map[string]bool{"sub": true, "sup": true, "s": true, "strike": true, "del": true}
	for _, found := range inlineTag.FindAllStringSubmatch(code, -1) {
		if found[1] == "/" {
			closed[strings.ToLower(found[2])] = true
		}
		if draft.Style(found[0]) != "" {
			meaningful[strings.ToLower(found[2])] = true
		}
	}
	code = breakTag.ReplaceAllLiteralString(code, lineBreak)
	code = inlineTag.ReplaceAllStringFunc(code, func(written string) string {
		name := strings.ToLower(inlineTag.FindStringSubmatch(written)[2])
		switch {
		case !closed[name]:
			return written
		case meaningful[name]:
			return c.anchor(written) + c.d.Inline(wellFormed(written), written)
		}
		return c.anchor(written)
	})
	return draft.Unescape(codeQuotes.ReplaceAllString(code, "$1$2$3"))
}

// isPreformatted reports whether a line begins a block of code by its leading space.
func (c *conversion) isPreformatted(line string) bool {
	if c.inQuote || !strings.HasPrefix(line, " ") || strings.TrimSpace(line) == "" {
		return false
	}
	return !c.holdsBlock(line)
}

var tableTag = lazyregexp.New(`(?i)</?(?:table|t[dhr])[\s>]`)

// holdsBlock reports whether a line is indented only for the eye, as templates do with their tables.
func (c *conversion) holdsBlock(line string) bool {
	return blockTag.MatchString(line) || c.d.HasBlock(line) || c.htmlTables > 0 && tableTag.MatchString(line)
}

// preformatted returns the token of the code at the beginning of lines, and how many it takes.
func (c *conversion) preformatted(lines []string) (token string, n int) {
	var code strings.Builder
	for _, line := range lines {
		if !strings.HasPrefix(line, " ") || opensTable(line) || c.holdsBlock(line) {
			break
		}
		code.WriteString(line[1:] + "\n")
		n++
	}
	return c.d.Preformatted(c.plainCode(code.String(), "\n")), n
}
