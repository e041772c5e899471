package mediawiki

import (
	"cmp"
	"html"
	"maps"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
	"github.com/erwik/erwik/wiki/importer/oldwiki"
	"github.com/erwik/erwik/wiki/markdown"
)

// What the report counts.
const (
	keptTemplates  = "effects of templates, whose names and arguments stay visible"
	lostArguments  = "arguments that their templates do not show"
	lostTitles     = "titles that differ from the name of their page"
	lostComments   = "hidden comments"
	lostSpecials   = "links to special pages"
	lostLanguages  = "links to the page in other languages"
	lostOtherWikis = "links to other wikis whose address is unknown"
)

// conversion is that of one revision. Like MediaWiki, it reads templates first, then tags, links, and lines.
type conversion struct {
	*Site
	d          *draft.Draft
	page       title
	notes      map[string]*note // by name
	depth      int
	tables     int // that are open
	htmlTables int // likewise, of those in HTML
	inLink     bool
	inQuote    bool // a leading space begins no code there
}

// Convert implements [oldwiki.Markup].
func (s *Site) Convert(d *draft.Draft, p *oldwiki.Page, text string) string {
	c := &conversion{Site: s, d: d, page: s.title(p.Title), notes: map[string]*note{}}
	if found := redirectLine.FindStringSubmatch(text); found != nil && s.redirectWords[strings.ToUpper(found[1])] {
		target := strings.TrimLeft(found[2], ": ")
		return "<p>See " + c.pageLink(c.link(target), html.EscapeString(spaced(target))) + ".</p>" + c.body(text[len(found[0]):])
	}
	switch c.page.namespace {
	case nsTemplate: // it is a program, which would show little by itself
		return d.CodeBlock("text", text)
	case nsFile:
		return "<p>" + c.file(c.page, nil) + "</p>" + c.body(text)
	case nsCategory:
		list := draft.LocalLink(markdown.TagURL(draft.TagOf(c.page.text)), "Pages in this category")
		return c.body(text) + "<p>" + list + "</p>"
	}
	return c.body(text)
}

// body returns the HTML of a page's wikitext.
func (c *conversion) body(text string) string {
	text, changes, err := c.expand(c.page, text)
	c.d.Fail(err)
	maps.Copy(c.d.Changes, changes)
	return c.blocks(c.inlines(text))
}

// inlines replaces tags, calls and links by tokens.
func (c *conversion) inlines(text string) string {
	c.depth++
	defer func() { c.depth-- }()
	if c.d.TooDeep(c.depth) {
		return ""
	}
	return c.links(c.calls(c.tags(text)))
}

// links replaces links by tokens.
func (c *conversion) links(text string) string {
	text = bracketedURL.ReplaceAllStringFunc(text, func(link string) string {
		if strings.Contains(link, "[[") { // its label holds a picture; others may themselves stand in a caption
			return link
		}
		return c.externalLink(link)
	})
	text = c.pairs(text, linkMarks, func(inside string, _ bool) string { return c.internalLink(inside) })
	return bracketedURL.ReplaceAllStringFunc(text, c.externalLink)
}

var (
	attribute = lazyregexp.New(`([\w-]+)\s*=\s*(?:"([^"]*)"|'([^']*)'|([^\s"'/>]+))`)
	nowikiTag = lazyregexp.New(`(?i)</?nowiki\s*/?>`)
)

// valueOf returns the value of an attribute, or "".
func valueOf(attributes, name string) string {
	for _, found := range attribute.FindAllStringSubmatch(attributes, -1) {
		if strings.EqualFold(found[1], name) {
			return strings.TrimSpace(found[2] + found[3] + found[4])
		}
	}
	return ""
}

// tags replaces comments, and the tags whose content is not wikitext of the page.
func (c *conversion) tags(text string) string {
	s := draft.NewScanner(text)
	for start := s.Next(tagStart); start != ""; start = s.Next(tagStart) {
		if t, closed := readTag(s, start); closed {
			s.Write(c.tag(t.name, start, t.content))
		} else {
			s.Write(c.d.Text(start))
		}
	}
	return s.String()
}

func (c *conversion) tag(name, start, content string) string {
	d := c.d
	switch name {
	case "":
		d.Changes[lostComments]++
	case "nowiki":
		return d.Text(draft.Unescape(content))
	case "pre":
		return d.CodeBlock(valueOf(start, "lang"), draft.Unescape(nowikiTag.ReplaceAllString(content, "")))
	case "source", "syntaxhighlight":
		if strings.Contains(start, " inline") || valueOf(start, "enclose") == "none" {
			return d.Code(content)
		}
		return d.CodeBlock(valueOf(start, "lang"), content)
	case unknownTag:
		return c.unknown(valueOf(start, "name"), content)
	case "math":
		return c.formula(content, valueOf(start, "display") == "block" || strings.Contains(content, `\begin{align`))
	case "chem", "ce":
		return c.formula(`\ce{`+content+`}`, false)
	case "gallery":
		return c.gallery(valueOf(start, "caption"), content)
	case "poem":
		return c.poem(content)
	case "ref":
		return c.reference(valueOf(start, "name"), content)
	case "references": // it may define named ones
		c.inlines(content)
	case "includeonly":
		return d.CodeBlock("text", start+content+"</includeonly>")
	}
	return ""
}

// note is a footnote. Several marks may share one by its name.
type note struct {
	number  int
	content string
}

// reference returns the mark of a footnote. A name that returns with another text gets a footnote for each.
func (c *conversion) reference(name, content string) string {
	content = strings.TrimSpace(content)
	n := c.notes[name]
	if n == nil || name == "" || content != "" && n.content != "" && content != n.content {
		n = &note{number: c.d.NewNote()}
		c.notes[name] = cmp.Or(c.notes[name], n)
		c.d.SetNote(n.number, html.EscapeString(name))
	}
	if content != "" && n.content == "" {
		n.content = content
		c.d.SetNote(n.number, c.line(c.inlines(c.d.Text("")+content))) // the token keeps a call from becoming a box
	}
	return c.d.NoteMark(n.number, "<ref>"+cmp.Or(withBraces.Replace(content), name)+"</ref>")
}

func (c *conversion) gallery(title, content string) string {
	var b strings.Builder
	b.WriteString("<p>" + c.line(c.inlines(title)) + "</p>")
	for line := range strings.Lines(c.calls(c.tags(content))) {
		name, caption, _ := strings.Cut(strings.TrimSpace(line), "|")
		if name == "" {
			continue
		}
		options := append([]string{"thumb"}, strings.Split(c.links(caption), "|")...)
		b.WriteString("<p>" + c.file(c.fileTitle(c.d.Plain(name)), options) + "</p>")
	}
	return c.d.Block(b.String(), withBraces.Replace(content))
}

// marks enclose a template or a link.
type marks struct {
	open, close string
	pattern     *lazyregexp.Regexp // matches runs of either
}

var linkMarks = marks{"[[", "]]", lazyregexp.New(`\[\[+|\]\]`)}

// pairs replaces what stands between marks, the innermost first. Marks without a partner stay.
func (c *conversion) pairs(text string, m marks, replace func(inside string, fillsLines bool) string) string {
	var out []byte
	var open []int // places in out
	at := 0
	for _, found := range m.pattern.FindAllStringIndex(text, -1) {
		out = append(out, text[at:found[1]]...)
		at = found[1]
		switch {
		case strings.HasPrefix(text[found[0]:], m.open):
			open = append(open, len(out)-len(m.open))
			if len(open) > draft.MaxDepth { // the oldest will hardly be closed
				open = open[1:]
			}
		case len(open) > 0:
			start := open[len(open)-1]
			open = open[:len(open)-1]
			inside := string(out[start+len(m.open) : len(out)-len(m.close)])
			beginsLine := start == 0 || out[start-1] == '\n'
			rest := strings.TrimLeft(text[at:], " ")
			endsLine := rest == "" || rest[0] == '\n' || strings.Contains(inside, "\n")
			out = append(out[:start], replace(inside, beginsLine && endsLine)...)
		}
	}
	return string(out) + text[at:]
}
