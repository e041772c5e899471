// Package render turns the Markdown of pages into HTML for the screens of the web interface. Package markdown does the
// conversion. This package resolves links as one reader sees the wiki, limits how many texts are rendered at once, and
// caches the current text of each page.
//
// The HTML of a page depends on other pages, which it may link to or embed, and on the reader's rights. So cached texts
// are keyed by rights and language, and are checked against their inputs at each use.
package render

import (
	"bytes"
	"context"
	"fmt"
	"html/template"
	"time"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

type Renderer struct {
	principal  *route.Principal // the reader
	pages      *page.Service
	catalog    *catalog.Catalog
	markdown   *markdown.Renderer
	lineBreaks func() bool // whether single line breaks are shown
	previews   *limit.Requests
	rights     rightsWatcher
	lang       i18n.Language
	cache      *Cache
}

type rightsWatcher interface {
	RightsChanged() <-chan struct{}
}

func New(wiki *server.Server, lang i18n.Language, cache *Cache) Renderer {
	return Renderer{
		principal:  &wiki.Principal,
		pages:      wiki.Pages,
		catalog:    wiki.Catalog,
		markdown:   wiki.Markdown,
		lineBreaks: wiki.LineBreaks,
		previews:   wiki.Limits.Previews,
		rights:     wiki,
		lang:       lang,
		cache:      cache,
	}
}

// renderFunc is one of the methods of markdown.Renderer.
type renderFunc func(context.Context, []byte, markdown.Links) (*markdown.Document, error)

// Whole renders a text of a page that no cache keeps.
func (r Renderer) Whole(ctx context.Context, name page.Name, text []byte) (*markdown.Document, error) {
	r.awaitCatalog(ctx)
	return r.renderLimited(ctx, text, r.catalog.LinksOf(name), r.markdown.Render)
}

// Part renders a text of a page that no cache keeps.
func (r Renderer) Part(ctx context.Context, name page.Name, text []byte) (*markdown.Document, error) {
	r.awaitCatalog(ctx)
	return r.renderLimited(ctx, text, r.catalog.LinksOf(name), r.markdown.RenderPart)
}

// Preview renders a text that its author has not saved yet.
func (r Renderer) Preview(ctx context.Context, client string, name page.Name, text string) (template.HTML, error) {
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

// catalogWait is how long a page waits for the names of all pages after a start. Without
// them, short links look as if their pages were missing.
const catalogWait = 500 * time.Millisecond

func (r Renderer) awaitCatalog(ctx context.Context) {
	select {
	case <-r.catalog.Loaded():
	case <-time.After(catalogWait):
	case <-ctx.Done():
	}
}

// renderLimited renders Markdown once the limiter allows it.
func (r Renderer) renderLimited(ctx context.Context, text []byte, links markdown.Links, render renderFunc) (*markdown.Document, error) {
	select {
	case r.cache.renders <- struct{}{}:
		defer func() { <-r.cache.renders }()
	case <-ctx.Done():
		return nil, fmt.Errorf("render %q: %w", links.Page(), ctx.Err())
	}
	return r.renderUnlimited(ctx, text, links, render)
}

// renderUnlimited renders Markdown; the caller has limited it.
func (r Renderer) renderUnlimited(ctx context.Context, text []byte, links markdown.Links, render renderFunc) (*markdown.Document, error) {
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

// translateDocument replaces the few words that the renderer adds to a text.
func (r Renderer) translateDocument(doc *markdown.Document) {
	if r.lang == i18n.English {
		return
	}
	for _, own := range [][3]string{
		{"<summary>", i18n.Mark("Properties"), "</summary>\n<dl>"},
		{"<summary>", i18n.Mark("Properties"), "</summary>\n<pre>"},
		{`<input aria-label="`, i18n.Mark("Done"), `"`},
		{` title="`, i18n.Mark("Ambiguous link: it could also mean"), " "},
		{`<p class="notice">`, i18n.Mark("This page is too complex to format, so it is shown as plain text."), "</p>"},
	} {
		translated := own[0] + template.HTMLEscapeString(r.lang.T(own[1])) + own[2]
		doc.HTML = bytes.ReplaceAll(doc.HTML, []byte(own[0]+own[1]+own[2]), []byte(translated))
	}
}
