package render

import (
	"context"
	"slices"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/internal/stamp"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

type Cache struct {
	rendered *lru.Cache[textKey, *Text]
	renders  chan struct{} // a semaphore: holds one element for each text that is being rendered
}

func NewCache(maxBytes, maxRenders int) *Cache {
	return &Cache{
		rendered: lru.New[textKey, *Text](maxBytes, nil),
		renders:  make(chan struct{}, maxRenders),
	}
}

func (c *Cache) Clear() { c.rendered.Clear() }

func (c *Cache) Size() (texts, bytes int) { return c.rendered.Cost() }

// textKey is all that the rendered text of a page takes from its request.
type textKey struct {
	name  page.Name
	scope string // identifies what the reader may see
	lang  i18n.Language
}

// Text is the text of a page as it was rendered for some heads.
type Text struct {
	Heads      []storage.Hash
	Doc        *markdown.Document
	Trace      stamp.Trace
	LineBreaks bool
	Erasures   uint64          // their state before the page was read
	rules      <-chan struct{} // closed when rights change, on which embeds and links to missing pages depend
}

// Page returns the rendered text of a page, from the cache if its heads and links are
// the same as then.
func (r Renderer) Page(ctx context.Context, p *page.Page, erasures uint64) (*Text, error) {
	if e, ok := r.cache.rendered.Get(textKey{p.Name, r.principal.Reads.Key(), r.lang}); ok && e.Erasures == erasures && slices.Equal(e.Heads, p.Heads) && r.IsCurrent(e) {
		return e, nil
	}
	r.awaitCatalog(ctx)
	stamps := r.catalog.Stamps()
	now := stamps.Now() // like the settings, before the links are looked at
	e := &Text{
		Heads: p.Heads, Erasures: erasures, LineBreaks: r.lineBreaks(), rules: r.rights.RightsChanged(),
		Trace: stamp.Trace{Targets: stamps.Inputs(now), Pages: stamps.Inputs(now)},
	}
	doc, err := r.renderLimited(ctx, p.Text, r.catalog.TracedLinksOf(p.Name, e.Trace), r.markdown.Render)
	if err != nil {
		return nil, err
	}
	e.Doc = doc
	cost := 1024 + len(doc.HTML)
	for name, exists := range doc.Pages {
		if !exists {
			e.Trace.Targets.AddRules()
		}
		cost += 128 + len(name)
	}
	r.cache.rendered.Put(textKey{p.Name, r.principal.Reads.Key(), r.lang}, e, cost)
	return e, nil
}

// IsCurrent reports whether the links of a text lead where they did, whether those pages still exist,
// or still do not, and whether embedded pages are unchanged.
func (r Renderer) IsCurrent(e *Text) bool {
	if e.LineBreaks != r.lineBreaks() || e.Trace.Targets.HasRules() && e.rules != r.rights.RightsChanged() || !e.Trace.Targets.Unchanged() {
		return false
	}
	if e.Trace.Pages.Unchanged() {
		return true
	}
	now := r.catalog.Stamps().Now()
	for name, existed := range e.Doc.Pages {
		if r.pages.Leads(name) != existed {
			return false
		}
	}
	for name, version := range e.Doc.Embedded {
		if r.pages.Version(page.Name(name)) != version {
			return false
		}
	}
	e.Trace.Pages.Confirm(now)
	return true
}
