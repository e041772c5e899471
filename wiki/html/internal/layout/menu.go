package layout

import (
	"html/template"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/budget"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

const (
	maxRootBranches = 60  // entries of the menu that a page brings along
	maxBranches     = 30  // the same for an open folder
	topBranches     = 5   // those above the gap, where the open page is further down
	moreBranches    = 200 // entries that a script loads at once
)

// menuCacheBytes bounds the levels of the menu that are kept. [web.Writer] keeps as much of their HTML.
const menuCacheBytes = budget.Menus / 2

type Menu struct {
	principal *route.Principal // the reader
	catalog   *catalog.Catalog
	order     func() *api.Order // how editors have arranged the pages
	log       *slog.Logger
	lang      i18n.Language
	writer    *web.Writer
	titles    Titles
	cache     *Cache
}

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

// MenuState is all that the menu depends on, besides the reader and the open page.
type MenuState struct {
	names uint64 // state of the catalog
	order *api.Order
}

func (m Menu) State() MenuState { return MenuState{m.catalog.Names(), m.order()} }

// menuLevel is a part of a folder as the menu lists it.
type menuLevel struct {
	state    MenuState
	children []catalog.Child
	branches []web.Branch // of the children, all closed
	next     string       // the child after the last one, or empty
}

// levelKey names the part of a folder from one child on. The empty child is the first one.
type levelKey struct {
	folder string
	scope  string // identifies what the reader may see
	first  string
}

// menu returns the list of pages, open as far as a page.
func (m Menu) HTML(open string) template.HTML {
	html, err := m.writer.Tree(m.tree("", open))
	if err != nil {
		m.log.Error("menu", "err", err)
		return ""
	}
	return html
}

// level returns the children of a folder from one on, as many as the menu shows at first.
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

// tree returns the menu below a folder, open as far as a page.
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

// gap stands for the children of a folder from one on. A script replaces it by those; see menuPart.
func (m Menu) gap(folder, from string) web.Branch {
	address := "/-/pages?" + url.Values{"in": {folder}, "from": {from}}.Encode()
	return web.Branch{Link: web.Link{URL: address, Text: m.lang.T("Show more")}}
}

// ServePart serves GET /-/pages?in=&from=&part=menu, a list for the menu without a page around it.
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
