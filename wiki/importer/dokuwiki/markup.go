package dokuwiki

import (
	"html"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
	"github.com/erwik/erwik/wiki/importer/oldwiki"
)

// What the report counts.
const (
	keptPlugins  = "effects of plugins, whose calls stay visible"
	lostPrefixes = "links with an unknown prefix, which stay visible"
	lostBoxes    = "layouts of boxes"
	lostComments = "hidden comments"
)

// conversion is that of one revision.
type conversion struct {
	*site
	d     *draft.Draft
	id    string
	wraps []wrap // that are open
}

// Convert implements [oldwiki.Markup].
func (s *site) Convert(d *draft.Draft, p *oldwiki.Page, text string) string {
	c := &conversion{site: s, d: d, id: p.Title}
	return c.body(c.tokens("\n" + text))
}

// body returns the HTML of a page or a cell with tokens.
func (c *conversion) body(text string) string {
	text = c.footnotes(text)
	if c.settings.readsOwnMarkup() {
		text = c.struckLines(text)
	}
	if c.settings.readsMarkdown() {
		return c.markdownBlocks(text)
	}
	return c.blocks(text)
}

const (
	boxTag     = `</?(?:WRAP|wrap|note|box|color)\b[^<>\n]*>`
	literalTag = `<(?:code|file|sxh|html|HTML|php|PHP|nowiki)\b[^<>\n]*>`
)

var knownTag = lazyregexp.New(boxTag + "|" + literalTag)

// markupStartOf returns a pattern for the beginning of all markup within which no other counts.
func markupStartOf(s settings) *lazyregexp.Regexp {
	starts := []string{
		boxTag,
		`<[\w.+-]+@[\w.-]+\.\w+>`,
		`~~(?:NOTOC|NOCACHE|[A-Z]+:[^~\n]*)~~`,
		`\b(?:https?|s?ftps?|ssh|smb|git|file|irc|ldap|telnet|gopher)://[\w/#~:.?+=&%@!;,$-]*[\w/#~+=&%@!$]`,
	}
	if s.prefersOwnMarkup() {
		starts = append(starts, `\n(?:  |\t)[ \t]*[^\s*-].*(?:\n(?:  |\t).*)*`) // indented code
	}
	if s.readsOwnMarkup() {
		starts = append(starts,
			`\n ?={2,}.+={2,}[ \t]*(?m:$)`, // a heading
			literalTag,
			`%%|\[\[|\{\{`,
			`\\\\(?:[ \t]|(?m:$))`,
		)
	}
	if s.readsMarkdown() {
		starts = append(starts, fenceStart, "`+", escape, inlineLink)
	} else {
		starts = append(starts, `~~[A-Z]+~~`, draft.AnyTag)
	}
	return lazyregexp.New(strings.Join(starts, "|"))
}

var tagName = lazyregexp.New(`^</?(\w+)\s*([^<>]*)>`)

// tokens replaces the markup within which no other counts.
func (c *conversion) tokens(text string) string {
	s := draft.NewScanner(text)
	for start := s.Next(c.markupStart); start != ""; start = s.Next(c.markupStart) {
		s.Write(c.token(s, start))
	}
	return s.String()
}

func (c *conversion) token(s *draft.Scanner, start string) string {
	if c.settings.readsMarkdown() {
		if token := c.markdownToken(s, start); token != "" {
			return token
		}
	}
	switch start[0] {
	case '\n':
		return "\n\n" + c.wholeLines(start[1:]) + "\n"
	case '<':
		if address := strings.Trim(start, "<>"); mailAddress.MatchString(address) {
			return c.d.Literal(c.linkTo(address, ""), start)
		}
		if !knownTag.MatchString(start) {
			return c.unknownTag(s, start)
		}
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
	return c.d.Literal(draft.Link(start, html.EscapeString(start)), start)
}

var indent = lazyregexp.New(`(?m)^(?:  |\t)`)

// wholeLines returns the token of indented code, or of a heading.
func (c *conversion) wholeLines(text string) string {
	if strings.HasPrefix(text, "  ") || text[0] == '\t' {
		return c.d.CodeBlock("", indent.ReplaceAllString(text, ""))
	}
	text = strings.TrimSpace(text)
	signs := len(text) - len(strings.TrimLeft(text, "="))
	words := strings.TrimSpace(strings.Trim(text, "="))
	return c.d.Heading(max(1, 7-signs), html.EscapeString(words), text)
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
	return c.d.Inline(c.embed(inside)+c.tagWords(s, inside), source)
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
	case name == "color":
		return c.d.Text("")
	case name == "wrap" && start[1] == '/':
		return c.closeWrap(s)
	case name == "wrap":
		return c.openWrap(s, options)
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

// plugin shows a call as code.
func (c *conversion) plugin(call string) string {
	c.d.Changes[keptPlugins]++
	if strings.Contains(call, "\n") {
		return c.d.CodeBlock("text", call)
	}
	return c.d.Code(call)
}

var footnoteStart = lazyregexp.New(`\(\(`)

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
