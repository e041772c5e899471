package reading

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog/stamp"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/render"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/ui/viewcache"
	"github.com/erwik/erwik/wiki/web"
)

// Cache holds the whole responses of recently viewed pages, for all readers. It is safe for concurrent use.
//
// A response is kept in two layers, because one new page changes the menu of every other page. The frame is the
// template's output, with gaps for the text, the menu and the search form. The view fills the gaps, and is cheap to
// make again when only the menu has changed.
type Cache struct {
	views *viewCache
	forms *lru.Cache[formKey, string] // the HTML of search forms
}

// NewCache returns an empty Cache that keeps about maxBytes of responses.
func NewCache(maxBytes int) *Cache {
	return &Cache{
		views: viewcache.New[viewKey, frameInputs, layout.MenuState](maxBytes),
		forms: lru.New[formKey, string](keptForms, nil),
	}
}

// Clear drops all cached responses. Call it after an erasure, so that erased content does not stay in memory.
func (c *Cache) Clear() { c.views.Clear() }

// viewKey is the cache key of a response. It must hold everything about a request that affects the HTML: the page, and
// the reader's rights, identity and language. Otherwise one reader could get another reader's response.
type viewKey struct {
	name     page.Name
	scope    string // identifies what the reader may see
	reader   layout.Reader
	mayWrite bool
	lang     i18n.Language
}

// These are the generic types of package viewcache, with the key and the inputs that this package uses.
type (
	viewCache   = viewcache.Cache[viewKey, frameInputs, layout.MenuState]
	cachedView  = viewcache.View[frameInputs, layout.MenuState]
	cachedFrame = viewcache.Frame[frameInputs]
)

// frameInputs records the data from which a cached frame was built. Edits do not remove frames from the cache; instead,
// isFrameCurrent checks these inputs before each use.
type frameInputs struct {
	text *render.Text

	// These are compared at each view.
	site    layout.SiteState
	rules   <-chan struct{}
	latest  storage.Hash
	spread  spread
	waiting []page.Name
	review  calendar.Date // zero if the page has none
	overdue bool

	// These are compared, with the heads and the text, after a stamp says that one was touched.
	stamps    *stamp.Inputs
	folders   []web.Link
	closed    bool
	backlinks *web.Backlinks
}

// viewKey returns the key under which the response to r, a request for the named page, is cached for this reader.
func (h *Articles) viewKey(r *http.Request, name page.Name) viewKey {
	return viewKey{name, h.wiki.Principal.Reads.Key(), h.layout.Reader(r), h.layout.MayWrite(r, name), h.lang}
}

// ServeCached answers r with the cached response for the named page, and reports whether it did. If only the tree of
// pages has changed since, it puts a new menu into the cached HTML. If there is no valid entry, it writes nothing, and
// the caller goes on to [Handler.Page]. r must have no query. name need not be validated, since only valid names are
// cached.
func (h *Articles) ServeCached(w http.ResponseWriter, r *http.Request, name page.Name) bool {
	key := h.viewKey(r, name)
	v, found := h.cache.views.Get(key)
	if !found || v.Inputs.overdue != isOverdue(r, v.Inputs.review) || !h.isFrameCurrent(r.Context(), name, &v.Inputs) {
		return false
	}
	if v.State != h.layout.Menu().State() {
		var err error
		v, err = h.cacheView(key, v.Frame)
		if err != nil {
			return false // the caller meets it again, and reports it
		}
	}
	h.cache.views.Send(w, r, v)
	return true
}

// isFrameCurrent reports whether the cached HTML of the named page, apart from its menu and search form, may still be
// served. f records the data from which that HTML was built.
//
// Cheap inputs, such as the state of the mesh and of the rights, are compared at each call. The page's latest commits,
// links, breadcrumbs and backlinks cost reads, so they are compared only if the change counters in f.stamps say that
// one may have changed. If all turn out equal, f.stamps records the check, and the next call is cheap again. A failed
// read counts as a change.
func (h *Articles) isFrameCurrent(ctx context.Context, name page.Name, f *frameInputs) bool {
	if f.site != h.layout.SiteState() || f.spread != h.spreadOf(f.latest) || h.renderer.HasNewFileState(f.text) {
		return false
	}
	if f.rules != h.wiki.RightsChanged() || f.text.LineBreaks != h.wiki.LineBreaks() || f.text.Erasures != h.wiki.Pages.Erasures().Now().Serial {
		return false
	}
	if !slices.Equal(f.waiting, h.wiki.WaitingEdits(name)) {
		return false
	}
	now := h.wiki.Catalog.Stamps().Now()
	if f.stamps.Unchanged() {
		return true
	}
	heads, err := h.wiki.Store.Heads(name.Path())
	isSame := func(a storage.Head, b storage.Hash) bool { return a.Hash == b }
	if err != nil || !slices.EqualFunc(heads, f.text.Heads, isSame) || !h.renderer.IsCurrent(f.text) {
		return false
	}
	if !slices.Equal(f.folders, h.layout.Titles().Breadcrumbs(name)) || f.closed != h.wiki.Readers.IsClosed(string(name)) {
		return false
	}
	backlinks, err := h.backlinks(ctx, name)
	if err != nil || !sameBacklinks(backlinks, f.backlinks) {
		return false
	}
	f.stamps.Confirm(now)
	return true
}

// sameBacklinks reports whether a and b would show the same box "Linked from". Either may be nil, which means no box.
func sameBacklinks(a, b *web.Backlinks) bool {
	return a == b || a != nil && b != nil && a.More == b.More && slices.Equal(a.Items, b.Items)
}

// serveAndCache builds the response for the page p with its rendered text, caches the response, and sends it. Apart
// from the reader and the language, nothing in the request may affect the response; a notice that comes from the query,
// for example, would be shown again to later requests.
func (h *Articles) serveAndCache(w http.ResponseWriter, r *http.Request, p *page.Page, text *render.Text) error {
	frame, err := h.newFrame(r, p, text)
	if err != nil {
		return err
	}
	v, err := h.cacheView(h.viewKey(r, p.Name), frame)
	if err != nil {
		return err
	}
	h.cache.views.Send(w, r, v)
	return nil
}

// newFrame runs the template for the page p, and returns the HTML for the cache, together with the data from which it
// was built. The HTML has placeholders for the menu and the search form, which change more often than the page, and for
// text, the rendered Markdown, which many readers share.
func (h *Articles) newFrame(r *http.Request, p *page.Page, text *render.Text) (*cachedFrame, error) {
	f := frameInputs{
		text: text, site: h.layout.SiteState(), rules: h.wiki.RightsChanged(),
		latest: p.Latest.Hash, spread: h.spreadOf(p.Latest.Hash), waiting: h.wiki.WaitingEdits(p.Name),
	}
	var err error
	f.backlinks, err = h.backlinks(r.Context(), p.Name)
	if err != nil {
		return nil, err
	}
	f.stamps = h.inputsOf(p.Name, &f)
	chrome := h.layout.BareChrome(r, p.Name.Title())
	h.layout.DescribePage(chrome, r, p.Name, "")
	f.site.Fill(chrome, h.lang)
	chrome.Pages, chrome.Tree, chrome.Backlinks = -1, viewcache.Gap, f.backlinks
	show, err := h.withoutBody(r, chrome, p, text.Doc)
	if err != nil {
		return nil, err
	}
	show.Body, show.Onward = viewcache.Gap, viewcache.Gap
	f.closed, f.folders = chrome.Closed, chrome.Folders
	f.review, f.overdue = show.Review.Due, show.Overdue
	html := bytes.NewBuffer(make([]byte, 0, usualFrameBytes))
	err = h.layout.Write(html, screens.Page(show))
	if err != nil {
		return nil, err
	}
	frame, err := viewcache.NewFrame(html.Bytes(), text.Doc.HTML, f)
	if err != nil {
		return nil, fmt.Errorf("cache the view of %q: %w", p.Name, err)
	}
	return frame, nil
}

// usualFrameBytes is the initial size of the buffer for a frame's HTML, which spares the buffer from growing in many
// steps.
const usualFrameBytes = 8 << 10

// inputsOf returns the change counters that tell cheaply whether the cached HTML of the named page may be outdated; f
// is the data from which it is built. They cover the page itself, the pages that it links to or embeds, its folders,
// and the pages in its box "Linked from". Some of that data was read before the counters, so a change in between could
// be missed. The result therefore reports a change at first, which forces a full comparison on the first cache hit.
func (h *Articles) inputsOf(name page.Name, f *frameInputs) *stamp.Inputs {
	inputs := h.wiki.Catalog.Stamps().Inputs(0)
	inputs.Include(f.text.Trace.Targets)
	inputs.Include(f.text.Trace.Pages)
	inputs.Add(stamp.Heads, string(name))
	inputs.Add(stamp.Around, string(name))
	for folder := name.Folder(); folder != ""; folder = page.Name(folder).Folder() {
		inputs.Add(stamp.Around, folder) // for its title
	}
	if f.backlinks != nil {
		for _, from := range f.backlinks.Items {
			linking, _ := url.PathUnescape(from.URL[1:]) // LinkItems has escaped it
			inputs.Add(stamp.Heads, linking)             // for the words around its link
		}
	}
	return inputs
}

// cacheView completes frame, a page's HTML with placeholders for the menu, the search form and the links to other pages
// of the tree, by inserting the present ones. They are kept apart because they change with every new page. It caches the
// finished response under key, and returns it.
func (h *Articles) cacheView(key viewKey, frame *cachedFrame) (*cachedView, error) {
	state := h.layout.Menu().State() // before the names are looked at
	menu := h.layout.Menu().HTML(string(key.name))
	form, err := h.searchForm(h.wiki.Catalog.Count(""))
	if err != nil {
		return nil, err
	}
	onward := h.layout.Menu().Onward(key.name)
	navigation := viewcache.Navigation[layout.MenuState]{State: state, SearchForm: form, Menu: string(menu), Onward: string(onward)}
	return h.cache.views.Put(key, frame, navigation), nil
}

// keptForms is how many search forms are cached. There are several, because the form mentions the number of pages,
// which differs between readers with different rights.
const keptForms = 256

// formKey is the cache key of a search form, whose HTML depends only on the number of pages that it mentions and on the
// language.
type formKey struct {
	pages int
	lang  i18n.Language
}

// searchForm returns the HTML of the search form on every page, which mentions the number of pages that the reader can
// search. The HTML is cached, so that refreshing many responses after a new page runs the template only once.
func (h *Articles) searchForm(pages int) (string, error) {
	if form, found := h.cache.forms.Get(formKey{pages, h.lang}); found {
		return form, nil
	}
	var form strings.Builder
	if err := h.layout.Write(&form, screens.SearchForm(&web.Chrome{Pages: pages})); err != nil {
		return "", err
	}
	h.cache.forms.Put(formKey{pages, h.lang}, form.String(), 1)
	return form.String(), nil
}
