package catalog

import (
	"slices"
	"sort"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/collate"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/starter"
)

// Within returns the catalog for one caller, who uses pages: it knows only the names in reads, and its
// moves change only those in writes. It is for queries and moves, and shares all entries with c.
func (c *Catalog) Within(pages *page.Service, reads, writes *authz.Scope) *Catalog {
	return &Catalog{pages: pages, reads: reads, writes: writes, Readers: c.Readers, entries: c.entries}
}

func (c *Catalog) hides(e *entry) bool { return !c.reads.Has(e.name) }

// ascendVisible visits the visible pages whose names begin with a prefix, in their order, until visit returns false. It jumps
// over hidden folders. The prefix is empty, or ends with a slash. The caller holds the lock.
func (c *Catalog) ascendVisible(prefix string, visit func(e *entry) (goOn bool)) {
	for from := (&entry{key: collate.Key(prefix)}); from != nil; {
		start := from
		from = nil
		c.ordered.AscendGreaterOrEqual(start, func(e *entry) bool {
			if !strings.HasPrefix(e.name, prefix) {
				return false
			}
			if !c.hides(e) {
				return visit(e)
			}
			if folder := c.reads.OutsidePart(e.name); folder != "" {
				from = &entry{key: collate.Key(folder) + "\x01"}
			}
			return from == nil
		})
	}
}

// pagesBelow counts the visible pages below a folder. The caller holds the lock.
func (c *Catalog) pagesBelow(folder string) int { return c.visibleBelow(folder, c.folders, "") }

// filesBelow is pagesBelow for files.
func (c *Catalog) filesBelow(folder string) int {
	return c.visibleBelow(folder, c.fileFolders, page.FilesFolder)
}

// visibleBelow returns the visible part of counts[folder]. The names of what is counted begin with root.
func (c *Catalog) visibleBelow(folder string, counts map[string]int, root string) (n int) {
	if n = counts[folder]; n == 0 || c.reads == nil {
		return n
	}
	if !c.reads.Has(folder) {
		n = 0
	}
	prefix := strings.TrimPrefix(folder+"/", "/")
	for border, inside := range c.reads.Borders() {
		if border == folder || !strings.HasPrefix(border, prefix) {
			continue
		}
		within := counts[border]
		if c.byName[root+border] != nil {
			within++
		}
		if !inside {
			within = -within
		}
		n += within
	}
	return n
}

// linkers returns the visible pages that link to a name. The caller holds the lock, and must not change them.
func (c *Catalog) linkers(name string) []*entry {
	switch {
	case c.reads == nil:
		return c.linked[name]
	case !c.reads.Has(name):
		return nil
	}
	return slices.DeleteFunc(slices.Clone(c.linked[name]), c.hides)
}

// countLinkers counts the visible pages that link to a name. The caller holds the lock.
func (c *Catalog) countLinkers(name string) (n int) {
	if !c.reads.Has(name) {
		return 0
	}
	for _, e := range c.linked[name] {
		if !c.hides(e) {
			n++
		}
	}
	return n
}

// mostWanted returns the first wanted pages, counting only visible links. The caller holds the lock.
func (c *Catalog) mostWanted(most int) (first []listed) {
	c.wanted.Ascend(func(item listed) bool {
		if len(first) == most && mostLinks(first[most-1], item) { // fewer links would only put the rest further behind
			return false
		}
		item.links = c.countLinkers(item.name)
		if item.links > 0 && c.pagesBelow(item.name) == 0 { // else the links lead to that folder
			first = withFirst(first, item, most)
		}
		return true
	})
	return first
}

// firstOrphans returns the first visible pages after a name to which no visible page links. The caller holds the lock.
func (c *Catalog) firstOrphans(after string, most int) (first []listed) {
	if c.reads == nil {
		c.orphans.AscendGreaterOrEqual(listed{name: after + "\x00"}, func(item listed) bool {
			first = append(first, item)
			return len(first) < most
		})
		return first
	}
	isVisible := func(e *entry) bool { return !c.hides(e) }
	c.ascendVisible("", func(e *entry) bool {
		isInRange := e.name > after && (len(first) < most || e.name < first[most-1].name)
		if isInRange && e.name != string(starter.Home) && !slices.ContainsFunc(c.linked[e.name], isVisible) {
			first = withFirst(first, listed{name: e.name}, most)
		}
		return true
	})
	return first
}

// withFirst enters an item into a list in the order of [mostLinks], which keeps its first items.
func withFirst(list []listed, item listed, most int) []listed {
	at := sort.Search(len(list), func(i int) bool { return mostLinks(item, list[i]) })
	if at == most {
		return list
	}
	return slices.Insert(list[:min(len(list), most-1)], at, item)
}

// visibleTags returns the tags of visible pages by their keys. The caller holds the lock.
func (c *Catalog) visibleTags() map[string]Tag {
	all := make(map[string]Tag, len(c.tags))
	edges := c.reads.Edges()
	for key, t := range c.tags {
		if pages := c.countVisible(t.pages, edges); pages > 0 {
			all[key] = Tag{t.name, pages}
		}
	}
	return all
}

// countVisible counts the visible ones of some pages, which are sorted by name. It looks at one page between each two
// of the edges of the reader's scope.
func (c *Catalog) countVisible(pages []*entry, edges []string) (n int) {
	for len(pages) > 0 {
		alike := len(pages)
		if next := sort.Search(len(edges), func(i int) bool { return edges[i] > pages[0].name }); next < len(edges) {
			alike = sort.Search(len(pages), func(i int) bool { return pages[i].name >= edges[next] })
		}
		if !c.hides(pages[0]) {
			n += alike
		}
		pages = pages[alike:]
	}
	return n
}
