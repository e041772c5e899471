package render

import (
	"context"
	"slices"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog/stamp"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/ui/media"
)

// Cache holds what the renderers of all readers share: the recently rendered texts of pages, and the slots that limit
// concurrent rendering. It is safe for concurrent use.
type Cache struct {
	rendered *lru.Cache[textKey, *Text]
	renders  chan struct{} // a semaphore: holds one element for each text that is being rendered
}

// NewCache returns an empty Cache that keeps about maxBytes of rendered texts, and lets maxRenders texts be rendered at
// once.
func NewCache(maxBytes, maxRenders int) *Cache {
	return &Cache{
		rendered: lru.New[textKey, *Text](maxBytes, nil),
		renders:  make(chan struct{}, maxRenders),
	}
}

// Clear drops all rendered texts. Call it after an erasure, so that erased content does not stay in memory.
func (c *Cache) Clear() { c.rendered.Clear() }

// Size returns how many rendered texts the cache holds, and their estimated size in bytes, for the node's metrics.
func (c *Cache) Size() (texts, bytes int) { return c.rendered.Cost() }

// textKey is the cache key of a page's rendered text. Readers share a text only if they have the same rights to read
// and the same language, because links, embeds and labels depend on both.
type textKey struct {
	name  page.Name
	scope string // identifies what the reader may see
	lang  i18n.Language
}

// Text is the rendered text of a page, together with the inputs that decide whether it is still valid. Requests share a
// Text, and must not modify its document.
type Text struct {
	Heads      []storage.Hash     // the commits from which the page's text came
	Doc        *markdown.Document // the rendered text
	Trace      stamp.Trace        // the names that were looked up for links and embeds
	LineBreaks bool               // the setting for single line breaks at the time
	Erasures   uint64             // the serial number of the erasures before the page was read
	files      media.Inputs       // the revisions and shapes of the files that the text shows
	rules      <-chan struct{}    // closed when rights change, on which embeds and links to missing pages depend
}

// Page returns the rendered text of the page p. It uses the cached text if that was made from the same versions of p,
// nothing was erased since, and [Renderer.IsCurrent] finds its links and embeds unchanged. Otherwise it renders the
// text and caches it.
//
// erasures is a counter that changes when an admin erases content; the caller must read it before p. If an erasure
// happens in between, the entry then has the old number, and later requests do not get the erased text.
func (r Renderer) Page(ctx context.Context, p *page.Page, erasures uint64) (*Text, error) {
	if e, ok := r.cache.rendered.Get(textKey{p.Name, r.principal.Reads.Key(), r.lang}); ok && e.Erasures == erasures && slices.Equal(e.Heads, p.Heads) && r.IsCurrent(e) {
		return e, nil
	}
	r.AwaitCatalog(ctx)
	stamps := r.catalog.Stamps()
	now := stamps.Now() // like the settings, before the links are looked at
	e := &Text{
		Heads: p.Heads, Erasures: erasures, LineBreaks: r.lineBreaks(), rules: r.rights.RightsChanged(),
		Trace: stamp.Trace{Targets: stamps.Inputs(now), Pages: stamps.Inputs(now)},
	}
	doc, err := r.renderLimited(ctx, p.Text, r.catalog.TracedLinksOf(p.Name, e.Trace), r.withFiles(r.converter().Render, &e.files))
	if err != nil {
		return nil, err
	}
	e.Doc = doc
	cost := 1024 + len(doc.HTML) + e.files.Bytes()
	for name, exists := range doc.Pages {
		if !exists {
			e.Trace.Targets.AddRules()
		}
		cost += 128 + len(name)
	}
	r.cache.rendered.Put(textKey{p.Name, r.principal.Reads.Key(), r.lang}, e, cost)
	return e, nil
}

// IsCurrent reports whether the cached text e is still right as far as other pages and settings go: its links resolve
// as before, the linked pages still exist or are still missing, and the embedded pages and files, the relevant rights and the
// setting for line breaks are unchanged. The caller must check that the page itself is unchanged, and that no content
// was erased.
//
// Usually in-memory change counters prove this without a read of the store. If they say that a linked or embedded page
// may have changed, IsCurrent compares all those pages, and records a success so that the next call is cheap again.
func (r Renderer) IsCurrent(e *Text) bool {
	if e.LineBreaks != r.lineBreaks() || e.Trace.Targets.HasRules() && e.rules != r.rights.RightsChanged() || !e.Trace.Targets.Unchanged() {
		return false
	}
	if r.HasNewFileState(e) {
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
	if r.media.HasNewRevision(e.files) {
		return false
	}
	e.Trace.Pages.Confirm(now)
	return true
}

// HasNewFileState reports whether a picture has arrived, or a file was opened or closed, since e was rendered. No change
// counter tells of that, so a cache that skips [Renderer.IsCurrent] while its counters stand still must ask this.
func (r Renderer) HasNewFileState(e *Text) bool { return r.media.HasNewState(e.files) }
