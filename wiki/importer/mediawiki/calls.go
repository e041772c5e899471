package mediawiki

import (
	"html"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
	"github.com/erwik/erwik/wiki/markdown"
)

// A call that was not expanded is written with these marks, since its arguments may have gained bars and braces.
// Unicode reserves them for a program's internal use.
const (
	callStart, callEnd  = "\uFDE0", "\uFDE1"
	callBar, callEquals = "\uFDE2", "\uFDE3"
	callEmbeds          = "\uFDE4" // before the escaped name of a page
)

var (
	withoutCallMarks = strings.NewReplacer(callStart, "", callEnd, "", callBar, "", callEquals, "", callEmbeds, "")
	withBraces       = strings.NewReplacer(callStart, "{{", callEnd, "}}", callBar, "|", callEquals, "=", callEmbeds, ":")

	callMarks = marks{callStart, callEnd, lazyregexp.New(callStart + "|" + callEnd)}
	// blockMarkup matches what one line cannot hold.
	blockMarkup = lazyregexp.New(`\n(?:[*#:;=\n]|\{\|)|^\{\|`)
)

// field is an argument of a call, with tokens for its links.
type field struct{ key, value string }

// calls replaces the calls that were not expanded by tokens.
func (c *conversion) calls(text string) string {
	return withBraces.Replace(c.pairs(text, callMarks, c.call))
}

// call shows the name of a template with its arguments: in a box if it fills its lines, or else in brackets.
func (c *conversion) call(inside string, fillsLines bool) string {
	if escaped, embeds := strings.CutPrefix(inside, callEmbeds); embeds {
		name, _ := url.QueryUnescape(escaped) // the expansion has escaped it
		return c.d.Block("<p>"+draft.Verbatim("![[/"+markdown.WikiTarget(name)+"]]")+"</p>", "{{:"+name+"}}")
	}
	c.d.Changes[keptTemplates]++
	source := withBraces.Replace(callStart + inside + callEnd)
	name, fields := c.fields(inside)
	hasBlocks := slices.ContainsFunc(fields, func(f field) bool { return blockMarkup.MatchString(f.value) || c.d.HasBlock(f.value) })
	switch {
	case hasBlocks, fillsLines && len(fields) > 0:
		return c.d.Block(c.box(name, fields), source)
	case slices.ContainsFunc(fields, func(f field) bool { return !c.d.IsLiteral(f.value) }):
		return c.d.Inline(c.bracketed(name, fields), source)
	}
	return c.d.Literal(c.bracketed(name, fields), source)
}

// fields returns the HTML of a call's name, and the arguments that are not empty.
func (c *conversion) fields(inside string) (name string, fields []field) {
	parts := strings.Split(inside, callBar)
	name, parts = strings.TrimSpace(parts[0]), parts[1:]
	if function, first, found := strings.Cut(name, ":"); found && strings.HasPrefix(name, "#") {
		name, parts = function, append([]string{first}, parts...)
	}
	for _, written := range parts {
		key, value, named := strings.Cut(written, callEquals)
		if !named {
			key, value = "", written
		}
		key = strings.TrimSpace(key)
		if _, err := strconv.Atoi(key); err == nil && !strings.HasPrefix(name, "#") { // it only gives the position
			key = ""
		}
		if value = c.links(strings.TrimSpace(value)); value != "" {
			fields = append(fields, field{c.links(key), value})
		}
	}
	return html.EscapeString(name), fields
}

func (c *conversion) box(name string, fields []field) string {
	var b strings.Builder
	b.WriteString("<details open><summary>" + name + "</summary>")
	for _, f := range fields {
		label := c.d.Text("")
		if f.key != "" {
			label = c.d.Inline("<b>"+c.line(f.key)+":</b>", "") + " "
		}
		if blockStart.MatchString(f.value) && strings.Contains(f.value, "\n") || strings.HasPrefix(f.value, "==") {
			label += "\n"
		}
		b.WriteString(c.blocks(label + f.value))
	}
	return b.String() + "</details>"
}

func (c *conversion) bracketed(name string, fields []field) string {
	var b strings.Builder
	b.WriteString("[" + name)
	separator := ": "
	for _, f := range fields {
		b.WriteString(separator)
		if f.key != "" {
			b.WriteString(c.line(f.key) + " = ")
		}
		b.WriteString(c.line(f.value))
		separator = "; "
	}
	return b.String() + "]"
}
