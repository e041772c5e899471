package catalog

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/starter"
)

// Within returns the catalog for one caller, who uses pages: it knows only the names in reads, and its
// moves change only those in writes. It is for queries and moves, and shares all entries with c.
func (c *Catalog) Within(pages *page.Service, reads, writes *authz.Scope) *Catalog {
	return &Catalog{pages: pages, reads: reads, writes: writes, Readers: c.Readers, entries: c.entries}
}

func (c *Catalog) hides(e *entry) bool { return !c.reads.Has(e.name) }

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

// visibleWanted returns the wanted pages, counting only visible links. The caller holds the lock.
func (c *Catalog) visibleWanted() *sortedSet[listed] {
	if c.reads == nil {
		return c.wanted
	}
	wanted := newSortedSet(mostLinks)
	c.wanted.Ascend(func(item listed) bool {
		if item.links = len(c.linkers(item.name)); item.links > 0 {
			wanted.ReplaceOrInsert(item)
		}
		return true
	})
	return wanted
}

// visibleOrphans returns the visible pages to which no visible page links. The caller holds the lock.
func (c *Catalog) visibleOrphans() *sortedSet[listed] {
	if c.reads == nil {
		return c.orphans
	}
	orphans := newSortedSet(mostLinks)
	c.ordered.Ascend(func(e *entry) bool {
		if !c.hides(e) && e.name != string(starter.Home) && len(c.linkers(e.name)) == 0 {
			orphans.ReplaceOrInsert(listed{name: e.name})
		}
		return true
	})
	return orphans
}

// visibleTags returns the tags of visible pages by their keys. The caller holds the lock.
func (c *Catalog) visibleTags() map[string]Tag {
	all := make(map[string]Tag, len(c.tags))
	for key, t := range c.tags {
		pages := len(t.pages)
		if c.reads != nil {
			for e := range t.pages {
				if c.hides(e) {
					pages--
				}
			}
		}
		if pages > 0 {
			all[key] = Tag{t.name, pages}
		}
	}
	return all
}
