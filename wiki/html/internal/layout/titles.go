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

type Titles struct {
	catalog *catalog.Catalog
}

func (l Layout) Titles() Titles {
	return Titles{catalog: l.wiki.Catalog}
}

// Of returns the title of a page, or else the last part of a name.
func (t Titles) Of(name page.Name) string {
	return cmp.Or(t.catalog.Heading(name), name.Title())
}

// InFolder is shownTitle for a list that mixes folders.
func (t Titles) InFolder(name page.Name) string {
	return WithFolder(name, t.catalog.Heading(name))
}

func WithFolder(name page.Name, title string) string {
	if title == "" || name.Folder() == "" {
		return cmp.Or(title, string(name))
	}
	return name.Folder() + " / " + title
}

// Branches lists entries of one folder. Those that share a title have their names below it.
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

// Breadcrumbs returns the folders of a page, the outermost first.
func (t Titles) Breadcrumbs(name page.Name) (all []web.Link) {
	for folder := name.Folder(); folder != ""; folder = page.Name(folder).Folder() {
		all = append(all, web.Link{URL: markdown.URL(folder), Text: t.Of(page.Name(folder))})
	}
	slices.Reverse(all)
	return all
}

func (t Titles) PageItem(name page.Name) web.ListItem {
	return web.ListItem{Link: web.Link{URL: server.PageURL(name), Text: t.Of(name)}, Note: name.Folder()}
}

// LinkItems lists the pages that link to another one.
func (t Titles) LinkItems(links []catalog.Backlink) (all []web.ListItem) {
	for _, link := range links {
		all = append(all, web.ListItem{Link: web.Link{URL: server.PageURL(link.Name), Text: t.InFolder(link.Name)}, Note: link.Context})
	}
	return all
}
