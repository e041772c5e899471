package favourite

import (
	_ "embed"
	"net/http"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

//go:embed page.html
var pageHTML string

var renderPage = route.Template[view](pageHTML)

// titledFavourite has a title if that differs from the name of its page.
type titledFavourite struct {
	api.Favourite
	Title string `json:"title,omitempty"`
}

func (l *Lists) titled(name string) titledFavourite {
	return titledFavourite{api.Favourite{Path: name}, l.wiki.Heading(name)}
}

// view is what page.html shows.
type view struct {
	Items []titledFavourite
	Offer string // a page that the user is about to add
}

func (view) Address(name string) string { return route.PagePath(name) }

// Routes returns the favourites of the calling user.
func (l *Lists) Routes() []route.Route {
	row := func(method, path, summary string, handler route.Handler, query ...route.Param) route.Route {
		return route.Route{Method: method, Path: path, Summary: summary, Permission: authz.Account, Handler: handler, Query: query}
	}
	const list, html = route.V1 + "favourites", "/-/favourites"
	page := route.String("page", "The name of a page.")
	return []route.Route{
		row(http.MethodGet, list, "Lists the user's favourites.", route.Returns(func(c route.Call) (api.List[titledFavourite], error) {
			names, err := l.Of(c.Principal())
			return api.ListOf(api.Map(names, l.titled), ""), err
		})),
		row(http.MethodPut, list, "Adds a favourite.", route.NoContent(func(c route.Call) error {
			return l.Add(c.Context(), c.Principal(), c.Query("page"))
		}), page),
		row(http.MethodDelete, list, "Removes a favourite.", route.NoContent(func(c route.Call) error {
			return l.Remove(c.Context(), c.Principal(), c.Query("page"))
		}), page),
		row(http.MethodGet, html, "Shows the user's favourites.", route.HTML(l.page), page),
		row(http.MethodPost, html, "Takes the forms of this page.", route.Handler{Serve: l.act, Request: route.FormBody()}),
	}
}

func (l *Lists) page(c route.Call) (route.Page, error) {
	names, err := l.Of(c.Principal())
	if err != nil {
		return route.Page{}, err
	}
	v := view{Items: api.Map(names, l.titled)}
	if offer := c.Query("page"); !slices.Contains(names, offer) {
		v.Offer = offer
	}
	c.NoStore()
	body, err := renderPage(c.Language(), v)
	return route.Page{Title: c.Language().T("Favourites"), Body: body}, err
}

func (l *Lists) act(c route.Call) error {
	form, err := c.Form()
	if err != nil {
		return err
	}
	if form.Has("add") {
		err = l.Add(c.Context(), c.Principal(), form.Get("add"))
	} else {
		err = l.Remove(c.Context(), c.Principal(), form.Get("remove"))
	}
	if err == nil {
		c.Redirect("/-/favourites")
	}
	return err
}
