package catalog

import (
	"iter"
	"path"
	"slices"

	"github.com/erwik/erwik/wiki/page"
)

// This file orders all pages as the unfolded tree shows them: a page, then what lies below it, then its next sibling.
// An index page takes the place of its folder, unless a page has the folder's name.

// Arrangement returns the names that editors have put first in a folder, as [Catalog.Arranged] takes them.
type Arrangement func(folder string) []string

// Adjacent returns the pages before and after a page in the order of the tree. Each is empty at that end of the wiki.
func (c *Catalog) Adjacent(name page.Name, first Arrangement) (previous, next page.Name) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	order := readingOrder{menuView{c}, first}
	place := order.standsFor(string(name))
	return page.Name(order.previous(place)), page.Name(order.next(place))
}

// StandsFor returns the folder for which a page stands, if it is an index page that does. Otherwise it returns the name.
func (c *Catalog) StandsFor(name page.Name) string {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return readingOrder{menuView: menuView{c}}.standsFor(string(name))
}

// Section returns the first pages at and below a folder in the order of the tree, at most limit, and how many there are.
func (c *Catalog) Section(folder string, first Arrangement, limit int) (names []page.Name, total int) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	order := readingOrder{menuView{c}, first}
	top, _ := order.child(folder)
	total = top.Pages
	if top.Page {
		total++
	}
	if own := order.pageAt(folder); own != "" {
		names = append(names, page.Name(own))
	}
	for name := range order.forward(folder, "") {
		if len(names) >= limit {
			break
		}
		names = append(names, page.Name(name))
	}
	return names, total
}

// readingOrder walks the tree of one reader. Whoever uses it holds the lock.
type readingOrder struct {
	menuView
	first Arrangement
}

// pageAt returns the page that stands for a place in the tree, or "".
func (o readingOrder) pageAt(place string) string {
	if place == "" {
		return ""
	}
	if o.isPage(place) {
		return place
	}
	for _, index := range indexNames {
		if name := path.Join(place, index); o.isPage(name) {
			return name
		}
	}
	return ""
}

func (o readingOrder) isPage(name string) bool {
	e := o.byName[name]
	return e != nil && !o.hides(e)
}

func (o readingOrder) standsFor(name string) string {
	if folder := page.Name(name).Folder(); o.pageAt(folder) == name {
		return folder
	}
	return name
}

// ownPage returns the page that comes at the place of a child, or "". That of an index page has come earlier.
func (o readingOrder) ownPage(child Child) string {
	if child.Page && o.standsFor(child.Path) != child.Path {
		return ""
	}
	return o.pageAt(child.Path)
}

func (o readingOrder) next(place string) string {
	for name := range o.forward(place, "") {
		return name
	}
	for ; place != ""; place = page.Name(place).Folder() {
		for name := range o.forward(page.Name(place).Folder(), lastPart(place)) {
			return name
		}
	}
	return ""
}

func (o readingOrder) previous(place string) string {
	for place != "" {
		folder := page.Name(place).Folder()
		if name := o.lastBefore(folder, lastPart(place)); name != "" {
			return name
		}
		if child, isSeen := o.child(folder); isSeen && o.ownPage(child) != "" {
			return o.ownPage(child)
		}
		place = folder
	}
	return ""
}

// forward yields the pages below a folder that follow one of its children, or all if after is empty.
func (o readingOrder) forward(folder, after string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for child := range o.childrenAfter(folder, after) {
			if own := o.ownPage(child); own != "" && !yield(own) {
				return
			}
			if child.Pages == 0 {
				continue
			}
			for name := range o.forward(child.Path, "") {
				if !yield(name) {
					return
				}
			}
		}
	}
}

// lastBefore returns the last page below a folder that precedes one of its children, or the very last if before is empty.
func (o readingOrder) lastBefore(folder, before string) string {
	for child := range o.childrenBefore(folder, before) {
		if child.Pages > 0 {
			if name := o.lastBefore(child.Path, ""); name != "" {
				return name
			}
		}
		if own := o.ownPage(child); own != "" {
			return own
		}
	}
	return ""
}

func (o readingOrder) childrenAfter(folder, after string) iter.Seq[Child] {
	return func(yield func(Child) bool) {
		leading, places := o.leading(folder, o.first(folder))
		from := ""
		if at, leads := places[after]; leads {
			leading = leading[at+1:]
		} else if after != "" {
			leading, from = nil, after
		}
		for _, child := range leading {
			if !yield(child) {
				return
			}
		}
		o.ascend(folder, from, func(child Child) bool {
			_, leads := places[child.Name]
			return leads || child.Name == after || yield(child)
		})
	}
}

// childrenBefore yields the nearest child first.
func (o readingOrder) childrenBefore(folder, before string) iter.Seq[Child] {
	return func(yield func(Child) bool) {
		leading, places := o.leading(folder, o.first(folder))
		goOn := true
		if at, leads := places[before]; leads {
			leading = leading[:at]
		} else {
			o.descend(folder, before, func(child Child) bool {
				_, leads := places[child.Name]
				goOn = leads || child.Name == before || yield(child)
				return goOn
			})
		}
		for _, child := range slices.Backward(leading) {
			if !goOn || !yield(child) {
				return
			}
		}
	}
}
