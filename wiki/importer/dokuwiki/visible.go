package dokuwiki

import (
	"cmp"
	"html"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
	"github.com/erwik/erwik/wiki/importer/oldwiki"
)

// This reading only strikes out markup, and shares no step with the conversion.

// These match the markup that shows something else than its source, or its beginning.
const (
	shownOwn = `\n(?:  |\t)[ \t]*[^\s*-].*(?:\n(?:  |\t).*)*|\n ?==.*==|%%|\[\[|\{\{|</?del>|` +
		`<(?:code|file|sxh|php|PHP|html|HTML|nowiki)\b[^<>\n]*>|`
	shownMarkdown = "(?:```|~~~)[\\w+-]*|`[^`\\n]+`|" + `(?m:^)[ >]*\d+[.)] |\]\([^()\n]*\)|&#?\w+;|`
	shownAlways   = `\w+://[^\s*'|<\]]+|</?(?:note|box|WRAP|wrap|color|su[bp])\b[^<>\n]*>|~~NO(?:TOC|CACHE)~~`
)

var (
	shownMixed = lazyregexp.New(shownMarkdown + shownOwn + shownAlways)
	// shown has those patterns, by syntax.
	shown = map[string]*lazyregexp.Regexp{
		"dw": lazyregexp.New(shownOwn + shownAlways + "|" + draft.AnyTag), "md": lazyregexp.New(shownMarkdown + shownAlways),
		"dw+md": shownMixed, "md+dw": shownMixed,
	}
	formatPair = lazyregexp.New(`\*\*(.*?)\*\*|//(.*?)//|__(.*?)__|''(.*?)''`)
	htmlMarkup = lazyregexp.New(`(?is)<!--.*?(?:-->|$)|<script.*?(?:</script>|$)|<style.*?(?:</style>|$)|<[^<>]*>`)
)

// Visible implements [oldwiki.Markup].
func (s *site) Visible(_ *oldwiki.Page, text string) (string, error) {
	pattern := shown[s.settings["syntax"]]
	scanner := draft.NewScanner("\n" + text)
	for start := scanner.Next(pattern); start != ""; start = scanner.Next(pattern) {
		scanner.Write(oldwiki.WithoutSigns(s.visiblePart(scanner, start)))
	}
	text = scanner.String()
	for range formatPair.NumSubexp() { // each may hold the others
		text = formatPair.ReplaceAllString(text, "$1$2$3$4")
	}
	return text, nil
}

// visiblePart takes the markup that has begun, and returns what it shows.
func (s *site) visiblePart(scanner *draft.Scanner, start string) string {
	switch {
	case start == "%%":
		text, _ := scanner.Until("%%")
		return cmp.Or(text, " ")
	case start == "[[":
		inside, _ := scanner.Until("]]")
		target, label, _ := strings.Cut(inside, "|")
		return cmp.Or(s.visibleLink(strings.TrimSpace(target), strings.TrimSpace(label)), " ")
	case start == "{{":
		inside, _ := scanner.Until("}}")
		if anchor := anchorCall.FindStringSubmatch(inside); anchor != nil {
			return anchor[2]
		}
		_, label, _ := strings.Cut(inside, "|")
		return " " + label + " "
	case strings.HasPrefix(start, "```"), strings.HasPrefix(start, "~~~"):
		code, _ := scanner.Until(start[:3])
		return " " + code + " "
	case start[0] == '<':
		return visibleTag(scanner, start)
	case start[0] == '`':
		return strings.Trim(start, "`")
	case start[0] == '&':
		return html.UnescapeString(start)
	case start[0] == ']':
		return ""
	case start[0] == '\n', strings.Contains(start, "://"):
		return start
	}
	return " "
}

func visibleTag(scanner *draft.Scanner, start string) string {
	name := strings.ToLower(tagName.FindStringSubmatch(start)[1])
	switch name {
	case "wrap", "color", "sub", "sup", "del":
		return ""
	case "note", "box":
		_, title, _ := strings.Cut(start, "|")
		return " " + title
	}
	if !knownTag.MatchString(start) {
		return visiblePlugin(scanner, start)
	}
	content, _ := scanner.Until("</" + name + ">")
	switch name {
	case "nowiki":
		return content
	case "html":
		content = html.UnescapeString(htmlMarkup.ReplaceAllString(content, " "))
	}
	return " " + content + " "
}

// visiblePlugin takes the lines between a plugin's tags as they are.
func visiblePlugin(scanner *draft.Scanner, start string) string {
	if pair, found := scanner.FindPair(start); found && isCode(pair) {
		scanner.Until(pair.End())
		return " " + pair.Content + " "
	}
	return start
}

func (s *site) visibleLink(target, label string) string {
	switch {
	case strings.HasPrefix(label, "{{"), label == "" && s.settings["useheading"] != "0":
		return " "
	case label != "":
		return label
	case strings.Contains(target, "://"):
		return target
	}
	target, _, _ = strings.Cut(target, "?")
	target = withoutStart(target, s.settings["start"])
	return target[strings.LastIndexAny(target, ":#>")+1:]
}
