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

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/media"
)

// Renderer renders Markdown for one reader in one language. Links and embeds reveal only pages that the reader may
// read. A Renderer is immutable, and cheap enough to make for each request.
type Renderer struct {
	principal  *authz.Principal // the reader
	pages      *page.Service
	catalog    *catalog.Catalog
	markdown   *markdown.Renderer
	media      media.Presenter
	lineBreaks func() bool // whether single line breaks are shown
	previews   *limit.Requests
	rights     rightsWatcher
	lang       i18n.Language
	cache      *Cache
}

// rightsWatcher tells when access rights change. RightsChanged returns the same channel until the next change, so
// comparing two results shows whether a change lay between the calls.
type rightsWatcher interface {
	RightsChanged() <-chan struct{}
}

// New returns a renderer for one user, in the language lang. The wiki argument is that user's view.
// All renderers of one wiki must get the same cache, since it also limits how many work at once.
func New(wiki *server.View, lang i18n.Language, cache *Cache, shapes media.Shapes) Renderer {
	return Renderer{
		principal:  &wiki.Principal,
		pages:      wiki.Pages,
		catalog:    wiki.Catalog,
		markdown:   wiki.Markdown,
		media:      media.Presenter{Files: wiki.Pages, Shapes: shapes, Claims: wiki, Lang: lang},
		lineBreaks: wiki.LineBreaks,
		previews:   wiki.Limits.Previews,
		rights:     wiki,
		lang:       lang,
		cache:      cache,
	}
}

// renderFunc converts Markdown to HTML, as [markdown.Renderer.Render] and [markdown.Renderer.RenderPart] do.
type renderFunc func(context.Context, []byte, markdown.Links) (*markdown.Document, error)

// converter returns the renderer of Markdown with the wiki's present setting for line breaks.
func (r Renderer) converter() *markdown.Renderer { return r.markdown.WithLineBreaks(r.lineBreaks()) }

// withFiles returns a function that calls render, and then shows the files of the result as what they are. If inputs
// is not nil, it gets the facts about files on which the HTML depends.
func (r Renderer) withFiles(render renderFunc, inputs *media.Inputs) renderFunc {
	return func(ctx context.Context, text []byte, links markdown.Links) (*markdown.Document, error) {
		doc, err := render(ctx, text, links)
		if err != nil {
			return nil, err
		}
		used := r.media.Present(doc)
		if inputs != nil {
			*inputs = used
		}
		return doc, nil
	}
}

// Whole renders text as the main content of a screen, and resolves its links as if text stood on the named page. The
// result is not cached, which suits texts that are seldom read, such as old versions.
func (r Renderer) Whole(ctx context.Context, name page.Name, text []byte) (*markdown.Document, error) {
	r.AwaitCatalog(ctx)
	return r.renderLimited(ctx, text, r.catalog.LinksOf(name), r.withFiles(r.converter().Render, nil))
}

// Part renders text as one of several texts on a screen, such as one version in a conflict. Its elements get no HTML
// ids, since ids could repeat. Links are resolved as if text stood on the named page. The result is not cached.
func (r Renderer) Part(ctx context.Context, name page.Name, text []byte) (*markdown.Document, error) {
	r.AwaitCatalog(ctx)
	return r.renderLimited(ctx, text, r.catalog.LinksOf(name), r.withFiles(r.converter().RenderPart, nil))
}

// Preview renders text, an unsaved draft of the named page. Previews have their own concurrency limiter, with a quota
// for each client, so that they cannot hold up ordinary page views. Preview fails if the limiter refuses the call.
func (r Renderer) Preview(ctx context.Context, client string, name page.Name, text string) (template.HTML, error) {
	r.AwaitCatalog(ctx)
	leave, err := r.previews.Enter(ctx, client)
	if err != nil {
		return "", fmt.Errorf("preview %q: %w", name, err)
	}
	defer leave()
	doc, err := r.renderUnlimited(ctx, []byte(text), r.catalog.LinksOf(name), r.withFiles(r.converter().Render, nil))
	if err != nil {
		return "", err
	}
	return template.HTML(doc.Whole()), nil
}

// catalogWait is how long a page waits for the names of all pages after a start. Without
// them, short links look as if their pages were missing.
const catalogWait = 500 * time.Millisecond

// AwaitCatalog waits until the catalog knows the names of all pages, but no longer than catalogWait or until ctx ends.
// It blocks only just after the node's start, when a short link such as [[Plan]] would otherwise be shown as missing.
func (r Renderer) AwaitCatalog(ctx context.Context) {
	select {
	case <-r.catalog.Loaded():
	case <-time.After(catalogWait):
	case <-ctx.Done():
	}
}

// Enter waits for a semaphore that limits concurrent renderings, so that expensive pages cannot occupy all processors.
// It fails if ctx ends while it waits. Call leave after the work, and render nothing else before that.
func (r Renderer) Enter(ctx context.Context) (leave func(), err error) {
	select {
	case r.cache.renders <- struct{}{}:
		return func() { <-r.cache.renders }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// renderLimited converts Markdown text to HTML with the given render function and link resolver, after [Renderer.Enter].
func (r Renderer) renderLimited(ctx context.Context, text []byte, links markdown.Links, render renderFunc) (*markdown.Document, error) {
	leave, err := r.Enter(ctx)
	if err != nil {
		return nil, fmt.Errorf("render %q: %w", links.Page(), err)
	}
	defer leave()
	return r.renderUnlimited(ctx, text, links, render)
}

// renderUnlimited converts Markdown text to HTML with the given render function and link resolver. It translates the
// labels that the conversion adds. It does not limit concurrency, so the caller must
// have passed the limiter for renderings or for previews.
func (r Renderer) renderUnlimited(ctx context.Context, text []byte, links markdown.Links, render renderFunc) (*markdown.Document, error) {
	doc, err := render(ctx, text, links)
	if err != nil {
		return nil, fmt.Errorf("render %q: %w", links.Page(), err)
	}
	r.translateDocument(doc)
	return doc, nil
}

// translateDocument replaces, in the HTML of doc, the few English labels that package markdown adds, such as
// "Properties", with the reader's language. Each label is matched together with its markup, so the same word in the
// author's prose stays.
func (r Renderer) translateDocument(doc *markdown.Document) {
	if r.lang == i18n.English {
		return
	}
	for _, own := range [][3]string{
		{"<summary>", i18n.Mark("Properties"), "</summary>\n<dl>"},
		{"<summary>", i18n.Mark("Properties"), "</summary>\n<pre>"},
		{`<input aria-label="`, i18n.Mark("Done"), `"`},
		{` title="`, i18n.Mark("Ambiguous link: it could also mean"), " "},
		{`<p class="callout warn">`, i18n.Mark("This embedded page has several versions. Open it to check them."), "</p>"},
		{`<p class="notice">`, i18n.Mark("This page is too complex to format, so it is shown as plain text."), "</p>"},
	} {
		translated := own[0] + template.HTMLEscapeString(r.lang.T(own[1])) + own[2]
		doc.HTML = bytes.ReplaceAll(doc.HTML, []byte(own[0]+own[1]+own[2]), []byte(translated))
	}
}
