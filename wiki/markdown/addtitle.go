package markdown

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/yuin/goldmark/ast"

	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/internal/lib/mdblock"
)

// AddTitle returns text with a first heading that shows exactly title, unless the page has that title already. untitled
// is what the page is called if its text has no title: the last part of its name. A title must be the only heading of
// level 1, so if there are others, all sections move one level down. AddTitle fails only with the error of ctx.
func (r *Renderer) AddTitle(ctx context.Context, text, untitled, title string) (string, error) {
	outline, err := r.Outline(ctx, []byte(text))
	if err != nil {
		return text, err
	}
	if outline.Title == "" && outline.beginsWithHeading(title) {
		headings := Blocks(text).Headings
		return lowerHeadings(text, headings[min(1, len(headings)):]), nil
	}
	if cmp.Or(outline.Title, untitled) == title {
		return text, nil
	}
	if slices.ContainsFunc(outline.Headings, func(heading Heading) bool { return heading.Level == 1 }) {
		text = lowerHeadings(text, Blocks(text).Headings)
	}
	heading := "# " + title + "\n"
	if !r.hasTitle(ctx, []byte(heading), title) { // a part was read as markup
		heading = "# " + asciiPunctuation.ReplaceAllString(title, `\$0`) + "\n"
	}
	at := frontmatter.Length([]byte(text))
	if at > 0 {
		heading = "\n" + heading
	}
	if at < len(text) && text[at] != '\n' {
		heading += "\n"
	}
	return text[:at] + heading + text[at:], ctx.Err()
}

// beginsWithHeading reports whether the first block of the text is a heading of level 1 that shows words.
func (o *Outline) beginsWithHeading(words string) bool {
	return len(o.Headings) > 0 && o.root.FirstChild().Kind() == ast.KindHeading && o.Headings[0].Level == 1 && o.Headings[0].Text == words
}

var (
	// headingMarker matches the signs of a heading that can be lowered, with those of the quotes and lists around it.
	headingMarker    = lazyregexp.New(`^[-+*\d.) \t>]*#{1,5}(\s|$)`)
	headingUnderline = lazyregexp.New(`\n {0,3}(=+|-+)[ \t\r]*(\n|$)`)
)

// lowerHeadings moves headings, which are those of text, one level down. An underlined heading gets "#" signs, since
// there is no underline for level 3. Headings of level 6 stay, and so do underlined ones within other blocks.
func lowerHeadings(text string, headings []mdblock.Heading) string {
	var lowered strings.Builder
	done := 0
	for _, heading := range headings {
		if heading.Start < done {
			continue
		}
		lowered.WriteString(text[done:heading.Start])
		done = heading.Start
		if marker := headingMarker.FindString(text[done:]); marker != "" {
			lowered.WriteString(strings.Replace(marker, "#", "##", 1))
			done += len(marker)
			continue
		}
		if heading.Nested || heading.Level > 2 {
			continue
		}
		if underline := headingUnderline.FindStringIndex(text[done:]); underline != nil {
			lowered.WriteString(strings.Repeat("#", heading.Level+1) + " " + heading.Text + "\n")
			done += underline[1]
		}
	}
	return lowered.String() + text[done:]
}
