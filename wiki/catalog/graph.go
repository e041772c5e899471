package catalog

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/catalog/stamp"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/starter"
)

// graph knows where the links of all pages lead. Links that edits may have turned are looked
// up again before the next question.
type graph struct {
	linking   map[string][]*entry // pages with links, by what the links can mean; see linkKeys
	linked    map[string][]*entry // pages that link to a name, ordered by name
	wanted    *sortedSet[listed]
	orphans   *sortedSet[listed]
	contested map[*entry]bool // pages with an embed that other rules could lead elsewhere; none without rules
	stale     map[*entry]bool // pages whose links must be looked up again
	staleKeys map[string]bool // all pages with such links are stale
	hasStale  atomic.Bool     // one of those two has entries; it may be read without the lock

	destinations destinations // nil unless there are stale pages
}

// lead says where a link of a page leads.
type lead struct {
	to   string
	link int // number of the first such link in the page
}

// listed is a page in the list of wanted pages or orphans.
type listed struct {
	links int
	name  string
}

func mostLinks(a, b listed) bool { return a.links > b.links || a.links == b.links && a.name < b.name }

func newGraph() graph {
	return graph{
		linking: make(map[string][]*entry), linked: make(map[string][]*entry),
		wanted: newSortedSet(mostLinks), orphans: newSortedSet(mostLinks),
		stale: make(map[*entry]bool), staleKeys: make(map[string]bool), contested: make(map[*entry]bool),
	}
}

// readGraph locks the catalog for reading, once all stale links were looked up.
func (c *Catalog) readGraph() {
	c.lookUpStale()
	c.mu.RLock()
}

const (
	// sliceLinks is about how many links are looked up before others get the lock. It is small, because a view
	// takes the lock for each of its links, and may wait for a slice each time.
	sliceLinks = 10
	// urgentLinks is about how many are looked up at once for a reader who waits after a start.
	urgentLinks = 500
)

// lookUpStale looks up the links that are stale now.
func (c *Catalog) lookUpStale() {
	c.followRules()
	if !c.hasStale.Load() {
		return
	}
	for left := c.staleEntries(); ; {
		left = c.whole.lookUpSlice(left, sliceLinks)
		if len(left) == 0 {
			return
		}
	}
}

// staleEntries returns the pages whose links must be looked up again. They are ordered by name: neighbors link to
// the same pages, which are then in the processor's cache, and lists of backlinks grow at their ends.
func (c *Catalog) staleEntries() []*entry {
	stale := c.collectStale()
	slices.SortFunc(stale, nameOrder)
	return stale
}

func (c *Catalog) collectStale() []*entry {
	c.mu.Lock()
	defer c.mu.Unlock()
	for key := range c.staleKeys {
		for _, e := range c.linking[key] {
			c.stale[e] = true
		}
	}
	c.staleKeys = make(map[string]bool) // a cleared map would keep its size
	return slices.Collect(maps.Keys(c.stale))
}

// lookUpSlice looks up the stale links of the first pages, and returns the other pages.
func (c *Catalog) lookUpSlice(pages []*entry, limit int) (left []*entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for links := 0; links < limit && len(pages) > 0; pages = pages[1:] {
		if e := pages[0]; c.stale[e] {
			c.lookUpLinks(e)
			delete(c.stale, e)
			links += 1 + len(e.links)
		}
	}
	if len(c.stale)+len(c.staleKeys) == 0 {
		c.stale = make(map[*entry]bool)
		c.destinations = nil
		c.hasStale.Store(false)
	}
	return pages
}

// lookUpLinks finds where the links of a page lead. The caller holds the lock.
func (c *Catalog) lookUpLinks(e *entry) {
	leads := make([]lead, 0, 32) // on the stack, for most pages
	from := c.indexedLinks(e, c.rules.Load().writers)
	if from.HasRules() {
		from.onContest = func() { c.contested[e] = true }
	}
	delete(c.contested, e)
	remembered := c.remember(from)
	for i, l := range e.links {
		to, exists := l.reference().Find(remembered)
		if !exists && to != "" {
			to = cmp.Or(c.renamedTo(to), to)
		}
		if to != "" && to != e.name {
			leads = append(leads, lead{to, i})
		}
	}
	slices.SortStableFunc(leads, func(a, b lead) int { return strings.Compare(a.to, b.to) })
	leads = slices.CompactFunc(leads, func(a, b lead) bool { return a.to == b.to })
	if !slices.Equal(leads, e.leads) {
		c.setLeads(e, append([]lead(nil), leads...))
	}
}

// renamedTo returns where a link to a missing name leads on to, or "". Such a link is taken for one to a page, unless it
// names a picture; but a document may have had the name, too.
func (c *Catalog) renamedTo(missing string) string {
	to := c.pages.RenamedTo(page.Name(missing))
	if to == "" && !strings.HasPrefix(missing, page.FilesFolder) {
		to = c.pages.RenamedTo(page.Name(page.FilesFolder + missing))
	}
	return string(to)
}

// indexedLinks resolves the links of a page by the index alone. Whoever uses it holds the lock.
func (c *Catalog) indexedLinks(e *entry, writers authz.Writers) *links {
	return &links{finder: c.index, catalog: c, from: page.Name(e.name), writers: writers}
}

// setLeads enters where the links of a page lead.
func (c *Catalog) setLeads(e *entry, leads []lead) {
	for _, l := range e.leads {
		c.relist(l.to, func() { drop(c.linked, l.to, e, nameOrder) })
		c.stamps.Touch(stamp.Around, l.to)
	}
	for _, l := range leads {
		c.addBacklink(l.to, e)
		c.stamps.Touch(stamp.Around, l.to)
	}
	e.leads = leads
}

// addBacklink notes that a page links to a name.
func (c *Catalog) addBacklink(to string, from *entry) {
	if others := c.linked[to]; len(others) > 0 && c.byName[to] != nil { // neither an orphan nor wanted, as most are
		c.linked[to] = with(others, from, nameOrder)
		return
	}
	c.relist(to, func() { insert(c.linked, to, from, nameOrder) })
}

// relist keeps the lists of wanted pages and orphans current while change adds or removes a
// page, or a link to it.
func (c *Catalog) relist(name string, change func()) {
	if list, item := c.listOf(name); list != nil {
		list.Delete(item)
	}
	change()
	if list, item := c.listOf(name); list != nil {
		list.ReplaceOrInsert(item)
	}
}

// listOf returns the list in which a page stands, or nil.
func (c *Catalog) listOf(name string) (*sortedSet[listed], listed) {
	item := listed{len(c.linked[name]), name}
	switch exists := c.byName[name] != nil; {
	case strings.HasPrefix(name, page.FilesFolder):
	case exists && item.links == 0 && name != string(starter.Home):
		return c.orphans, item
	case !exists && item.links > 0:
		return c.wanted, item
	}
	return nil, item
}

// Wanted is a page that does not exist, though pages link to it.
type Wanted struct {
	Name page.Name   `json:"path"`
	From []page.Name `json:"from"` // the linking pages, ordered by name
}

// Wanted lists missing pages behind the first skip ones, those with the most links first.
func (c *Catalog) Wanted(skip, limit int) (all []Wanted, more bool) {
	c.readGraph()
	defer c.mu.RUnlock()
	skip = min(skip, c.wanted.Len())
	first := c.mostWanted(skip + limit + 1)
	for _, item := range first[min(skip, len(first)):min(skip+limit, len(first))] {
		w := Wanted{Name: page.Name(item.name)}
		for _, e := range c.linkers(item.name) {
			w.From = append(w.From, page.Name(e.name))
		}
		all = append(all, w)
	}
	return all, len(first) > skip+limit
}

// Orphans lists pages to which no other page links, ordered by name, after a cursor. An empty
// next is the end.
func (c *Catalog) Orphans(after page.Name, limit int) (all []page.Name, next page.Name) {
	c.readGraph()
	defer c.mu.RUnlock()
	for _, item := range c.firstOrphans(string(after), limit+1) {
		if len(all) == limit {
			return all, all[limit-1]
		}
		all = append(all, page.Name(item.name))
	}
	return all, ""
}
