package html

import (
	"html/template"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/budget"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/web"
)

const (
	maxRootBranches = 60 // entries of the menu
	maxBranches     = 30 // entries of an open folder
)

// menuLevel is a part of a folder as the menu lists it.
type menuLevel struct {
	names    uint64 // state of the catalog
	children []catalog.Child
	branches []web.Branch // of the children, all closed
	hasMore  bool
}

// levelKey names the part of a folder from one child on. The empty child is the first one.
type levelKey struct {
	folder scopedName
	first  string
}

// menuCacheBytes bounds the levels of the menu that are kept. [web.Writer] keeps as much of their HTML.
const menuCacheBytes = budget.Menus / 2

// menu returns the list of pages, open as far as a page.
func (h *Handler) menu(open string) template.HTML {
	return h.menuWith(open, h.Catalog.Heading(page.Name(open)))
}

// menuWith is menu for a page with this heading.
func (h *Handler) menuWith(open, heading string) template.HTML {
	html, err := h.Web.Tree(h.tree("", open, heading))
	if err != nil {
		h.Log.Error("menu", "err", err)
		return ""
	}
	return html
}

// level returns the children of a folder from one on, as many as the menu shows.
func (h *Handler) level(folder, first string) menuLevel {
	key, names := levelKey{h.scoped(page.Name(folder)), first}, h.Catalog.Names()
	if level, found := h.menus.Get(key); found && level.names == names {
		return level
	}
	limit := maxRootBranches
	if folder != "" {
		limit = maxBranches
	}
	children, next := h.Catalog.ChildrenFrom(folder, first, limit)
	level := menuLevel{names, children, make([]web.Branch, len(children)), next != ""}
	cost := 128 + len(folder) + len(first)
	for i, c := range children {
		level.branches[i] = web.Branch{Link: web.Link{URL: markdown.URL(c.Path), Text: c.Name}, Pages: c.Pages}
		cost += 160 + 2*len(c.Path)
	}
	h.menus.Put(key, level, cost)
	return level
}

// tree returns the menu below a folder, open as far as a page, which has this heading.
func (h *Handler) tree(folder, open, heading string) []web.Branch {
	level := h.level(folder, "")
	hasMore := level.hasMore
	here, _, below := strings.Cut(strings.TrimPrefix(open, folder+"/"), "/")
	if folder == "" {
		here, _, below = strings.Cut(open, "/")
	}
	isHere := func(c catalog.Child) bool { return c.Name == here }
	all := make([]web.Branch, 0, len(level.children)+2)
	if hasMore && here != "" && !slices.ContainsFunc(level.children, isHere) {
		earlier := "Earlier pages, from " + firstLetter(level.children[0].Name)
		all = append(all, web.Branch{Link: web.Link{URL: folderURL(folder), Text: earlier}})
		level = h.level(folder, here)
	}
	for i, c := range level.children {
		b := level.branches[i]
		if c.Path == open {
			b.Current, b.Title = true, heading
		}
		b.Open = isHere(c) && open != "" && c.Pages > 0
		if b.Open && (below || c.Pages <= maxBranches) {
			b.Below = h.tree(c.Path, open, heading)
		}
		all = append(all, b)
	}
	if hasMore {
		all = append(all, web.Branch{Link: web.Link{URL: folderURL(folder), Text: "All " + web.Plural(h.Catalog.Count(folder), "page")}})
	}
	return all
}

// folderURL returns the address that lists a folder, even if a page has its name.
func folderURL(folder string) string {
	if folder == "" {
		return "/-/pages"
	}
	return "/-/pages?in=" + strings.TrimPrefix(markdown.URL(folder), "/")
}
