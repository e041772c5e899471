package html

import (
	"context"
	"fmt"
	"html/template"
	"net/http"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/internal/stamp"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// Preview serves the API call that renders an unsaved text.
func (h *editingHandler) Preview(w http.ResponseWriter, r *http.Request) error {
	var body api.PreviewRequest
	if err := h.wiki.ReadJSON(w, r, &body); err != nil {
		return err
	}
	name, err := page.ParseName(body.Path)
	if err != nil {
		return err
	}
	if len(body.Text) > page.MaxText {
		return server.ErrBodyTooLarge
	}
	html, err := h.renderer.preview(r.Context(), h.wiki.ClientOf(r), name, body.Text)
	if err != nil {
		return err
	}
	w.Header().Set("Cache-Control", "no-store")
	return server.AnswerJSON(w, r, http.StatusOK, api.Preview{HTML: string(html)})
}

// textKey is all that the rendered text of a page takes from its request.
type textKey struct {
	name  page.Name
	scope string // identifies what the reader may see
	lang  i18n.Language
}

// cachedPage is the text of a page as it was rendered for some heads.
type cachedPage struct {
	heads      []storage.Hash
	doc        *markdown.Document
	trace      stamp.Trace
	lineBreaks bool
	erasures   uint64          // their state before the page was read
	rules      <-chan struct{} // closed when rights change, on which embeds and links to missing pages depend
}

// document returns the rendered text of a page, from the cache if its heads and links are
// the same as then.
func (r textRenderer) document(ctx context.Context, p *page.Page, erasures uint64) (*cachedPage, error) {
	if e, ok := r.cache.rendered.Get(textKey{p.Name, r.principal.Reads.Key(), r.lang}); ok && e.erasures == erasures && slices.Equal(e.heads, p.Heads) && r.isCurrent(e) {
		return e, nil
	}
	r.awaitCatalog(ctx)
	stamps := r.catalog.Stamps()
	now := stamps.Now() // like the settings, before the links are looked at
	e := &cachedPage{
		heads: p.Heads, erasures: erasures, lineBreaks: r.lineBreaks(), rules: r.rights.RightsChanged(),
		trace: stamp.Trace{Targets: stamps.Inputs(now), Pages: stamps.Inputs(now)},
	}
	doc, err := r.renderLimited(ctx, p.Text, r.catalog.TracedLinksOf(p.Name, e.trace), r.markdown.Render)
	if err != nil {
		return nil, err
	}
	e.doc = doc
	cost := 1024 + len(doc.HTML)
	for name, exists := range doc.Pages {
		if !exists {
			e.trace.Targets.AddRules()
		}
		cost += 128 + len(name)
	}
	r.cache.rendered.Put(textKey{p.Name, r.principal.Reads.Key(), r.lang}, e, cost)
	return e, nil
}

// isCurrent reports whether the links of a text lead where they did, whether those pages still exist,
// or still do not, and whether embedded pages are unchanged.
func (r textRenderer) isCurrent(e *cachedPage) bool {
	if e.lineBreaks != r.lineBreaks() || e.trace.Targets.HasRules() && e.rules != r.rights.RightsChanged() || !e.trace.Targets.Unchanged() {
		return false
	}
	if e.trace.Pages.Unchanged() {
		return true
	}
	now := r.catalog.Stamps().Now()
	for name, existed := range e.doc.Pages {
		if r.pages.Leads(name) != existed {
			return false
		}
	}
	for name, version := range e.doc.Embedded {
		if r.pages.Version(page.Name(name)) != version {
			return false
		}
	}
	e.trace.Pages.Confirm(now)
	return true
}

// renderFunc is one of the methods of markdown.Renderer.
type renderFunc func(context.Context, []byte, markdown.Links) (*markdown.Document, error)

// renderWhole renders a text of a page that no cache keeps.
func (r textRenderer) renderWhole(ctx context.Context, name page.Name, text []byte) (*markdown.Document, error) {
	r.awaitCatalog(ctx)
	return r.renderLimited(ctx, text, r.catalog.LinksOf(name), r.markdown.Render)
}

// renderPart renders a text of a page that no cache keeps.
func (r textRenderer) renderPart(ctx context.Context, name page.Name, text []byte) (*markdown.Document, error) {
	r.awaitCatalog(ctx)
	return r.renderLimited(ctx, text, r.catalog.LinksOf(name), r.markdown.RenderPart)
}

// catalogWait is how long a page waits for the names of all pages after a start. Without
// them, short links look as if their pages were missing.
const catalogWait = 500 * time.Millisecond

func (r textRenderer) awaitCatalog(ctx context.Context) {
	select {
	case <-r.catalog.Loaded():
	case <-time.After(catalogWait):
	case <-ctx.Done():
	}
}

// renderLimited renders Markdown once the limiter allows it.
func (r textRenderer) renderLimited(ctx context.Context, text []byte, links markdown.Links, render renderFunc) (*markdown.Document, error) {
	select {
	case r.cache.renders <- struct{}{}:
		defer func() { <-r.cache.renders }()
	case <-ctx.Done():
		return nil, fmt.Errorf("render %q: %w", links.Page(), ctx.Err())
	}
	return r.renderUnlimited(ctx, text, links, render)
}

// renderUnlimited renders Markdown; the caller has limited it.
func (r textRenderer) renderUnlimited(ctx context.Context, text []byte, links markdown.Links, render renderFunc) (*markdown.Document, error) {
	if r.lineBreaks() {
		ctx = markdown.WithLineBreaks(ctx)
	}
	doc, err := render(ctx, text, links)
	if err != nil {
		return nil, fmt.Errorf("render %q: %w", links.Page(), err)
	}
	r.translateDocument(doc)
	return doc, nil
}

// preview renders a text that its author has not saved yet.
func (r textRenderer) preview(ctx context.Context, client string, name page.Name, text string) (template.HTML, error) {
	r.awaitCatalog(ctx)
	leave, err := r.previews.Enter(ctx, client)
	if err != nil {
		return "", fmt.Errorf("preview %q: %w", name, err)
	}
	defer leave()
	doc, err := r.renderUnlimited(ctx, []byte(text), r.catalog.LinksOf(name), r.markdown.Render)
	if err != nil {
		return "", err
	}
	return template.HTML(doc.Whole()), nil
}

// minContents is how many headings a page needs for a table of contents.
const minContents = 3

// contentsOf returns the table of contents of a document, or nothing for a short one.
func contentsOf(doc *markdown.Document) (all []web.Heading) {
	for _, heading := range doc.Headings {
		if heading.ID != doc.TitleID && heading.Level <= 3 {
			all = append(all, web.Heading{Level: heading.Level, ID: heading.ID, Text: heading.Text})
		}
	}
	if len(all) < minContents {
		return nil
	}
	return all
}
