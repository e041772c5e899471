package catalog

import (
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/collate"
	"github.com/erwik/erwik/wiki/page"
)

// Child is an entry of a folder: a page, a folder, or both under one name.
type Child struct {
	Name  string `json:"name"` // its last part
	Path  string `json:"path"`
	Page  bool   `json:"page"`  // a page has this name
	Pages int    `json:"pages"` // how many lie below
}

// Children lists one level of a folder in the order of readers, after the name of a
// child. The empty folder is the root. An empty next is the end.
func (c *Catalog) Children(folder, after string, limit int) (all []Child, next string) {
	prefix := ""
	if folder != "" {
		prefix = folder + "/"
	}
	c.mu.RLock()
	defer c.mu.RUnlock()
	from := &entry{key: collate.Key(prefix)}
	if after != "" {
		from.key = collate.Key(prefix+after) + "\x01"
	}
	for len(all) <= limit {
		var found *entry
		c.ordered.AscendGreaterOrEqual(from, func(e *entry) bool { found = e; return false })
		if found == nil || !strings.HasPrefix(found.name, prefix) {
			return all, ""
		}
		name, _, below := strings.Cut(found.name[len(prefix):], "/")
		from = &entry{key: collate.Key(prefix+name) + "\x01"}
		child := Child{Name: name, Path: prefix + name, Page: !below && !c.hides(found), Pages: c.pagesBelow(prefix + name)}
		if !child.Page && child.Pages == 0 {
			continue
		}
		if len(all) == limit {
			return all, all[limit-1].Name
		}
		all = append(all, child)
	}
	return all, ""
}

// Count returns how many pages lie in a folder and below. The empty folder is the root.
func (c *Catalog) Count(folder string) int {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.pagesBelow(folder)
}

type tag struct {
	name  string   // as one page writes it
	pages []*entry // by name
}

// Tag is a tag and how many pages have it or one below it.
type Tag struct {
	Name  string `json:"tag"`
	Pages int    `json:"pages"`
}

// Tags lists tags in alphabetical order, after a cursor. An empty next is the end.
func (c *Catalog) Tags(after string, limit int) (all []Tag, next string) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	tags := c.visibleTags()
	keys, next := Cut(slices.Sorted(maps.Keys(tags)), after, limit)
	for _, key := range keys {
		all = append(all, tags[key])
	}
	return all, next
}

// Tagged lists the pages with a tag or one below it, in any capitals, ordered by name.
func (c *Catalog) Tagged(name string) []page.Name {
	c.mu.RLock()
	defer c.mu.RUnlock()
	t := c.tags[strings.ToLower(name)]
	if t == nil {
		return nil
	}
	all := make([]page.Name, 0, len(t.pages))
	for _, e := range t.pages {
		if !c.hides(e) {
			all = append(all, page.Name(e.name))
		}
	}
	return all
}

// Cut returns the part of a sorted list of names after a cursor. An empty next is the
// end.
func Cut[T ~string](names []T, after T, limit int) (part []T, next T) {
	at, found := slices.BinarySearch(names, after)
	if found {
		at++
	}
	if names = names[at:]; len(names) <= limit {
		return names, ""
	}
	return names[:limit], names[limit-1]
}
