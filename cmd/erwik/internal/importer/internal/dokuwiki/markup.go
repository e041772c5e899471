package dokuwiki

import (
	"html"
	"regexp"
	"strings"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/draft"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/oldwiki"
)

// What the report counts.
const (
	keptPlugins  = "effects of plugins, whose calls stay visible"
	lostBoxes    = "layouts of boxes"
	lostComments = "hidden comments"
)

// conversion is that of one revision.
type conversion struct {
	*site
	d  *draft.Draft
	id string
}

// convert returns the HTML of a revision.
func (s *site) convert(d *draft.Draft, p *oldwiki.Page, text string) string {
	c := &conversion{site: s, d: d, id: p.Title}
	return keepUnderlines(d.Convert(c.tight(c.blocks(c.footnotes(c.tokens("\n" + text))))))
}

// markupStart matches the beginning of all markup within which no other counts.
var markupStart = regexp.MustCompile(strings.Join([]string{
	`\n(?:  |\t)[ \t]*[^\s*-].*(?:\n(?:  |\t).*)*`, // indented code
	`\n ?={2,}.+={2,}[ \t]*(?m:$)`,                 // a heading
	`<(?:code|file|sxh|html|HTML|php|PHP|nowiki)\b[^<>\n]*>`,
	`</?(?:WRAP|wrap|note|box)\b[^<>\n]*>`,
	`%%|\[\[|\{\{|~~[A-Z]+(?::[^~\n]*)?~~`,
	`\\\\(?:[ \t]|(?m:$))`,
	`\b(?:https?|ftps?)://[\w/#~:.?+=&%@!;,$-]*[\w/#~+=&%@!$]`,
}, "|"))

var tagName = regexp.MustCompile(`^</?(\w+)\s*([^<>]*)>`)

// tokens replaces the markup within which no other counts.
func (c *conversion) tokens(text string) string {
	s := draft.NewScanner(text)
	for start := s.Next(markupStart); start != ""; start = s.Next(markupStart) {
		s.Write(c.token(s, start))
	}
	return s.String()
}

func (c *conversion) token(s *draft.Scanner, start string) string {
	switch start[0] {
	case '\n':
		return "\n\n" + c.wholeLines(start[1:]) + "\n"
	case '<':
		return c.tag(s, start)
	case '\\':
		return c.d.Inline("<br>", " ")
	case '~':
		if start == "~~NOTOC~~" || start == "~~NOCACHE~~" {
			return ""
		}
		return c.plugin(start)
	case '%', '[', '{':
		return c.pair(s, start)
	}
	return c.d.Inline(draft.Link(start, html.EscapeString(start)), start)
}

var indent = regexp.MustCompile(`(?m)^(?:  |\t)`)

// wholeLines returns the token of indented code, or of a heading.
func (c *conversion) wholeLines(text string) string {
	if strings.HasPrefix(text, "  ") || text[0] == '\t' {
		return c.d.CodeBlock("", indent.ReplaceAllString(text, ""))
	}
	text = strings.TrimSpace(text)
	signs := len(text) - len(strings.TrimLeft(text, "="))
	tag := "h" + string(rune('0'+max(1, 7-signs)))
	words := strings.TrimSpace(strings.Trim(text, "="))
	return c.d.Block("<"+tag+">"+html.EscapeString(words)+"</"+tag+">", text)
}

// pair returns the token of what stands between %%, brackets or braces.
func (c *conversion) pair(s *draft.Scanner, start string) string {
	end := map[string]string{"%%": "%%", "[[": "]]", "{{": "}}"}[start]
	inside, closed := s.Until(end)
	for closed && start == "[[" && s.Take("]") { // the label ends with a bracket
		inside += "]"
	}
	source := start + inside + end
	switch {
	case !closed:
		return c.d.Text(start)
	case start == "%%":
		return c.d.Text(inside)
	case start == "[[":
		return c.d.Inline(c.link(inside), source)
	}
	return c.d.Inline(c.embed(inside), source)
}

func (c *conversion) tag(s *draft.Scanner, start string) string {
	found := tagName.FindStringSubmatch(start)
	name, options := strings.ToLower(found[1]), strings.Fields(found[2])
	switch {
	case (name == "note" || name == "box") && start[1] == '/':
		return c.d.Block("</blockquote>", "")
	case name == "note" || name == "box":
		_, title, _ := strings.Cut(found[2], "|")
		return c.d.Block("<blockquote><p>"+c.line(title)+"</p>", "")
	case name == "wrap":
		if start[1] != '/' {
			c.d.Changes[lostBoxes]++
		}
		return c.d.Text("")
	}
	content, closed := s.Until("</" + name + ">")
	switch {
	case !closed:
		return c.d.Text(start)
	case name == "nowiki":
		return c.d.Text(content)
	case name == "html":
		if n := strings.Count(content, "<!--"); n > 0 {
			c.d.Changes[lostComments] += n
		}
		return c.d.Inline(content, content)
	case name == "php":
		return c.d.CodeBlock("php", content)
	}
	options = append(options, "", "")
	code := c.d.CodeBlock(strings.TrimSuffix(options[0], ";"), content)
	if file := options[1]; file != "" && file[0] != '[' {
		return c.d.Block("<p>"+c.d.Code(file)+"</p>", file+"\n") + code
	}
	return code
}

// line returns the HTML of a part of a line.
func (c *conversion) line(text string) string { return keepUnderlines(c.d.ConvertLine(c.tight(text))) }

var underlineTag = regexp.MustCompile(`</?u>`)

// keepUnderlines lets the tags of underlined words through as HTML, since Markdown has no sign for them.
func keepUnderlines(converted string) string {
	return underlineTag.ReplaceAllStringFunc(converted, draft.Verbatim)
}

var formatted = regexp.MustCompile(`\*\*[^*\n].*?\*\*|//.+?//|__.+?__|''.+?''`)

// tight hides the spaces just within the marks of a format, which pandoc does not allow.
func (c *conversion) tight(line string) string {
	return formatted.ReplaceAllStringFunc(line, func(found string) string {
		mark, words := found[:2], found[2:len(found)-2]
		if strings.HasPrefix(words, " ") {
			words = c.d.Text(" ") + words[1:]
		}
		if strings.HasSuffix(words, " ") {
			words = words[:len(words)-1] + c.d.Text(" ")
		}
		return mark + words + mark
	})
}

// plugin shows a call as code.
func (c *conversion) plugin(call string) string {
	c.d.Changes[keptPlugins]++
	if strings.Contains(call, "\n") {
		return c.d.CodeBlock("text", call)
	}
	return c.d.Code(call)
}

var footnoteStart = regexp.MustCompile(`\(\(`)

func (c *conversion) footnotes(text string) string {
	s := draft.NewScanner(text)
	for start := s.Next(footnoteStart); start != ""; start = s.Next(footnoteStart) {
		note, closed := s.Until("))")
		if !closed {
			s.Write(c.d.Text(start))
			continue
		}
		number := c.d.NewNote()
		c.d.SetNote(number, c.line(note))
		s.Write(c.d.NoteMark(number, "(("+note+"))"))
	}
	return s.String()
}
