package watch

import (
	"cmp"
	_ "embed"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

//go:embed inbox.html
var inboxHTML string

var renderInbox = route.Template[inboxPage](inboxHTML)

type inboxPage struct {
	inbox
	call           route.Call
	wiki           Wiki
	Offer          string // a page that the user may want to watch
	WatchesCreated bool
}

// Title returns what the page calls a name.
func (p inboxPage) Title(name string) string {
	switch {
	case name == "/":
		return p.call.Language().T("The whole wiki")
	case !p.call.Principal().CanRead(name): // anybody can put a name into the address
		return name
	}
	return p.wiki.Title(name)
}

// Picker chooses what to watch.
func (inboxPage) Picker() route.Picker { return route.Picker{Form: "/-/inbox", Field: "watch"} }

// Byline returns what the page calls a user.
func (p inboxPage) Byline(user string) string { return p.wiki.Byline(user) }

// Routes returns the inbox and the watch list of the calling user.
func (l *Lists) Routes() []route.Route {
	row := func(method, path, summary string, handler route.Handler, query ...route.Param) route.Route {
		return route.Route{Method: method, Path: path, Summary: summary, Permission: authz.Account, Limit: route.Costly, Handler: handler, Query: query}
	}
	page := route.String("page", "A page or folder; / is the whole wiki.")
	set := route.NoContent(func(c route.Call) error {
		return l.Set(c.Context(), c.Principal(), c.Query("page"), c.R.Method == http.MethodPut)
	})
	return []route.Route{
		row("GET", route.V1+"watches", "Lists what the user watches.", route.Returns(func(c route.Call) (api.Watches, error) {
			return l.watchList(c.Principal())
		})),
		row("PUT", route.V1+"watches", "Watches a page or folder.", set, page),
		row("DELETE", route.V1+"watches", "Stops watching a page or folder.", set, page),
		row("GET", route.V1+"inbox", "Lists changes, mentions and replies.", route.Returns(l.list)),
		row("POST", route.V1+"inbox", "Marks items as read.", route.JSON(func(c route.Call, r api.ReadRequest) (list api.List[api.InboxItem], _ error) {
			if err := l.markRead(c.Context(), c.Principal(), r.IDs); err != nil {
				return list, err
			}
			return l.list(c)
		})),
		row("GET", "/-/inbox", "Shows the inbox.", route.HTML(l.page), page),
		row("POST", "/-/inbox", "Takes the forms of the inbox.", route.Handler{Serve: l.act, Request: route.FormBody()}),
	}
}

func (l *Lists) list(c route.Call) (api.List[api.InboxItem], error) {
	box, err := l.inbox(c.Principal())
	return api.ListOf(box.Entries, ""), err
}

func (l *Lists) page(c route.Call) (route.Page, error) {
	box, err := l.inbox(c.Principal())
	if err != nil {
		return route.Page{}, err
	}
	watchesCreated, err := l.watchesCreated(box.User)
	if err != nil {
		return route.Page{}, err
	}
	c.NoStore()
	body, err := renderInbox(c.Language(), inboxPage{box, c, l.wiki, cmp.Or(c.Query("watch"), c.Query("page")), watchesCreated})
	return route.Page{Title: c.Language().T("Inbox"), Body: body}, err
}

func (l *Lists) act(c route.Call) error {
	form, err := c.Form()
	switch {
	case err != nil:
	case form.Has("read"):
		err = l.markRead(c.Context(), c.Principal(), form["read"])
	case form.Has("preferences"):
		err = l.setWatchesCreated(c.Context(), c.Principal(), form.Has("created"))
	default:
		err = l.Set(c.Context(), c.Principal(), form.Get("watch")+form.Get("unwatch"), form.Has("watch"))
	}
	if err == nil {
		c.Redirect(cmp.Or(form.Get("next"), "/-/inbox"))
	}
	return err
}
