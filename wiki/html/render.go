package html

import (
	"context"
	"fmt"
	"html/template"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

func (h *Handler) Preview(w http.ResponseWriter, r *http.Request) error {
	var body api.PreviewRequest
	if err := h.ReadJSON(w, r, &body); err != nil {
		return err
	}
	name, err := page.ParseName(body.Path)
	if err != nil {
		return err
	}
	if len(body.Text) > page.MaxText {
		return server.ErrBodyTooLarge
	}
	html, err := h.preview(r, name, body.Text)
	if err != nil {
		return err
	}
	w.Header().Set("Cache-Control", "no-store")
	return server.AnswerJSON(w, r, http.StatusOK, api.Preview{HTML: string(html)})
}

// cachedPage is the text of a page as it was rendered for some heads.
type cachedPage struct {
	heads      []storage.Hash
	doc        *markdown.Document
	names      uint64 // state of the catalog at that time
	lineBreaks bool
	rules      <-chan struct{} // closed when rights change, on which links to missing pages depend
	hasRedLink bool
	// linked is whether the links were found current while the catalog had all changes. From then on they
	// can only change together with names.
	linked atomic.Bool
}

// document returns the rendered text of a page, from the cache if its heads and links are
// the same as then.
func (h *Handler) document(ctx context.Context, p *page.Page) (*cachedPage, error) {
	if e, ok := h.rendered.Get(h.scoped(p.Name)); ok && slices.Equal(e.heads, p.Heads) && h.isCurrent(e) {
		return e, nil
	}
	names, lineBreaks, rules := h.Catalog.Names(), h.LineBreaks(), h.RightsChanged() // before the links are looked at
	doc, err := h.renderText(ctx, p.Name, p.Text, h.Markdown.Render)
	if err != nil {
		return nil, err
	}
	e := &cachedPage{heads: p.Heads, doc: doc, names: names, lineBreaks: lineBreaks, rules: rules}
	cost := 1024 + len(doc.HTML)
	for name, exists := range doc.Pages {
		e.hasRedLink = e.hasRedLink || !exists
		cost += 128 + len(name)
	}
	h.rendered.Put(h.scoped(p.Name), e, cost)
	return e, nil
}

// isCurrent reports whether the pages linked to still exist, or still do not, and
// whether embedded pages are unchanged.
func (h *Handler) isCurrent(e *cachedPage) bool {
	position := h.settled()
	if e.names != h.Catalog.Names() || e.lineBreaks != h.LineBreaks() || e.hasRedLink && e.rules != h.RightsChanged() {
		return false
	}
	if position == 0 || !e.linked.Load() {
		for name, existed := range e.doc.Pages {
			if h.Pages.Leads(name) != existed {
				return false
			}
		}
		if position != 0 && position == h.settled() {
			e.linked.Store(true)
		}
	}
	for name, version := range e.doc.Embedded {
		if h.Pages.Version(page.Name(name)) != version {
			return false
		}
	}
	return true
}

// renderer is one of the methods of markdown.Renderer.
type renderer func(context.Context, []byte, markdown.Links) (*markdown.Document, error)

// renderText renders Markdown once the limiter allows it.
func (h *Handler) renderText(ctx context.Context, name page.Name, text []byte, render renderer) (*markdown.Document, error) {
	select {
	case h.renders <- struct{}{}:
		defer func() { <-h.renders }()
	case <-ctx.Done():
		return nil, fmt.Errorf("render %q: %w", name, ctx.Err())
	}
	return h.renderUnlimited(ctx, name, text, render)
}

// catalogWait is how long a page waits for the names of all pages after a start. Without
// them, short links look as if their pages were missing.
const catalogWait = time.Second

// renderUnlimited renders Markdown; the caller has limited it.
func (h *Handler) renderUnlimited(ctx context.Context, name page.Name, text []byte, render renderer) (*markdown.Document, error) {
	wait, cancel := context.WithTimeout(ctx, catalogWait)
	defer cancel()
	select {
	case <-h.Catalog.Loaded():
	case <-wait.Done():
	}
	if h.LineBreaks() {
		ctx = markdown.WithLineBreaks(ctx)
	}
	doc, err := render(ctx, text, h.Catalog.LinksOf(name))
	if err != nil {
		return nil, fmt.Errorf("render %q: %w", name, err)
	}
	return doc, nil
}

// preview renders a text that its author has not saved yet.
func (h *Handler) preview(r *http.Request, name page.Name, text string) (template.HTML, error) {
	leave, err := h.Limits.Previews.Enter(r.Context(), h.ClientOf(r))
	if err != nil {
		return "", fmt.Errorf("preview %q: %w", name, err)
	}
	defer leave()
	doc, err := h.renderUnlimited(r.Context(), name, []byte(text), h.Markdown.Render)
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
