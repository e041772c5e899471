package catalog

import (
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/wiki/catalog/stamp"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// hasOwnTitle reports whether the title of a page differs from its name in more than capitals, which links and
// the order of menus ignore.
func (e *entry) hasOwnTitle() bool {
	return e.title != "" && !strings.EqualFold(e.title, lastPart(e.name))
}

// foldTitle returns the form in which titles and the targets of links are compared.
func foldTitle(title string) string {
	return strings.ToLower(norm.NFC.String(strings.Trim(title, " /")))
}

func (x index) addTitle(e *entry) {
	if e.foldedTitle = ""; e.hasOwnTitle() {
		e.foldedTitle = foldTitle(e.title)
		insert(x.byTitle, e.foldedTitle, e, compare)
	}
}

func (x index) removeTitle(e *entry) {
	if e.hasOwnTitle() {
		drop(x.byTitle, foldTitle(e.title), e, compare)
	}
}

// retitle gives a page another title. Only links to one of the two titles can turn. The caller holds the lock.
func (c *entries) retitle(e *entry, title string) {
	for _, turned := range []string{e.title, title} {
		key := lastPart(foldTitle(turned))
		c.staleKeys[key] = true
		c.stamps.Touch(stamp.Names, key)
	}
	c.removeTitle(e)
	c.menu.Delete(pageItem(e))
	e.title = title
	c.addTitle(e)
	c.menu.ReplaceOrInsert(pageItem(e))
	c.hasStale.Store(true)
	c.names.Add(1)
}

func (l *links) titleLookup(title string) lookup {
	q := l.lookup(foldTitle(title), false)
	q.byTitle = true
	return q
}

// ByTitle is asked by package markdown, for a link that has found nothing by name.
func (l *links) ByTitle(title string, wiki bool) string {
	name, found := l.find(l.titleLookup(title))
	if !found {
		return ""
	}
	if old, _ := l.Resolve(title, wiki); old != "" && !l.exists(old) && l.catalog.pages.Leads(old) {
		return "" // the index knows no old names, but they come first
	}
	return name
}

// rivalByTitle is [links.Rival] among the pages with one title.
func (l *links) rivalByTitle(title string) string {
	l.catalog.mu.RLock()
	rival := l.catalog.index.rival(l.titleLookup(title))
	l.catalog.mu.RUnlock()
	if rival == "" || !(markdown.Reference{Target: title, Wiki: true}).GoesByTitle(l) {
		return ""
	}
	return rival
}

// TitleAndTags returns what the text of a page says, if the catalog has parsed just that text and kept its title whole.
// A page without a title has the last part of its name.
func (c *Catalog) TitleAndTags(p *page.Page) (title string, tags []string, ok bool) {
	if len(p.Heads) != 1 || p.Latest == nil || p.Latest.Erased {
		return "", nil, false
	}
	c.mu.RLock()
	defer c.mu.RUnlock()
	e := c.byName[string(p.Name)]
	if e == nil || c.hides(e) || e.head != p.Heads[0] || len(e.title) > maxTitle-utf8.UTFMax {
		return "", nil, false
	}
	return e.title, slices.Clone(e.tags), true
}
