// Package titling gives the text of a page the title that somebody has typed into a form.
//
// Readers then see exactly those words as the title, also if they look like markup. The other words of the text stay.
package titling

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strconv"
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

// lowerHeadings moves the headings that begin with "#" one level down. Such lines also occur in code and properties,
// so it numbers them in a copy, and lets the parser tell which are headings.
func lowerHeadings(ctx context.Context, renderer *markdown.Renderer, text string) (string, error) {
	const endOfNumber = "\uE000" // a private-use character
	lines := strings.SplitAfter(text, "\n")
	var numbered []byte
	for i, line := range lines {
		if marker := headingMarker.FindString(line); marker != "" {
			line = marker + strconv.Itoa(i) + endOfNumber + line[len(marker):]
		}
		numbered = append(numbered, line...)
	}
	outline, err := renderer.Outline(ctx, numbered)
	if err != nil {
		return text, err
	}
	isHeading := map[string]bool{}
	for _, heading := range outline.Headings {
		if number, _, found := strings.Cut(heading.Text, endOfNumber); found {
			isHeading[number] = true
		}
	}
	for i, line := range lines {
		if isHeading[strconv.Itoa(i)] {
			lines[i] = strings.Replace(line, "#", "##", 1)
		}
	}
	return strings.Join(lines, ""), nil
}

// Add begins a text with a heading, unless the page has that title without one. A title must be the only
// heading of level 1, so others make way.
func Add(ctx context.Context, renderer *markdown.Renderer, text string, name page.Name, title string) (string, error) {
	outline, err := renderer.Outline(ctx, []byte(text))
	if err != nil || cmp.Or(outline.Title, name.Title()) == title {
		return text, err
	}
	if slices.ContainsFunc(outline.Headings, func(heading markdown.Heading) bool { return heading.Level == 1 }) {
		if text, err = lowerHeadings(ctx, renderer, text); err != nil {
			return text, err
		}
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
