package markdown

import (
	"context"
	"html"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// The title of a page is the heading that begins it, if that is its only one of level 1. Otherwise it is the property
// "title". A page without either goes by its name, which this package does not know.

// takeTitleProperty gives a document without a title that of its properties.
func (d *Document) takeTitleProperty(source []byte) {
	if d.Title != "" {
		return
	}
	d.Title = findTitleProperty(source).words
	if d.Title != "" {
		d.HeadingHTML = []byte(`<h1 dir="auto">` + html.EscapeString(d.Title) + "</h1>")
		d.hasTitleProperty = true
	}
}

// Retitle changes the title of a text where it stands: in its heading or in its properties. If the text has no title,
// Retitle returns it as it is, and false. It fails only with the error of ctx.
func (r *Renderer) Retitle(ctx context.Context, source []byte, title string) (text []byte, found bool, err error) {
	outline, err := r.Outline(ctx, source)
	if err != nil || outline.Title == "" {
		return source, false, err
	}
	title = oneLine(title)
	if title == outline.Title {
		return source, true, nil
	}
	if !outline.hasTitleHeading {
		return findTitleProperty(source).set(source, title), true, nil
	}
	start, end := outline.titleWords(len(source) - len(outline.source))
	if added, isLonger := strings.CutPrefix(title, outline.Title); isLonger { // the old words keep their formats
		text = slices.Concat(source[:end], []byte(added), source[end:])
		if r.hasTitle(ctx, text, title) {
			return text, true, nil
		}
	}
	text = slices.Concat(source[:start], []byte(title), source[end:])
	if r.hasTitle(ctx, text, title) {
		return text, true, nil
	}
	escaped := asciiPunctuation.ReplaceAll([]byte(title), []byte(`\$0`)) // a part was read as markup
	return slices.Concat(source[:start], escaped, source[end:]), true, ctx.Err()
}

func (r *Renderer) hasTitle(ctx context.Context, source []byte, title string) bool {
	outline, err := r.Outline(ctx, source)
	return err == nil && outline.Title == title
}

var (
	asciiPunctuation = lazyregexp.New(`[[:punct:]]`)
	chosenAnchor     = lazyregexp.New(`[ \t]*\{[^{}]*\}$`)
)

// titleWords returns where the words of the first heading stand, in a text whose body begins at offset. An anchor that
// the author has chosen is not among them, so that links to it outlive a new title.
func (o *Outline) titleWords(offset int) (start, end int) {
	lines := o.root.FirstChild().Lines()
	last := lines.At(lines.Len() - 1)
	start, end = lines.At(0).Start, last.TrimRightSpace(o.source).Stop
	if !strings.HasSuffix(o.Title, "}") {
		end -= len(chosenAnchor.Find(o.source[start:end]))
	}
	return offset + start, offset + end
}

func oneLine(words string) string { return strings.Join(strings.Fields(words), " ") }
