package node

import (
	"errors"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/team/favourite"
	"github.com/erwik/erwik/team/order"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/page"
)

// arrangement holds the features by which people arrange the menu.
type arrangement struct {
	order      *order.Table
	favourites *favourite.Lists
}

func (n *Node) openArrangement() error {
	pages, a := &teamWiki{Node: n}, &n.arrangement
	a.order, a.favourites = order.Open(n.store, pages), favourite.Open(n.store, pages)
	n.onClose(func() error { return errors.Join(a.order.Close(), a.favourites.Close()) })
	return nil
}

func (a *arrangement) routes() []route.Route {
	return slices.Concat(a.order.Routes(), a.favourites.Routes())
}

func (w *teamWiki) Entries(folder string, first []string, most int) []string {
	children, _ := w.wiki.Catalog.Arranged(folder, first, "", most)
	return api.Map(children, func(c catalog.Child) string { return c.Name })
}

func (w *teamWiki) Heading(name string) string { return w.wiki.Catalog.Heading(page.Name(name)) }
