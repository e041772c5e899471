package editing

import (
	"cmp"
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/erwik/erwik/wiki/html/internal/layout"
	"github.com/erwik/erwik/wiki/internal/titling"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/web"
)

const (
	templateFolder = "Templates/" // every page in this folder is a template
	shownTemplates = 30           // the most templates that the editor offers
)

// offerTemplates lets a new page start from a template, which is a page in the folder Templates. If r names one in
// ?template=, its text goes into the editor, with fields such as {{date}} filled in and relative links adjusted; a
// template with fewer readers than the new page needs a confirmation first. Without ?template=, the editor gets links
// to the first shownTemplates templates.
func (h *Handler) offerTemplates(r *http.Request, show *web.Edit, name page.Name) error {
	title := NamingOf(r.URL.Query()).Title
	if chosen := r.URL.Query().Get("template"); chosen != "" {
		from, err := page.ParseName(templateFolder + strings.TrimPrefix(chosen, templateFolder))
		if err != nil {
			return err
		}
		p, err := h.wiki.Pages.Page(r.Context(), from)
		if err != nil || !p.Live {
			return cmp.Or(err, page.ErrNoPage)
		}
		if !h.mayFill(r, show, string(from), name) {
			return nil
		}
		text, err := h.withLinksFrom(r.Context(), p.Text, p.Name, name)
		show.Text = fillTemplate(text, cmp.Or(title, name.Title()), time.Now().In(zoneOf(r)))
		if err == nil && title != "" {
			show.Text, err = h.withTemplateTitle(r.Context(), show.Text, name, title)
		}
		return err
	}
	all, _, err := h.wiki.Pages.Pages(templateFolder, "", shownTemplates)
	for _, t := range all {
		short := strings.TrimPrefix(string(t.Name), templateFolder)
		query := []string{"edit", "", "new", "", "template", short}
		if title != "" {
			query = append(query, "title", title)
		}
		show.Templates = append(show.Templates, web.Link{URL: layout.WithQuery(name, query...), Text: short})
	}
	return err
}

// zoneOf returns the time zone for the dates in a template: the offset in minutes that the browser sends in ?zone= of
// r, or else the node's local zone.
func zoneOf(r *http.Request) *time.Location {
	return layout.ParseZone(r.URL.Query().Get("zone"), time.Local)
}

// withLinksFrom rewrites the relative links in a template's Markdown, so that they keep their targets when the text is
// copied to the named page. For example, "logo.png" in "Templates/Memo" becomes "/Templates/logo.png". Wikilinks such
// as [[Plan]] stay as they are. So do links that lead nowhere, since they may be meant for the new page's folder.
func (h *Handler) withLinksFrom(ctx context.Context, text []byte, template, name page.Name) (string, error) {
	outline, err := h.wiki.Markdown.Outline(ctx, text)
	if err != nil {
		return "", err
	}
	before, after := h.wiki.Catalog.LinksOf(template), h.wiki.Catalog.LinksOf(name)
	var b strings.Builder
	done := 0
	for _, link := range outline.Links {
		isShortName := link.Wiki && !strings.HasPrefix(link.Target, ".")
		if isShortName || link.Start < done { // several links can use one definition
			continue
		}
		want, exists := link.Find(before)
		if got, _ := link.Find(after); !exists || got == want {
			continue
		}
		b.Write(text[done:link.Start])
		want = strings.TrimPrefix(want, page.FilesFolder)
		if link.Wiki {
			b.WriteString(markdown.WikiTarget(want + link.Heading(before)))
		} else {
			b.WriteString(strings.NewReplacer("(", "%28", ")", "%29", "'", "%27", "&", "%26").Replace(markdown.URL(want)))
		}
		done = link.End
	}
	b.Write(text[done:])
	return b.String(), nil
}

// withTemplateTitle sets the title that the author has typed in the text of a new page made from a template, and
// returns the result. If the text's title already contains it, as "Minutes: {{title}}" does after expansion, the text
// is returned unchanged.
func (h *Handler) withTemplateTitle(ctx context.Context, text string, name page.Name, title string) (string, error) {
	outline, err := h.wiki.Markdown.Outline(ctx, []byte(text))
	if err != nil || strings.Contains(outline.Title, title) {
		return text, err
	}
	titled, err := titling.Set(ctx, h.wiki.Markdown, []byte(text), name, title)
	return string(titled), err
}
