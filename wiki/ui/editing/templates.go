package editing

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/property"
	"github.com/erwik/erwik/wiki/rename"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

const (
	shownTemplates = 30 // the most templates that the editor offers
	maxPrefilled   = 12 // properties; a table of pages has no more columns
)

// templateNamed returns the page that the parameter template means: one in the folder Templates, or, behind a slash,
// the template of a folder.
func templateNamed(chosen string) (page.Name, error) {
	if name, isWhole := strings.CutPrefix(chosen, "/"); isWhole && page.IsFolderTemplate(name) {
		return page.ParseName(name)
	}
	return page.ParseName(page.TemplateFolder + strings.TrimPrefix(chosen, page.TemplateFolder))
}

// emptyProperties returns the text with which a new page begins: the properties that r names in ?property=, without
// values. So a table of pages hands on its columns.
func emptyProperties(r *http.Request) string {
	var text []byte
	names := r.URL.Query()["property"]
	for _, name := range names[:min(len(names), maxPrefilled)] {
		if longer, err := property.Set(text, name); err == nil { // a name that cannot be written is only no help
			text = longer
		}
	}
	return string(text)
}

// offerTemplates lets a new page start from a template, which is a page in the folder Templates, or a folder's own. If r names one in
// ?template=, its text goes into the editor, with fields such as {{date}} filled in and relative links adjusted; a
// template with fewer readers than the new page needs a confirmation first. Without ?template=, the editor gets links
// to the first shownTemplates templates.
func (h *Handler) offerTemplates(r *http.Request, show *web.Edit, name page.Name) error {
	title := NamingOf(r.URL.Query()).Title
	if chosen := r.URL.Query().Get("template"); chosen != "" {
		from, err := templateNamed(chosen)
		if err != nil {
			return err
		}
		p, err := h.Wiki.Pages.Page(r.Context(), from)
		if err != nil || !p.Live {
			return cmp.Or(err, page.ErrNoPage)
		}
		if !h.mayFill(r, show, string(from), name) {
			return nil
		}
		text, err := h.withLinksFrom(r.Context(), p.Text, p.Name, name)
		show.Text = fillTemplate(text, cmp.Or(title, name.Title()), time.Now().In(zoneOf(r)))
		if err == nil {
			show.Text, err = h.withTemplateTitle(r.Context(), show.Text, p.Name, name, title)
		}
		return err
	}
	return h.listTemplates(show, func(template string) string { return editorWithTemplate(name, title, template) })
}

// listTemplates gives the editor links to the first shownTemplates templates that the reader may see. addressOf returns
// the target of a link from the template's name without its folder.
func (h *Handler) listTemplates(show *web.Edit, addressOf func(template string) string) error {
	all, _, err := h.Wiki.Pages.Pages(page.TemplateFolder, "", shownTemplates)
	for _, t := range all {
		short := strings.TrimPrefix(string(t.Name), page.TemplateFolder)
		show.Templates = append(show.Templates, web.Link{URL: addressOf(short), Text: short})
	}
	return err
}

// editorWithTemplate returns the address at which the named new page starts from a template. title may be empty.
func editorWithTemplate(name page.Name, title, template string) string {
	query := []string{"edit", "", "new", "", "template", template}
	if title != "" {
		query = append(query, "title", title)
	}
	return layout.WithQuery(name, query...)
}

// titleQuestion returns the address of [Handler.askForTitle] for a template, with the folder and title of n.
func (n Naming) titleQuestion(template string) string {
	return NewPagePath + "?" + url.Values{"use": {template}, "in": {n.Folder}, "title": {n.Title}}.Encode()
}

// askForTitle serves GET /-/new?use=, for a template that was chosen before the page had a title. Its fields, its links
// and the check of its readers depend on the page's name, so the editor opens only once n gives a usable one.
func (h *Handler) askForTitle(w http.ResponseWriter, r *http.Request, n Naming, template string) error {
	w.Header().Set("Cache-Control", "no-store")
	name, objection := h.nameFor(n)
	if objection == nil {
		http.Redirect(w, r, editorWithTemplate(name, n.Title, template), http.StatusSeeOther)
		return nil
	}
	show := screens.FromTemplate{Chrome: h.Layout.Chrome(r, h.Lang.T("New page")), Template: template, Folder: n.Folder, NewTitle: n.Title}
	show.IsOfFolder = page.IsFolderTemplate(template)
	if n.Title != "" {
		show.Notices = []web.Notice{*objection}
	}
	return h.Layout.Respond(w, r, http.StatusOK, show)
}

// zoneOf returns the time zone for the dates in a template: the offset in minutes that the browser sends in ?zone= of
// r, or else the node's local zone.
func zoneOf(r *http.Request) *time.Location {
	return route.ParseZone(r.URL.Query().Get("zone"), time.Local)
}

// withLinksFrom rewrites the relative links in a template's Markdown, so that they keep their targets when the text is
// copied to the named page. For example, "logo.png" in "Templates/Memo" becomes "/Templates/logo.png". Wikilinks such
// as [[Plan]] stay as they are. So do links that lead nowhere, since they may be meant for the new page's folder.
func (h *Handler) withLinksFrom(ctx context.Context, text []byte, template, name page.Name) (string, error) {
	outline, err := h.Wiki.Markdown.Outline(ctx, text)
	if err != nil {
		return "", err
	}
	before, after := h.Wiki.Catalog.LinksOf(template), h.Wiki.Catalog.LinksOf(name)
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
// is returned unchanged. A title that only names the template, such as "Minutes (template)", is always replaced: by
// the page's name if title is empty.
func (h *Handler) withTemplateTitle(ctx context.Context, text string, template, name page.Name, title string) (string, error) {
	outline, err := h.Wiki.Markdown.Outline(ctx, []byte(text))
	if err != nil {
		return text, err
	}
	if outline.Title != template.Title() && strings.Contains(outline.Title, title) {
		return text, nil
	}
	titled, err := rename.SetTitle(ctx, h.Wiki.Markdown, []byte(text), name, cmp.Or(title, name.Title()))
	return string(titled), err
}
