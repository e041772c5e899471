package mkdocs

import (
	"cmp"
	"context"
	"html"
	"path"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/mdtext"
)

// Convert returns the Markdown of a page for the wiki. A page without a title gets its label.
func (s Site) Convert(ctx context.Context, p inventory.Item, text string) (string, error) {
	if !s.IsSite() {
		return text, nil
	}
	text = mdtext.MapPassages(text, s.convertPassage)
	s.countMarkup(p.File, text)
	text, _, err := s.withAnchors(ctx, text)
	if err != nil || s.labels[p.Name] == "" {
		return text, err
	}
	title, err := s.inv.TitleOf(ctx, text)
	if err != nil {
		return "", err
	}
	if title == "" {
		return s.inv.AddTitle(ctx, p, text, s.labels[p.Name])
	}
	return text, s.countLabel(ctx, p, text)
}

// CountLosses reports what the page p lacks if its text is not converted, as in an import with a history.
func (s Site) CountLosses(ctx context.Context, p inventory.Item, text string) error {
	if !s.IsSite() {
		return nil
	}
	s.countMarkup(p.File, text)
	_, anchors, err := s.withAnchors(ctx, text)
	if err != nil {
		return err
	}
	s.count(lostAnchors, p.File, anchors)
	return s.countLabel(ctx, p, text)
}

// countLabel reports the label of a page if the wiki's menu will show other words.
func (s Site) countLabel(ctx context.Context, p inventory.Item, text string) error {
	label := s.labels[p.Name]
	if label == "" {
		return nil
	}
	title, err := s.inv.TitleOf(ctx, text)
	if err == nil && !strings.EqualFold(cmp.Or(title, path.Base(p.Name)), label) {
		s.inv.Report.Drop(lostLabels, p.File, 1)
	}
	return err
}

var (
	frame        = lazyregexp.New(`(?m)^<iframe\s[^<>]*>\s*</iframe>`)
	frameAddress = lazyregexp.New(`\ssrc=["'](https?://[^"'\s]+)`)
	frameTitle   = lazyregexp.New(`\stitle="([^"\n]+)"`)
	definition   = lazyregexp.New(`(?m)^:( +\S)`)
)

// convertPassage makes a link of each frame, and an item of each definition, whose later lines are indented alike.
func (s Site) convertPassage(prose string) string {
	if s.config.hasDefinitions {
		prose = definition.ReplaceAllString(prose, "-$1")
	}
	return frame.ReplaceAllStringFunc(prose, linkToFrame)
}

// linkToFrame returns HTML, which also works within the <div> that often stands around a frame.
func linkToFrame(element string) string {
	address := frameAddress.FindStringSubmatch(element)
	if address == nil {
		return element
	}
	words := address[1]
	if title := frameTitle.FindStringSubmatch(element); title != nil {
		words = title[1]
	}
	return `<a href="` + address[1] + `">` + html.EscapeString(html.UnescapeString(words)) + "</a>"
}
