package catalog

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/page"
)

// docs/reference/limits.md lists these limits, which bound what a new name adds to its save.
const (
	maxRedirected    = 20
	maxExaminedPages = 1000
	maxExaminedLinks = 50_000
)

// Redirects returns the visible pages in which a page or file takes links, embeds or macros away from another one,
// because [page.Service.KeepLinks] has had to leave them. A link that would lead nowhere without it does not count.
func (c *Catalog) Redirects(name string) api.Redirects {
	if !c.reads.Has(name) {
		return api.Redirects{}
	}
	created := bareEntry(name)
	pages, isCut := c.concernedBy(created)
	found := api.Redirects{Incomplete: isCut}
	if len(pages) == 0 {
		return found
	}
	hidden := map[string]bool{name: true}
	around := preview{c.without(hidden), c.without(hidden)}
	around.after.moved.add(created)
	for _, e := range pages {
		if !around.takesMacros(created, e) && !around.takesLink(created, e) {
			continue
		}
		if len(found.Pages) == maxRedirected {
			found.Incomplete = true
			break
		}
		found.Pages = append(found.Pages, e.name)
	}
	return found
}

// concernedBy returns copies of the visible pages that a new name may redirect, by name.
func (c *Catalog) concernedBy(created *entry) (pages []*entry, isCut bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	links := 0
	add := func(e *entry) (goOn bool) {
		if c.hides(e) || e.name == created.name {
			return true
		}
		links += len(e.links)
		isCut = len(pages) == maxExaminedPages || links > maxExaminedLinks
		if !isCut {
			pages = append(pages, new(*e))
		}
		return !isCut
	}
	for _, key := range keysOf(created) {
		for _, e := range c.linking[key] {
			if !add(e) {
				break
			}
		}
	}
	isOther := func(e *entry) bool { return e.name != created.name && !c.hides(e) }
	if created.isPreamble() && slices.ContainsFunc(c.byEnd[page.PreambleName], isOther) {
		folder := strings.TrimSuffix(bare(created.name), page.PreambleName)
		c.ordered.Ascend(func(e *entry) bool { return !strings.HasPrefix(e.name, folder) || add(e) })
	}
	slices.SortFunc(pages, nameOrder)
	return slices.CompactFunc(pages, func(a, b *entry) bool { return a.name == b.name }), isCut
}

func (e *entry) isPreamble() bool { return e.isFile() && lastPart(e.name) == page.PreambleName }

func (p preview) takesMacros(created, from *entry) bool {
	if !created.isPreamble() {
		return false
	}
	was := page.PreambleOf(page.Name(from.name), p.before.exists, p.before.writers)
	return was != "" && was != page.PreambleOf(page.Name(from.name), p.after.exists, p.after.writers)
}

func (p preview) takesLink(created, from *entry) bool {
	keys := keysOf(created)
	isKey := func(key string) bool { return slices.Contains(keys, key) }
	before, after := p.Before(page.Name(from.name)), p.After(page.Name(from.name))
	for _, l := range from.links {
		r := l.reference()
		if !slices.ContainsFunc(linkKeys(r), isKey) {
			continue
		}
		if now, _ := r.Find(after); now != created.name {
			continue
		}
		was, existed := r.Find(before)
		if existed || was != "" && p.before.pages.RenamedTo(page.Name(was)) != "" {
			return true
		}
	}
	return false
}
