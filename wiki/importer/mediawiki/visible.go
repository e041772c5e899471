package mediawiki

import (
	"cmp"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
	"github.com/erwik/erwik/wiki/importer/oldwiki"
)

// This reading only strikes out markup. It shares the expansion of templates with the conversion, but no later step.

var (
	// callFrame matches what no reader sees of a call that stays: its name, and those of its arguments.
	callFrame   = lazyregexp.New(callStart + `[^\x{FDE0}-\x{FDE3}]*|` + callBar + `(?:[^\x{FDE0}-\x{FDE3}]*` + callEquals + `)?`)
	innerLink   = lazyregexp.New(`\[\[([^\[\]|\n<>{}]+)(?:\|((?:[^\[\]]|\[[^\[\]]*\])*))?\]\]`)
	tableLine   = lazyregexp.New(`(?m)^[ \t:]*(?:\{\||\|-).*|(?:^[ \t]*[|!]|\|\||!!)[^|\n!=]*=[^|\n]*`)
	anyBlockTag = lazyregexp.New(`(?i)</?(?:br|` + blockElements + `)(?:\s[^<>]*)?/?>`)
	genitive    = lazyregexp.New(`([^']''[^'\n]+)'''s\b`) // of slanted words
	texComment  = lazyregexp.New(`%.*\n`)
	galleryLine = lazyregexp.New(`.*\S.*`)
)

// Visible implements [oldwiki.Markup].
func (s *Site) Visible(p *oldwiki.Page, text string) (string, error) {
	page := s.title(p.Title)
	if found := redirectLine.FindStringSubmatch(text); found != nil && s.redirectWords[strings.ToUpper(found[1])] {
		text = text[len(found[0]):]
	} else if page.namespace == nsTemplate {
		return text, nil
	}
	text, _, err := s.expand(page, text)
	text = callFrame.ReplaceAllString(visibleTags(text, map[tag]bool{}), callStart)
	for range 2 { // the caption of a picture may hold links
		text = innerLink.ReplaceAllStringFunc(text, s.visibleLink)
	}
	text = bracketedURL.ReplaceAllStringFunc(text, func(link string) string {
		return cmp.Or(strings.TrimSpace(bracketedURL.FindStringSubmatch(link)[2]), link[1:len(link)-1])
	})
	text = genitive.ReplaceAllString(text, "$1 s")
	text = quotes.ReplaceAllStringFunc(text, func(run string) string {
		if len(run) == 4 { // the first one is an apostrophe
			return "'"
		}
		return ""
	})
	text = anyBlockTag.ReplaceAllString(text, " ")
	for _, markup := range []*lazyregexp.Regexp{inlineTag, meaningless} {
		text = markup.ReplaceAllString(text, "")
	}
	return draft.Unescape(withoutAttributes(text)), err
}

// withoutAttributes removes those of tables, rows and cells. A cell's end with a single bar.
func withoutAttributes(text string) string {
	s := draft.NewScanner(text)
	for found := s.Next(tableLine); found != ""; found = s.Next(tableLine) {
		isCell := !opensTable(found) && !strings.HasPrefix(strings.TrimSpace(found), "|-")
		if isCell && (!strings.HasPrefix(s.Rest(), "|") || strings.HasPrefix(s.Rest(), "||")) {
			s.Write(found)
		}
	}
	return s.String()
}

// visibleTags replaces the tags of extensions by what they show. A footnote that is repeated shows once.
func visibleTags(text string, notes map[tag]bool) string {
	s := draft.NewScanner(text)
	for start := s.Next(tagStart); start != ""; start = s.Next(tagStart) {
		t, _ := readTag(s, start)
		switch t.name {
		case "nowiki":
			s.Write(oldwiki.WithoutSigns(draft.Unescape(t.content)))
		case "pre":
			s.Write(" " + oldwiki.WithoutSigns(draft.Unescape(nowikiTag.ReplaceAllString(t.content, ""))) + " ")
		case unknownTag:
			s.Write(" " + oldwiki.WithoutSigns(draft.Unescape(t.content)) + " ")
		case "source", "syntaxhighlight":
			s.Write(" " + oldwiki.WithoutSigns(t.content) + " ")
		case "math", "chem", "ce":
			s.Write(" " + oldwiki.WithoutSigns(texComment.ReplaceAllString(t.content, " ")) + " ")
		case "gallery":
			s.Write(" " + valueOf(start, "caption") + galleryLine.ReplaceAllString(visibleTags(t.content, notes), "[[File:$0|thumb]]"))
		case "ref":
			note := tag{name: valueOf(start, "name"), content: strings.TrimSpace(t.content)}
			if note.name == "" || !notes[note] {
				s.Write(" " + visibleTags(t.content, notes))
			}
			notes[note] = true
			s.Write(" ")
		case "references", "poem":
			s.Write(" " + visibleTags(t.content, notes) + " ")
		}
	}
	return s.String()
}

// visibleLink returns the label of a link, or the caption of a picture.
func (s *Site) visibleLink(source string) string {
	found := innerLink.FindStringSubmatch(source)
	target, label := strings.TrimSpace(found[1]), strings.TrimSpace(found[2])
	t := s.link(target).title
	other, _ := s.otherWiki(t)
	switch {
	case externalTarget.MatchString(target):
		return source
	case strings.HasPrefix(target, ":"):
	case t.namespace == nsCategory, other.isLanguage:
		return ""
	case t.namespace == nsFile, s.isPicture(t):
		return " " + visibleCaption(label) + " "
	}
	return cmp.Or(label, found[2], strings.TrimPrefix(myLanguage.ReplaceAllString(target, ""), ":"))
}

// visibleCaption returns the last option of a picture that is no keyword. It shows only below a frame.
func visibleCaption(options string) (caption string) {
	framed := false
	for option := range strings.SplitSeq(options, "|") {
		option = strings.TrimSpace(option)
		switch {
		case frameOption.MatchString(option):
			framed = true
		case strings.HasPrefix(option, "alt="), strings.HasPrefix(option, "link="):
		case !sizeOption.MatchString(option) && !layoutOption.MatchString(option):
			caption = option
		}
	}
	if !framed {
		return ""
	}
	return caption
}
