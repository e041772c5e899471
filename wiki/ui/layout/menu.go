package layout

import (
	"html/template"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/budget"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

const (
	maxRootBranches = 60  // the most top-level entries that the menu shows at first
	maxBranches     = 30  // the most entries that an unfolded folder shows at first
	topBranches     = 5   // entries above "Show more" if the current page is far down in its folder
	moreBranches    = 200 // entries that one click on "Show more" loads
)

// menuCacheBytes bounds the levels of the menu that are kept. [web.Writer] keeps as much of their HTML.
const menuCacheBytes = budget.Menus / 2

// Menu builds the tree of pages in the sidebar, from the pages that one reader may see. To keep responses small in a
// large wiki, it unfolds only the folders on the way to the current page, and cuts long folders short. The browser
// loads the rest on demand; see [Menu.ServePart].
type Menu struct {
	principal *authz.Principal // the reader
	catalog   *catalog.Catalog
	order     func() *api.Order // how editors have arranged the pages
	log       *slog.Logger
	lang      i18n.Language
	writer    *web.Writer
	titles    Titles
	cache     *Cache
}

// Menu returns the builder of the sidebar's navigation tree, limited to the pages that the current user may read.
func (l Layout) Menu() Menu {
	return Menu{
		principal: &l.wiki.Principal,
		catalog:   l.wiki.Catalog,
		order:     l.wiki.Order,
		log:       l.wiki.Log,
		lang:      l.lang,
		writer:    l.writer,
		titles:    l.Titles(),
		cache:     l.cache,
	}
}

// MenuState identifies a version of the tree of pages. While the MenuState stays equal, a reader with the same rights
// gets the same menu for the same page, so a cached menu is still valid.
type MenuState struct {
	names uint64 // state of the catalog
	order *api.Order
}

// State returns the present version of the tree of pages. Call it before building a menu for a cache, so that a change
// during the build makes the entry outdated.
func (m Menu) State() MenuState { return MenuState{m.catalog.Names(), m.order()} }

// menuLevel is a cached run of consecutive entries of one folder, with the version of the tree from which they were
// read.
type menuLevel struct {
	state    MenuState
	children []catalog.Child
	branches []web.Branch // of the children, all closed
	next     string       // the child after the last one, or empty
}

// levelKey is the cache key of a menuLevel: the entries of folder, from the entry first on, for readers with the same
// rights. An empty first means the start of the folder.
type levelKey struct {
	folder string
	scope  string // identifies what the reader may see
	first  string
}

// HTML renders the sidebar's navigation tree, with the folders that lead to the given page expanded. If the template
// fails, HTML logs the error and returns an empty menu, because the rest of the screen is still useful.
func (m Menu) HTML(open string) template.HTML {
	html, err := m.writer.Tree(m.tree("", open))
	if err != nil {
		m.log.Error("menu", "err", err)
		return ""
	}
	return html
}

// level returns as many entries of folder as the menu shows at once, beginning at the named entry, or at the start if
// that name is empty. The result is cached until the tree changes, so callers must not modify its slices.
func (m Menu) level(folder, first string) menuLevel {
	key, state := levelKey{folder, m.principal.Reads.Key(), first}, m.State()
	if level, found := m.cache.menus.Get(key); found && level.state == state {
		return level
	}
	limit := maxRootBranches
	if folder != "" {
		limit = maxBranches
	}
	if first != "" {
		limit -= topBranches
	}
	children, next := m.catalog.Arranged(folder, state.order.Of(folder), first, limit)
	level := menuLevel{state, children, m.titles.Branches(children), next}
	cost := 128 + len(folder) + len(first)
	for i, c := range children {
		cost += 160 + 2*len(c.Path) + len(level.branches[i].Text)
	}
	m.cache.menus.Put(key, level, cost)
	return level
}

// tree returns the menu entries for folder, and recursively expands the subfolder that leads to the current page, whose
// name is the open argument.
//
// A long folder is truncated, and ends in a "Show more" link. If that would hide the current page, tree lists the first
// topBranches entries, then "Show more", and resumes at the entry that leads to the page. So the page is visible even
// among thousands of siblings.
func (m Menu) tree(folder, open string) []web.Branch {
	rest, isInside := strings.CutPrefix(open, folder+"/")
	here, _, _ := strings.Cut(rest, "/")
	if !isInside && folder != "" {
		here = ""
	}
	isHere := func(c catalog.Child) bool { return c.Name == here }
	level := m.level(folder, "")
	all := make([]web.Branch, 0, len(level.children)+2)
	if level.next != "" && here != "" && !slices.ContainsFunc(level.children, isHere) {
		if further := m.level(folder, here); slices.ContainsFunc(further.children, isHere) {
			all = append(all, level.branches[:topBranches]...)
			all = append(all, m.gap(folder, level.children[topBranches].Name))
			level = further
		}
	}
	for i, c := range level.children {
		b := level.branches[i]
		b.Current = c.Path == open
		if b.Open = isHere(c) && c.Pages > 0; b.Open {
			b.Below = m.tree(c.Path, open)
		}
		all = append(all, b)
	}
	if level.next != "" {
		all = append(all, m.gap(folder, level.next))
	}
	return all
}

// gap returns the link "Show more", which stands for the omitted entries of folder, beginning at the named entry. The
// page's script replaces the link with the response of [Menu.ServePart]. Without scripts, the link opens the folder's
// list.
func (m Menu) gap(folder, from string) web.Branch {
	address := "/-/pages?" + url.Values{"in": {folder}, "from": {from}}.Encode()
	return web.Branch{Link: web.Link{URL: address, Text: m.lang.T("Show more")}}
}

// ServePart serves GET /-/pages?in=&from=&part=menu, by which the browser loads more of the menu. The response is an
// HTML fragment with up to moreBranches entries of folder, beginning at ?from=.
func (m Menu) ServePart(w http.ResponseWriter, r *http.Request, folder string) error {
	children, next := m.catalog.Arranged(folder, m.order().Of(folder), r.URL.Query().Get("from"), moreBranches)
	branches := m.titles.Branches(children)
	if next != "" {
		branches = append(branches, m.gap(folder, next))
	}
	list, err := m.writer.Tree(branches)
	if err != nil {
		return err
	}
	w.Header()["Content-Type"], w.Header()["Cache-Control"] = server.ValueHTML, server.ValueNoCache
	server.Answer(w, r, http.StatusOK, []byte(list))
	return nil
}
