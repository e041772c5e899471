package layout

import (
	"cmp"
	"slices"

	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// Titles decides what menus and lists call a page: its title if it has one, and otherwise its name. Titles come from
// the reader's catalog, so the title of a page that the reader may not read is never shown.
type Titles struct {
	catalog *catalog.Catalog
}

// Titles returns the helper that labels pages in the reader's menus and lists.
func (l Layout) Titles() Titles {
	return Titles{catalog: l.wiki.Catalog}
}

// Of returns the title of the named page. For a folder, or a page without a title, it returns the last part of the
// name, such as "Plan" for "Team/Plan".
func (t Titles) Of(name page.Name) string {
	return cmp.Or(t.catalog.Heading(name), name.Title())
}

// InFolder returns the title of the named page after its folder, such as "Team / Our plan", for lists that mix pages of
// several folders. A page without a title gets its full name.
func (t Titles) InFolder(name page.Name) string {
	return WithFolder(name, t.catalog.Heading(name))
}

// WithFolder returns title after the folder of the named page: "Team/Plan" and "Our plan" give "Team / Our plan". A
// page at the top level gets title alone. If title is empty, the result is the full name.
func WithFolder(name page.Name, title string) string {
	if title == "" || name.Folder() == "" {
		return cmp.Or(title, string(name))
	}
	return name.Folder() + " / " + title
}

// Branches returns a collapsed menu entry for each of children, which are the entries of one folder, in the same order.
// Where several children have the same title, their entries also show the names, so that the reader can tell them
// apart.
func (t Titles) Branches(children []catalog.Child) []web.Branch {
	branches := make([]web.Branch, len(children))
	uses := make(map[string]int, len(children))
	for i, c := range children {
		title := t.Of(page.Name(c.Path))
		branches[i] = web.Branch{Link: web.Link{URL: markdown.URL(c.Path), Text: title}, Pages: c.Pages}
		uses[title]++
	}
	for i, c := range children {
		if title := branches[i].Text; uses[title] > 1 && title != c.Name {
			branches[i].Title = c.Name
		}
	}
	return branches
}

// Breadcrumbs returns links to the folders that contain the named page, the outermost first: "A/B/C" gives links to "A"
// and "A/B".
func (t Titles) Breadcrumbs(name page.Name) (all []web.Link) {
	for folder := name.Folder(); folder != ""; folder = page.Name(folder).Folder() {
		all = append(all, web.Link{URL: markdown.URL(folder), Text: t.Of(page.Name(folder))})
	}
	slices.Reverse(all)
	return all
}

// PageItem returns a list entry that links to the named page by its title, with the page's folder as a note.
func (t Titles) PageItem(name page.Name) web.ListItem {
	return web.ListItem{Link: web.Link{URL: server.PageURL(name), Text: t.Of(name)}, Note: name.Folder()}
}

// LinkItems turns links, the backlinks of some page, into list entries. Each entry shows the title of the linking page.
// Its note has that page's folder, and quotes the words around the link.
func (t Titles) LinkItems(links []catalog.Backlink) (all []web.ListItem) {
	for _, link := range links {
		item := t.PageItem(link.Name)
		if item.Note != "" && link.Context != "" {
			item.Note += " · "
		}
		item.Note += link.Context
		all = append(all, item)
	}
	return all
}
