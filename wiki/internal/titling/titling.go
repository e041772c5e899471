// Package titling gives the text of a page the title that somebody has typed into a form.
//
// Readers then see exactly those words as the title, also if they look like markup. The other words of the text stay.
package titling

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// Set changes the title where it stands, or else adds it. name is the one under which the text will be saved.
func Set(ctx context.Context, renderer *markdown.Renderer, text []byte, name page.Name, title string) ([]byte, error) {
	titled, found, err := renderer.Retitle(ctx, text, title)
	if err == nil && !found {
		var headed string
		headed, err = Add(ctx, renderer, string(text), name, title)
		titled = []byte(headed)
	}
	if len(titled) > page.MaxText {
		return nil, &page.EditError{Field: "to", Why: "the page would be too long with this title"}
	}
	return titled, err
}

var (
	asciiPunctuation = regexp.MustCompile(`[[:punct:]]`)
	headingMarker    = regexp.MustCompile(`^[ >]*#{1,5}[ \t]`)
)

// lowerHeadings moves the headings that begin with "#" one level down.
func lowerHeadings(text string) string {
	var lowered strings.Builder
	done := 0
	for _, heading := range markdown.Blocks(text).Headings {
		if marker := headingMarker.FindString(text[heading.Start:]); marker != "" {
			at := heading.Start + strings.IndexByte(marker, '#')
			lowered.WriteString(text[done:at] + "#")
			done = at
		}
	}
	return lowered.String() + text[done:]
}

// Add begins a text with a heading, unless the page has that title without one. A title must be the only
// heading of level 1, so others make way.
func Add(ctx context.Context, renderer *markdown.Renderer, text string, name page.Name, title string) (string, error) {
	outline, err := renderer.Outline(ctx, []byte(text))
	if err != nil || cmp.Or(outline.Title, name.Title()) == title {
		return text, err
	}
	if slices.ContainsFunc(outline.Headings, func(heading markdown.Heading) bool { return heading.Level == 1 }) {
		text = lowerHeadings(text)
	}
	heading := "# " + title + "\n"
	alone, err := renderer.Outline(ctx, []byte(heading))
	if err != nil {
		return text, err
	}
	if alone.Title != title { // a part was read as markup
		heading = "# " + asciiPunctuation.ReplaceAllString(title, `\$0`) + "\n"
	}
	at := frontmatter.Length([]byte(text))
	if at > 0 {
		heading = "\n" + heading
	}
	if at < len(text) && text[at] != '\n' {
		heading += "\n"
	}
	return text[:at] + heading + text[at:], nil
}
