package html

import (
	"cmp"
	"context"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// naming is what gives a new page its name.
type naming struct {
	folder string
	title  string
	fixed  string // the title at the first upload, which keeps the name because files lie below it
}

func namingOf(fields url.Values) naming {
	line := func(key string) string { return strings.Join(strings.Fields(fields.Get(key)), " ") }
	return naming{folder: strings.Trim(fields.Get("in"), "/"), title: line("title"), fixed: line("fixed")}
}

// titleToName replaces what would make a folder, or would need an escape in a wikilink.
var titleToName = strings.NewReplacer("/", "-", `\`, "-", "|", "-", "[", "(", "]", ")", "#", "")

// name returns the name of one page directly in the folder.
func (n naming) name() (page.Name, error) {
	segment := strings.TrimLeft(titleToName.Replace(cmp.Or(n.fixed, n.title)), ". ")
	segment = strings.ToValidUTF8(segment[:min(len(segment), page.MaxSegment)], "")
	return page.ParseName(strings.TrimPrefix(n.folder+"/"+strings.TrimSpace(segment), "/"))
}

var (
	asciiPunctuation = regexp.MustCompile(`[[:punct:]]`)
	headingMarker    = regexp.MustCompile(`^[ >]*#{1,5}[ \t]`)
)

// lowerHeadings moves the headings that begin with "#" one level down. Such lines also occur in code and properties,
// so it numbers them in a copy, and lets the parser tell which are headings.
func (h *Handler) lowerHeadings(ctx context.Context, text string) (string, error) {
	const endOfNumber = "\uE000" // a private-use character
	lines := strings.SplitAfter(text, "\n")
	var numbered []byte
	for i, line := range lines {
		if marker := headingMarker.FindString(line); marker != "" {
			line = marker + strconv.Itoa(i) + endOfNumber + line[len(marker):]
		}
		numbered = append(numbered, line...)
	}
	outline, err := h.Markdown.Outline(ctx, numbered)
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

// withTitle begins a text with a heading, unless the page has that title without one. A title must be the only
// heading of level 1, so others make way.
func (h *Handler) withTitle(ctx context.Context, text string, name page.Name, title string) (string, error) {
	outline, err := h.Markdown.Outline(ctx, []byte(text))
	if err != nil || cmp.Or(outline.Title, name.Title()) == title {
		return text, err
	}
	if slices.ContainsFunc(outline.Headings, func(heading markdown.Heading) bool { return heading.Level == 1 }) {
		if text, err = h.lowerHeadings(ctx, text); err != nil {
			return text, err
		}
	}
	heading := "# " + title + "\n"
	alone, err := h.Markdown.Outline(ctx, []byte(heading))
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

// withTemplateTitle is withTitle for a filled template, whose own title gives way unless it includes the new one.
func (h *Handler) withTemplateTitle(ctx context.Context, text string, name page.Name, title string) (string, error) {
	outline, err := h.Markdown.Outline(ctx, []byte(text))
	if err != nil || strings.Contains(outline.Title, title) {
		return text, err
	}
	if outline.Title != "" {
		retitled, _, err := h.Markdown.Retitle(ctx, []byte(text), title)
		return string(retitled), err
	}
	return h.withTitle(ctx, text, name, title)
}
