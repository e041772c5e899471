package reading

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/html/internal/layout"
	"github.com/erwik/erwik/wiki/html/internal/render"
	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/internal/stamp"
	"github.com/erwik/erwik/wiki/internal/viewcache"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/web"
)

type Cache struct {
	views *viewCache
	forms *lru.Cache[formKey, string] // the HTML of search forms
}

func NewCache(maxBytes int) *Cache {
	return &Cache{
		views: viewcache.New[viewKey, frameInputs, layout.MenuState](maxBytes),
		forms: lru.New[formKey, string](keptForms, nil),
	}
}

func (c *Cache) Clear() { c.views.Clear() }

// viewKey is all that the view of a page takes from its request.
type viewKey struct {
	name     page.Name
	scope    string // identifies what the reader may see
	reader   layout.Reader
	mayWrite bool
	lang     i18n.Language
}

type (
	viewCache   = viewcache.Cache[viewKey, frameInputs, layout.MenuState]
	cachedView  = viewcache.View[frameInputs, layout.MenuState]
	cachedFrame = viewcache.Frame[frameInputs]
)

// frameInputs is what the frame of a view was made of. It is served only if these have not been touched, or after
// they were compared with the present ones.
type frameInputs struct {
	text *render.Text

	// These are compared at each view.
	surroundings layout.SiteState
	rules        <-chan struct{}
	latest       storage.Hash
	spread       spread

	// These are compared, with the heads and the text, after a stamp says that one was touched.
	stamps    *stamp.Inputs
	folders   []web.Link
	closed    bool
	backlinks *web.Backlinks
}

func (h Articles) viewKey(r *http.Request, name page.Name) viewKey {
	return viewKey{name, h.wiki.Principal.Reads.Key(), h.layout.Reader(r), h.layout.MayWrite(r, name), h.lang}
}

// ServeCached responds with the cached view of a page if that is current, and reports whether it did.
func (h Articles) ServeCached(w http.ResponseWriter, r *http.Request, name page.Name) bool {
	key := h.viewKey(r, name)
	v, found := h.cache.views.Get(key)
	if !found || !h.isFrameCurrent(r.Context(), name, &v.Inputs) {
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

func (h Articles) isFrameCurrent(ctx context.Context, name page.Name, f *frameInputs) bool {
	if f.surroundings != h.layout.SiteState() || f.spread != h.spreadOf(f.latest) {
		return false
	}
	if f.rules != h.wiki.RightsChanged() || f.text.LineBreaks != h.wiki.LineBreaks() || f.text.Erasures != h.wiki.Pages.Erasures().Now().Serial {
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

func sameBacklinks(a, b *web.Backlinks) bool {
	return a == b || a != nil && b != nil && a.More == b.More && slices.Equal(a.Items, b.Items)
}

// serveAndCache responds with a page that depends on nothing but its [viewKey] and its [frameInputs].
func (h Articles) serveAndCache(w http.ResponseWriter, r *http.Request, p *page.Page, text *render.Text) error {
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

func (h Articles) newFrame(r *http.Request, p *page.Page, text *render.Text) (*cachedFrame, error) {
	f := frameInputs{
		text: text, surroundings: h.layout.SiteState(), rules: h.wiki.RightsChanged(),
		latest: p.Latest.Hash, spread: h.spreadOf(p.Latest.Hash),
	}
	var err error
	f.backlinks, err = h.backlinks(r.Context(), p.Name)
	if err != nil {
		return nil, err
	}
	f.stamps = h.inputsOf(p.Name, &f)
	chrome := h.layout.BareChrome(r, p.Name.Title())
	h.layout.DescribePage(chrome, r, p.Name, "")
	f.surroundings.Fill(chrome, h.lang)
	chrome.Pages, chrome.Tree, chrome.Backlinks = -1, viewcache.Gap, f.backlinks
	show := h.around(r, chrome, p, text.Doc)
	show.Body = viewcache.Gap
	f.closed, f.folders = chrome.Closed, chrome.Folders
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

// usualFrameBytes spares the buffer of a frame from growing in many steps.
const usualFrameBytes = 8 << 10

// inputsOf returns the inputs of a new frame. They count as changed, because some were read long before.
func (h Articles) inputsOf(name page.Name, f *frameInputs) *stamp.Inputs {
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
			linking, _ := url.PathUnescape(from.URL[1:]) // linkItems has escaped it
			inputs.Add(stamp.Heads, linking)             // for the words around its link
		}
	}
	return inputs
}

// cacheView gives a frame the present navigation, and keeps the result.
func (h Articles) cacheView(key viewKey, frame *cachedFrame) (*cachedView, error) {
	state := h.layout.Menu().State() // before the names are looked at
	menu := h.layout.Menu().HTML(string(key.name))
	form, err := h.findForm(h.wiki.Catalog.Count(""))
	if err != nil {
		return nil, err
	}
	return h.cache.views.Put(key, frame, viewcache.Navigation[layout.MenuState]{State: state, SearchForm: form, Menu: string(menu)}), nil
}

// keptForms is for how many numbers of pages the search form is kept. Readers with other rights count others.
const keptForms = 256

type formKey struct {
	pages int
	lang  i18n.Language
}

// findForm returns the search form of a wiki with so many pages.
func (h Articles) findForm(pages int) (string, error) {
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
