package catalog

import (
	"context"
	"iter"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/internal/lib/collate"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog/snapshot"
	"github.com/erwik/erwik/wiki/catalog/stamp"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/property"
	"github.com/erwik/erwik/wiki/scoped"
)

// Catalog is the list of all pages and files. Its methods may be called concurrently.
// It starts no goroutine.
type Catalog struct {
	pages         *page.Service
	reads, writes *authz.Scope // see Within
	// Watch gets each page that is entered, except from the snapshot. It may only be set before Load.
	Watch func(*page.Page)
	// Parsed gets each page that the catalog has parsed. It may be nil, and may only be set before Load.
	Parsed func(*page.Page, *markdown.Outline)
	// Snapshot spares Load the parsing of pages. It may be nil, and may only be set before Load.
	Snapshot *snapshot.File
	// Readers is asked before a move or a link takes text to another name. It is nil without access rules.
	Readers *scoped.Readers
	*entries
}

// entries is the state that all views of a catalog share.
type entries struct {
	whole    *Catalog // the view that hides nothing
	markdown *markdown.Renderer
	loaded   chan struct{} // closed when all pages were read
	loading  atomic.Bool   // Load is running, and looks up the links itself
	waiters  atomic.Int32  // calls of await
	awaited  task.Signal   // tells of each new one
	contexts *lru.Cache[linkID, string]
	names    atomic.Uint64 // changes when a name, a title, an alias or a weight comes or goes
	stamps   *stamp.Table
	saving   sync.Mutex                 // held while the snapshot changes
	rules    atomic.Pointer[knownRules] // replaced under mu

	mu      sync.RWMutex  // guards all below
	reached uint64        // position in the change feed
	news    chan struct{} // closed when reached changes
	unsaved int           // how many pages were parsed since the snapshot
	index
	graph
	ordered *sortedSet[*entry]
	menu    *sortedSet[menuItem]
	tags    map[string]*tag
	folders map[string]int // how many pages lie below
	// files has the files by the bytes of their names, and fileFolders how many lie below each folder.
	files       *sortedSet[*entry]
	fileFolders map[string]int
	// weighted has the pages whose weights count in each folder, by name.
	weighted map[string][]*entry
	assigned taskIndex
	reviews  *sortedSet[*entry] // the pages that await one, by its date
	archived int                // how many pages are
	ofFiles  content            // stays empty
}

// maxTitle is how much of a title is kept, in bytes.
const maxTitle = 200

// entry is a page, or a file with its name below [page.FilesFolder].
type entry struct {
	name        string
	folded      string // the name in lower case; index.add sets it
	key         string // the order of pages; files have none
	title       string
	foldedTitle string // its key in index.byTitle, or "" if it has no title of its own
	depth       int32  // how many folders the name has; index.add sets it
	*content
}

// content is what the text of a page says. The files of a catalog share an empty one, since a drive has many of them.
type content struct {
	head     storage.Hash // what was parsed; zero if the page stays out of snapshots
	bars     bool         // see [markdown.Outline.EscapedBars]
	builtIn  bool         // see [page.View.Starter]
	conflict bool         // only one of its versions was parsed
	weight   weight
	aliases  []string
	tags     []string
	links    []link
	tables   []string   // see [markdown.TableSource.Written]
	tasks    *PageTasks // nil without any
	leads    []lead     // where the links lead, each name once and in their order

	properties property.Summary
}

// newEntry returns the entry of a file, or of a page that has not been parsed.
func newEntry(name page.Name) *entry {
	e := bareEntry(string(name))
	e.title = name.Title()
	if !e.isFile() {
		e.key = collate.Key(e.name)
	}
	return e
}

// bareEntry returns an entry with nothing but a name.
func bareEntry(name string) *entry { return &entry{name: name, content: &content{}} }

// link is what the catalog keeps of a [markdown.Reference], in less than half of its size.
type link struct {
	text    string // the target, then the label
	label   int32  // where the label begins
	start   int32  // where the link stands in its page
	context uint32 // checksum of the words around it
	wiki    bool
	embed   bool
}

func (l link) reference() markdown.Reference {
	return markdown.Reference{Target: l.text[:l.label], Label: l.text[l.label:], Wiki: l.wiki, Embed: l.embed}
}

// New returns an empty catalog. Give it the changes of pages with [Catalog.Apply], and
// their positions with [Catalog.Reach].
func New(pages *page.Service, renderer *markdown.Renderer) *Catalog {
	c := &Catalog{pages: pages}
	c.entries = &entries{
		whole: c, markdown: renderer, loaded: make(chan struct{}), news: make(chan struct{}),
		contexts: lru.New[linkID, string](contextBytes, nil), stamps: stamp.NewTable(),
		index: newIndex(), graph: newGraph(), assigned: newTaskIndex(),
		ordered: newSortedSet(func(a, b *entry) bool { return a.key < b.key }),
		menu:    newSortedSet(menuItem.before),
		reviews: newSortedSet(dueEarlier),
		files:   newSortedSet(func(a, b *entry) bool { return a.name < b.name }), fileFolders: make(map[string]int),
		tags: make(map[string]*tag), folders: make(map[string]int), weighted: make(map[string][]*entry),
	}
	c.rules.Store(&knownRules{})
	return c
}

// Names returns a number that changes whenever links could lead elsewhere, or the tree differ.
func (c *Catalog) Names() uint64 { return c.names.Load() }

// Stamps returns the table in which the catalog notes its changes, with all that it has entered so far.
func (c *Catalog) Stamps() *stamp.Table {
	if !c.loading.Load() {
		c.lookUpStale()
	}
	return c.stamps
}

// Heading returns the title of a page, or "" if that only repeats its name.
func (c *Catalog) Heading(name page.Name) string {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if e := c.byName[string(name)]; e != nil && !c.hides(e) && e.title != name.Title() {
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
	defer c.stamps.Touch(stamp.Heads, name)
	if !p.Live {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.remove(c.byName[name])
		return nil
	}
	e, err := c.parse(ctx, p)
	if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.put(e)
	if !e.head.IsZero() {
		c.unsaved++
	}
	return nil
}

// parse returns the entry of a live page or file.
func (c *Catalog) parse(ctx context.Context, p *page.Page) (*entry, error) {
	e := newEntry(p.Name)
	if p.File {
		return e, nil
	}
	outline, err := c.markdown.Outline(ctx, p.Text)
	if err != nil {
		return nil, err
	}
	if c.Parsed != nil {
		c.Parsed(p, outline)
	}
	if outline.Title != "" {
		e.title = clip.To(outline.Title, maxTitle)
	}
	e.aliases, e.tags = outline.Properties.Aliases, outline.Tags()
	e.tasks = tasksOf(p, outline)
	e.properties = outline.FrontMatter().Summary()
	e.bars, e.builtIn, e.conflict = outline.EscapedBars, p.Starter, p.Conflict
	e.weight.value, e.weight.isSet = outline.FrontMatter().Weight()
	e.links = make([]link, len(outline.Links))
	for i, l := range outline.Links {
		e.links[i] = link{l.Target + l.Label, int32(len(l.Target)), int32(l.Start), contextSum(outline.Context(l)), l.Wiki, l.Embed}
	}
	for _, table := range outline.Tables {
		e.tables = append(e.tables, table.Written)
	}
	if c.mayKeep(p) {
		e.head = p.Heads[0]
	}
	return e, nil
}

// put enters a page, in place of its old state. The caller holds the lock.
func (c *Catalog) put(e *entry) {
	old := c.byName[e.name]
	if e.isFile() {
		e.content = &c.ofFiles
	}
	if old == nil || old.weight != e.weight || !slices.Equal(old.aliases, e.aliases) {
		c.remove(old)
		c.add(e)
		return
	}
	if old.title != e.title {
		c.retitle(old, e.title)
	}
	c.unlink(old)
	old.head, old.tags, old.links = e.head, e.tags, e.links
	old.tasks, old.properties, old.tables = e.tasks, e.properties, e.tables
	old.bars, old.builtIn, old.conflict = e.bars, e.builtIn, e.conflict
	c.link(old)
}

// add enters a new page. The caller holds the lock.
func (c *Catalog) add(e *entry) {
	c.relist(e.name, func() { c.index.add(e) })
	c.turn(e)
	if e.isFile() {
		c.files.ReplaceOrInsert(e)
		c.countFile(e, 1)
	} else {
		c.ordered.ReplaceOrInsert(e)
		c.menu.ReplaceOrInsert(pageItem(e))
		c.count(e.name, 1)
		c.weigh(e, true)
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
	delete(c.contested, e)
	c.relist(e.name, func() { c.index.remove(e) })
	c.turn(e)
	if e.isFile() {
		c.files.Delete(e)
		c.countFile(e, -1)
	} else {
		c.ordered.Delete(e)
		c.menu.Delete(pageItem(e))
		c.count(e.name, -1)
		c.weigh(e, false)
	}
}

// turn notes that links can lead elsewhere, since a page has come or gone.
func (c *Catalog) turn(e *entry) {
	c.destinations = nil
	for _, key := range keysOf(e) {
		c.staleKeys[key] = true
		c.stamps.Touch(stamp.Names, key)
	}
	c.hasStale.Store(true)
	c.stamps.Touch(stamp.Names, topKey(e.name))
	c.names.Add(1)
}

// topKey returns the key that stands for all names in the outermost folder of a name.
func topKey(name string) string { return name[:strings.IndexByte(name, '/')+1] }

// count adds n to all folders of a page.
func (c *Catalog) count(name string, n int) {
	for i := range len(name) {
		if name[i] != '/' {
			continue
		}
		folder := name[:i]
		c.folders[folder] += n
		switch c.folders[folder] {
		case 0:
			delete(c.folders, folder)
			c.menu.Delete(folderItem(folder))
			c.stamps.Touch(stamp.Names, lastPart(strings.ToLower(folder)))
		case n:
			c.menu.ReplaceOrInsert(folderItem(folder))
			c.stamps.Touch(stamp.Names, lastPart(strings.ToLower(folder)))
		}
	}
	c.folders[""] += n
}

// link enters the review, tasks, tags and links of a page.
func (c *Catalog) link(e *entry) {
	if e.awaitsReview() {
		c.reviews.ReplaceOrInsert(e)
	}
	if e.properties.Archived {
		c.archived++
	}
	if e.tasks != nil {
		c.assigned.Add(e.name, e.tasks.Tasks)
	}
	c.stale[e] = true
	c.hasStale.Store(true)
	c.stamps.Touch(stamp.Around, e.name)
	for _, l := range e.links {
		for _, key := range linkKeys(l.reference()) {
			insert(c.linking, key, e, nameOrder)
		}
	}
	for name := range e.allTags() {
		key := strings.ToLower(name)
		if c.tags[key] == nil {
			c.tags[key] = &tag{name: name}
		}
		c.tags[key].pages = with(c.tags[key].pages, e, nameOrder)
	}
}

// unlink forgets the review, tasks, tags and links of a page.
func (c *Catalog) unlink(e *entry) {
	if e.awaitsReview() {
		c.reviews.Delete(e)
	}
	if e.properties.Archived {
		c.archived--
	}
	if e.tasks != nil {
		c.assigned.Remove(e.name, e.tasks.Tasks)
	}
	c.stamps.Touch(stamp.Around, e.name)
	for _, l := range e.leads {
		c.stamps.Touch(stamp.Around, l.to)
	}
	for _, l := range e.links {
		for _, key := range linkKeys(l.reference()) {
			drop(c.linking, key, e, nameOrder)
		}
	}
	for name := range e.allTags() {
		key := strings.ToLower(name)
		if t := c.tags[key]; t != nil {
			if t.pages = without(t.pages, e, nameOrder); len(t.pages) == 0 {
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
