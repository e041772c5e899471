package html

import (
	"cmp"
	"context"
	"net/url"
	"strings"

	"github.com/erwik/erwik/wiki/internal/titling"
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

// withTemplateTitle is [titling.Add] for a filled template, whose own title gives way unless it includes the new one.
func (h *editingHandler) withTemplateTitle(ctx context.Context, text string, name page.Name, title string) (string, error) {
	outline, err := h.wiki.Markdown.Outline(ctx, []byte(text))
	if err != nil || strings.Contains(outline.Title, title) {
		return text, err
	}
	titled, err := titling.Set(ctx, h.wiki.Markdown, []byte(text), name, title)
	return string(titled), err
}
