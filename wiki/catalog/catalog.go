package catalog

import (
	"context"
	"iter"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/google/btree"

	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// Catalog is the list of all pages and files. Its methods may be called concurrently.
// It starts no goroutine.
type Catalog struct {
	pages         *page.Service
	reads, writes *route.Scope // see Within
	// Watch gets each page that is entered. It may only be set before Load.
	Watch func(*page.Page)
	// Readers is asked before a move or a link takes text to another name. It is nil without access rules.
	Readers *scoped.Readers
	*entries
}

// entries is the state that all views of a catalog share.
type entries struct {
	whole    *Catalog // the view that hides nothing
	markdown *markdown.Renderer
	loaded   chan struct{} // closed when all pages were read
	contexts *lru.Cache[linkID, string]
	names    atomic.Uint64 // changes when a name or an alias comes or goes

	mu      sync.RWMutex  // guards all below
	reached uint64        // position in the change feed
	news    chan struct{} // closed when reached changes
	index
	graph
	ordered *btree.BTreeG[*entry]
	tags    map[string]*tag
	folders map[string]int // how many pages lie below
}

// maxTitle is how much of a title is kept, in bytes.
const maxTitle = 200

// entry is a page, or a file with its name below [page.FilesFolder].
type entry struct {
	name    string
	key     string // the order of pages
	title   string
	aliases []string
	tags    []string
	links   []link
	leads   []lead // where the links lead, each name once and in their order
}

// link is what the catalog keeps of a [markdown.Reference], in less than a third of its size.
type link struct {
	text  string // the target, then the label
	label int32  // where the label begins
	wiki  bool
}

func (l link) reference() markdown.Reference {
	return markdown.Reference{Target: l.text[:l.label], Label: l.text[l.label:], Wiki: l.wiki}
}

// New returns an empty catalog. Give it the changes of pages with [Catalog.Apply], and
// their positions with [Catalog.Reach].
func New(pages *page.Service, renderer *markdown.Renderer) *Catalog {
	c := &Catalog{pages: pages}
	c.entries = &entries{
		whole: c, markdown: renderer, loaded: make(chan struct{}), news: make(chan struct{}),
		contexts: lru.New[linkID, string](contextBytes, nil),
		index:    newIndex(), graph: newGraph(),
		ordered: btree.NewG(32, func(a, b *entry) bool { return a.key < b.key }),
		tags:    make(map[string]*tag), folders: make(map[string]int),
	}
	return c
}

// Names returns a number that changes whenever links could lead elsewhere.
func (c *Catalog) Names() uint64 { return c.names.Load() }

// Heading returns the title of a page, or "" if that only repeats its name.
func (c *Catalog) Heading(name page.Name) string {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if e := c.byName[string(name)]; e != nil && !c.hides(e) && !strings.EqualFold(e.title, name.Title()) {
		return e.title
	}
	return ""
}

// Apply enters a page or file that has changed.
func (c *Catalog) Apply(ctx context.Context, p *page.Page) error {
	name := string(p.Name)
	if !p.File && c.Watch != nil {
		c.Watch(p)
	}
	if !p.Live {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.remove(c.byName[name])
		return nil
	}
	e := &entry{name: name, key: orderOf(name), title: p.Name.Title()}
	if !p.File {
		outline, err := c.markdown.Outline(ctx, p.Text)
		if err != nil {
			return err
		}
		if outline.Title != "" {
			e.title = strings.ToValidUTF8(outline.Title[:min(len(outline.Title), maxTitle)], "")
		}
		e.aliases, e.tags = outline.Properties.Aliases, outline.Tags()
		e.links = make([]link, len(outline.Links))
		for i, l := range outline.Links {
			e.links[i] = link{l.Target + l.Label, int32(len(l.Target)), l.Wiki}
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	old := c.byName[name]
	if old != nil && slices.Equal(old.aliases, e.aliases) {
		c.unlink(old)
		old.title, old.tags, old.links = e.title, e.tags, e.links
		c.link(old)
	} else {
		c.remove(old)
		c.add(e)
	}
	return nil
}

// add enters a new page. The caller holds the lock.
func (c *Catalog) add(e *entry) {
	c.relist(e.name, func() { c.index.add(e) })
	c.turn(e)
	if !e.isFile() {
		c.ordered.ReplaceOrInsert(e)
		c.count(e.name, 1)
	}
	c.link(e)
}

// remove forgets a page. The caller holds the lock.
func (c *Catalog) remove(e *entry) {
	if e == nil {
		return
	}
	c.unlink(e)
	for _, from := range c.linked[e.name] { // also by an old name
		c.stale[from] = true
	}
	c.setLeads(e, nil)
	delete(c.stale, e)
	c.relist(e.name, func() { c.index.remove(e) })
	c.turn(e)
	if !e.isFile() {
		c.ordered.Delete(e)
		c.count(e.name, -1)
	}
}

// turn notes that links can lead elsewhere, since a page has come or gone.
func (c *Catalog) turn(e *entry) {
	for _, key := range keysOf(e) {
		c.staleKeys[key] = true
	}
	c.names.Add(1)
}

// count adds n to all folders of a page.
func (c *Catalog) count(name string, n int) {
	for i := range len(name) {
		if name[i] == '/' {
			if c.folders[name[:i]] += n; c.folders[name[:i]] == 0 {
				delete(c.folders, name[:i])
			}
		}
	}
	c.folders[""] += n
}

// link enters the tags and links of a page.
func (c *Catalog) link(e *entry) {
	c.stale[e] = true
	for _, l := range e.links {
		for _, key := range linkKeys(l.reference()) {
			insert(c.linking, key, e, nameOrder)
		}
	}
	for name := range e.allTags() {
		key := strings.ToLower(name)
		if c.tags[key] == nil {
			c.tags[key] = &tag{name: name, pages: make(map[*entry]bool)}
		}
		c.tags[key].pages[e] = true
	}
}

// unlink forgets the tags and links of a page.
func (c *Catalog) unlink(e *entry) {
	for _, l := range e.links {
		for _, key := range linkKeys(l.reference()) {
			drop(c.linking, key, e, nameOrder)
		}
	}
	for name := range e.allTags() {
		key := strings.ToLower(name)
		if t := c.tags[key]; t != nil {
			if delete(t.pages, e); len(t.pages) == 0 {
				delete(c.tags, key)
			}
		}
	}
}

// allTags yields the tags of a page. One with team/alpha has team, too.
func (e *entry) allTags() iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, name := range e.tags {
			for ; name != ""; name = name[:max(0, strings.LastIndexByte(name, '/'))] {
				if !yield(name) {
					return
				}
			}
		}
	}
}

func (e *entry) isFile() bool { return strings.HasPrefix(e.name, page.FilesFolder) }
