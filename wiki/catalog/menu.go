package catalog

import (
	"cmp"
	"path"
	"strings"

	"github.com/erwik/erwik/internal/lib/collate"
	"github.com/erwik/erwik/wiki/page"
)

// menuItem is a page or a folder, in the order of what a menu shows. A name that is both has two items: who may not
// read the page sees the folder by its name, and learns nothing about the title from its place.
type menuItem struct {
	path     string
	order    string
	folder   int32 // the length of the folder in path, with its slash
	isFolder bool
}

func (a menuItem) before(b menuItem) bool {
	if order := strings.Compare(a.path[:a.folder], b.path[:b.folder]); order != 0 {
		return order < 0
	}
	if order := strings.Compare(a.order, b.order); order != 0 {
		return order < 0
	}
	return a.path < b.path || a.path == b.path && !a.isFolder && b.isFolder
}

func newMenuItem(path, order string) menuItem {
	return menuItem{path: path, order: order, folder: int32(strings.LastIndexByte(path, '/') + 1)}
}

func folderItem(path string) menuItem {
	item := newMenuItem(path, collate.Key(lastPart(path)))
	item.isFolder = true
	return item
}

func pageItem(e *entry) menuItem {
	if e.hasOwnTitle() && !e.hasOrderInName() {
		return newMenuItem(e.name, collate.Key(e.title))
	}
	return newMenuItem(e.name, e.key[strings.LastIndexByte(e.key, 0)+1:])
}

// hasOrderInName reports whether the name of a page begins with a number, and its title does not. Authors of
// handbooks and journals set an order in this way: 01-intro, 02-setup.
func (e *entry) hasOrderInName() bool {
	name := lastPart(e.name)
	rest := strings.TrimLeft(name, "0123456789")
	return rest != name && strings.IndexAny(rest, "-_.") == 0 && !collate.IsDigit(e.title[0])
}

// menuView is the menu of one reader. Whoever uses it holds the lock.
type menuView struct{ *Catalog }

// item returns where a name stands, or would stand.
func (m menuView) item(path string) menuItem {
	if e := m.byName[path]; e != nil && !m.hides(e) {
		return pageItem(e)
	}
	return folderItem(path)
}

// compare orders two names of a folder.
func (m menuView) compare(folder, a, b string) int {
	first, second := m.item(path.Join(folder, a)), m.item(path.Join(folder, b))
	return cmp.Or(strings.Compare(first.order, second.order), strings.Compare(a, b))
}

// child returns what the reader sees under a name, and whether that is anything.
func (m menuView) child(path string) (Child, bool) {
	e := m.byName[path]
	child := Child{Name: page.Name(path).Title(), Path: path, Page: e != nil && !m.hides(e), Pages: m.pagesBelow(path)}
	return child, child.Page || child.Pages > 0
}

// ascend gives the children of a folder to yield, until that returns false. It begins with the child from, or at the
// top if that is empty.
func (m menuView) ascend(folder, from string, yield func(Child) bool) {
	prefix := strings.TrimPrefix(folder+"/", "/")
	first := newMenuItem(prefix, "")
	if from != "" {
		first = m.item(prefix + from)
	}
	m.menu.AscendGreaterOrEqual(first, m.childrenIn(prefix, yield))
}

// descend is ascend in the other direction. It begins at the end if from is empty.
func (m menuView) descend(folder, from string, yield func(Child) bool) {
	prefix := strings.TrimPrefix(folder+"/", "/")
	last := menuItem{path: prefix + "\x00", folder: int32(len(prefix) + 1)} // just behind all items of the folder
	if from != "" {
		last = m.item(prefix + from)
	}
	m.menu.DescendLessOrEqual(last, m.childrenIn(prefix, yield))
}

// childrenIn returns a visitor of items that gives yield what the reader sees, until it leaves the folder with a prefix.
func (m menuView) childrenIn(prefix string, yield func(Child) bool) func(menuItem) bool {
	return func(item menuItem) bool {
		if item.path[:item.folder] != prefix {
			return false
		}
		child, isSeen := m.child(item.path)
		if !isSeen || child.Page == item.isFolder {
			return true
		}
		return yield(child)
	}
}
