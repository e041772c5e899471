package dokuwiki

import (
	"html"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
)

// format is a pair of marks, and the HTML for them.
type format struct{ end, open, close string }

var formats = map[string]format{
	"**":    {"**", "<strong>", "</strong>"},
	"//":    {"//", "<em>", "</em>"},
	"__":    {"__", draft.Verbatim("<u>"), draft.Verbatim("</u>")}, // Markdown has no sign for it
	"''":    {end: "''"},
	"<sub>": {"</sub>", "<sub>", "</sub>"},
	"<sup>": {"</sup>", "<sup>", "</sup>"},
	"<del>": {"</del>", "<del>", "</del>"},
}

// formatStarts match the marks that Markdown does not read, by syntax.
var formatStarts = map[string]*lazyregexp.Regexp{
	"dw":    lazyregexp.New(`<su[bp]>|<del>|//|''|__|\*\*`),
	"dw+md": lazyregexp.New(`<su[bp]>|<del>|//|''|__`),
	"md+dw": lazyregexp.New(`<su[bp]>|<del>|//|''`),
	"md":    lazyregexp.New(`<su[bp]>`),
}

// formats replaces the marks in a paragraph by tokens. Those without a partner stay.
func (c *conversion) formats(text string, inCode bool) string {
	pattern := formatStarts[c.settings["syntax"]]
	s := draft.NewScanner(text)
	for start := s.Next(pattern); start != ""; start = s.Next(pattern) {
		f := formats[start]
		words, closed := s.Until(f.end)
		switch {
		case !closed:
			s.Write(start)
		case start == "''":
			s.Write(c.d.Monospace(c.formats(words, true)))
		case inCode && start[0] != '<': // it changes only the font
			s.Write(c.formats(words, true))
		default:
			s.Write(c.d.Inline(f.open, start) + c.formats(words, inCode) + c.d.Inline(f.close, f.end))
		}
	}
	return s.String()
}

// line returns the HTML of a paragraph, or of a part of one.
func (c *conversion) line(text string) string {
	text = c.formats(strings.TrimSpace(text), false)
	if c.settings.readsMarkdown() {
		return c.d.ConvertLine(c.withoutHTML(text))
	}
	return html.EscapeString(text)
}

// struckLines replaces <del> and </del> by tokens where they stand in different lines, and so perhaps in two blocks.
func (c *conversion) struckLines(text string) string {
	const start, end = "<del>", "</del>"
	parts := strings.Split(text, start)
	var b strings.Builder
	b.WriteString(parts[0])
	for _, part := range parts[1:] {
		struck, rest, closed := strings.Cut(part, end)
		if closed && strings.Contains(struck, "\n") {
			b.WriteString(c.d.Inline(start, start) + struck + c.d.Inline(end, end) + rest)
		} else {
			b.WriteString(start + part)
		}
	}
	return b.String()
}
