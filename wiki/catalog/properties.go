package catalog

import (
	"cmp"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/property"
)

// PropertiesIn returns the visible pages below a folder with their properties, in the order of their names, and whether
// there are more than most. The empty folder is the root. With onlyChildren, it leaves out what lies deeper.
//
// An index page stands for its folder, so it is not one of that folder's pages. Templates are left out unless their
// folder is asked for, and built-in pages until somebody saves them.
func (c *Catalog) PropertiesIn(folder string, onlyChildren bool, most int) (all []property.Page, hasMore bool) {
	prefix := strings.TrimPrefix(folder+"/", "/")
	c.mu.RLock()
	defer c.mu.RUnlock()
	order := readingOrder{menuView: menuView{c}}
	all = make([]property.Page, 0, min(c.pagesBelow(folder), most))
	c.ascendVisible(prefix, func(e *entry) bool {
		if e.builtIn || page.IsTemplate(e.name) && !page.IsTemplate(prefix) {
			return true
		}
		place := e.name
		if e.isIndex() {
			place = order.standsFor(e.name)
		}
		if place == folder || onlyChildren && strings.Contains(place[len(prefix):], "/") {
			return true
		}
		if hasMore = len(all) == most; hasMore {
			return false
		}
		all = append(all, property.Page{Name: e.name, Title: e.titleAt(place), Tags: e.tags, InConflict: e.conflict, Summary: e.properties})
		return true
	})
	return all, hasMore
}

// titleAt returns the title of a page that stands for a place in the tree. An index page without one has the folder's.
func (e *entry) titleAt(place string) string {
	if e.title == lastPart(e.name) {
		return lastPart(place)
	}
	return e.title
}

// awaitsReview reports whether a page can become overdue.
func (e *entry) awaitsReview() bool {
	return e.properties.Review != 0 && !e.properties.Archived && !page.IsTemplate(e.name)
}

func dueEarlier(a, b *entry) bool {
	return cmp.Or(cmp.Compare(a.properties.Review, b.properties.Review), strings.Compare(a.key, b.key)) < 0
}

// DueForReview returns the visible pages whose review is due on or before a day, the earliest first. Archived pages and
// templates are never due.
func (c *Catalog) DueForReview(by calendar.Date) (due []api.ReviewedPage) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	order := readingOrder{menuView: menuView{c}}
	c.reviews.Ascend(func(e *entry) bool {
		if e.properties.Review > by {
			return false
		}
		if !c.hides(e) {
			title := e.titleAt(order.standsFor(e.name))
			due = append(due, api.ReviewedPage{Path: e.name, Title: title, Owners: e.properties.Owners(), Due: e.properties.Review.String()})
		}
		return true
	})
	return due
}

// IsArchived reports whether a visible page says that it is archived.
func (c *Catalog) IsArchived(name page.Name) bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	e := c.byName[string(name)]
	return e != nil && !c.hides(e) && e.properties.Archived
}
