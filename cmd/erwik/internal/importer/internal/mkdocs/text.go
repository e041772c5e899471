package mkdocs

import (
	"cmp"
	"context"
	"html"
	"path"
	"regexp"
	"strconv"
	"strings"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/inventory"
	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/mdtext"
	"github.com/erwik/erwik/internal/lib/frontmatter"
)

// Convert returns the Markdown of a page for the wiki. A page without a title gets its label.
func (s Site) Convert(ctx context.Context, p inventory.Item, text string) (string, error) {
	if s.config == nil {
		return text, nil
	}
	text = mdtext.MapPassages(text, s.convertPassage)
	label := s.labels[p.Name]
	if label == "" {
		return text, nil
	}
	title, err := s.inv.TitleOf(ctx, text)
	if err != nil || cmp.Or(title, path.Base(p.Name)) == label {
		return text, err
	}
	if title == "" {
		text = withTitle(text, label)
	}
	return text, s.CountLabel(ctx, p, text)
}

// CountLabel reports the label of a page if the wiki's menu will show other words.
func (s Site) CountLabel(ctx context.Context, p inventory.Item, text string) error {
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

var titleKey = regexp.MustCompile(`(?im)^["']?title["']?\s*:`)

// withTitle adds the property "title", unless the front matter cannot take it.
func withTitle(text, title string) string {
	line := "title: " + strconv.Quote(title) + "\n" // YAML knows the same escapes
	switch parts := frontmatter.Cut([]byte(text)); {
	case parts.Notation == frontmatter.None:
		return "---\n" + line + "---\n\n" + text
	case parts.Notation == frontmatter.YAML && !titleKey.Match(parts.Data):
		return string(parts.Open) + line + string(parts.Data) + string(parts.Close) + string(parts.Body)
	}
	return text
}

var (
	frame        = regexp.MustCompile(`(?m)^<iframe\s[^<>]*>\s*</iframe>`)
	frameAddress = regexp.MustCompile(`\ssrc=["'](https?://[^"'\s]+)`)
	frameTitle   = regexp.MustCompile(`\stitle="([^"\n]+)"`)
	definition   = regexp.MustCompile(`(?m)^:( +\S)`)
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
