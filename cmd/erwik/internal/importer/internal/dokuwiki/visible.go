package dokuwiki

import (
	"html"
	"regexp"
	"strings"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/oldwiki"
)

// This reading only strikes out markup, and shares no step with the conversion.

// The text that a match shows is in its groups. Their names are the kinds of visiblePart.
const (
	shownOwn = `(?P<indented>(?:\n(?:  |\t)[ \t]*[^\s*-].*)(?:\n(?:  |\t).*)*)|(?P<heading>\n ?==.*==)|` +
		`<code\b[^<>\n]*>(?P<code>(?s:.*?))</code>|` +
		`<(?:file|sxh|php|PHP)\b[^<>\n]*>(?P<code>(?s:.*?))</(?:file|sxh|php|PHP)>|` +
		`(?s:<nowiki>(.*?)</nowiki>|%%(.*?)%%|(?i:<html>)(?P<html>.*?)(?i:</html>))|` +
		`\[\[(?P<link>(?s:.*?))\]\]|\{\{(?P<media>(?s:.*?))\}\}|</?del>|`
	shownMarkdown = "(?s:\\n[ \\t>]*(?:```|~~~)[^\\n]*(?P<code>.*?)\\n[ \\t>]*(?:```|~~~))|`([^`\\n]+)`|" +
		`(?P<number>)\n[ \t>]*\d+[.)] |\]\([^)\n]*\)|(?P<entity>&#?\w+;)|`
	shownAlways = `(\w+://[^\s*'|<\]]+)|<(?:note|box)\b[^<>|\n]*(?P<title>[^<>\n]*)>|(?P<box>)</(?:note|box)>|` +
		`</?(?:WRAP|wrap|color|su[bp])\b[^<>\n]*>|~~NO(?:TOC|CACHE)~~`
)

var (
	shownMixed = regexp.MustCompile(shownMarkdown + shownOwn + shownAlways)
	// shown matches the markup that shows something else than its source, by syntax.
	shown = map[string]*regexp.Regexp{
		"dw": regexp.MustCompile(shownOwn + shownAlways), "md": regexp.MustCompile(shownMarkdown + shownAlways),
		"dw+md": shownMixed, "md+dw": shownMixed,
	}
	formatPair = regexp.MustCompile(`\*\*(.*?)\*\*|//(.*?)//|__(.*?)__|''(.*?)''`)
	htmlMarkup = regexp.MustCompile(`(?is)<!--.*?-->|<script.*?</script>|<style.*?</style>|<[^<>]*>`)
)

// Visible implements [oldwiki.Markup].
func (s *site) Visible(_ *oldwiki.Page, text string) (string, error) {
	pattern := shown[s.settings["syntax"]]
	text = "\n" + text
	var b strings.Builder
	at := 0
	for _, found := range pattern.FindAllStringSubmatchIndex(text, -1) {
		b.WriteString(text[at:found[0]])
		at = found[1]
		for i, kind := range pattern.SubexpNames() {
			if i > 0 && found[2*i] >= 0 {
				b.WriteString(oldwiki.WithoutSigns(s.visiblePart(kind, text[found[2*i]:found[2*i+1]])))
			}
		}
	}
	text = b.String() + text[at:]
	for range formatPair.NumSubexp() { // each may hold the others
		text = formatPair.ReplaceAllString(text, "$1$2$3$4")
	}
	return text, nil
}

func (s *site) visiblePart(kind, text string) string {
	target, label, _ := strings.Cut(text, "|")
	target, label = strings.TrimSpace(target), strings.TrimSpace(label)
	switch kind {
	case "":
		return text
	case "entity":
		return html.UnescapeString(text)
	case "link":
		return s.visibleLink(target, label)
	case "media":
		if anchor := anchorCall.FindStringSubmatch(text); anchor != nil {
			return anchor[2]
		}
		text = label
	case "html":
		text = html.UnescapeString(htmlMarkup.ReplaceAllString(text, " "))
	}
	return " " + text + " "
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
