package work

import (
	"cmp"
	_ "embed"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/internal/route"
)

const pagePath = "/-/work"

//go:embed page.html
var pageHTML string

var render = route.Template[view](pageHTML)

type view struct {
	By         authz.Principal
	For        string // empty for a user's own tasks
	IsComplete bool
	Today      calendar.Date
	Tasks      api.List[Task]
	Reviews    reviews
	Unread     []notification
	Edited     []Edited
}

type notification struct {
	api.InboxItem
	Says, Excerpt string
}

// Address returns that of a page.
func (view) Address(name string) string { return route.PagePath(name) }

// Folder tells pages with equal titles apart.
func (view) Folder(name string) string { return name[:max(0, strings.LastIndexByte(name, '/'))] }

// IsPast reports whether there is a date, as in ISO 8601, and it is overdue.
func (v view) IsPast(due string) bool { return due != "" && due < v.Today.String() }

func (o Overview) page(c route.Call) (page route.Page, err error) {
	v := view{By: c.Principal(), For: nameIn(c.Query("for")), IsComplete: o.Wiki.AwaitIndex(c.Context())}
	v.Today = route.Today(c.R)
	typed := o.Wiki.TypedName(c.R)
	if v.By.User == "" {
		firstName, _, _ := strings.Cut(typed, " ") // a mention is one word
		v.For = cmp.Or(v.For, firstName)
	}
	if v.Tasks, err = o.tasksByDue(v.By, Query{For: v.For, SkipsArchived: true}, c.Query("cursor"), listLength); err != nil {
		return page, err
	}
	for i, task := range v.Tasks.Items {
		if task.Due != "" { // it has a place of its own
			task.Text = o.Wiki.WithoutDue(task.Text)
		}
		v.Tasks.Items[i].Text = o.Wiki.Shown(v.By, task.Path, task.Text)
	}
	if v.Reviews, err = o.reviewsOf(v.By, v.For, typed, v.Today); err != nil {
		return page, err
	}
	if v.Unread, err = o.unread(c); err != nil {
		return page, err
	}
	if v.Edited, err = o.Wiki.Edited(v.By, typed, recentPages); err != nil {
		return page, err
	}
	c.NoStore()
	body, err := render(c.Language(), v)
	return route.Page{Title: c.Language().T("My work"), Body: body}, err
}

func (o Overview) unread(c route.Call) ([]notification, error) {
	by := c.Principal()
	if !by.Can(authz.Account) {
		return nil, nil
	}
	unread, err := o.Wiki.Unread(by)
	return api.Map(unread, func(item api.InboxItem) notification {
		return notification{item, item.Says(c.Language(), by.User, o.Wiki), o.Wiki.Shown(by, item.Page, item.Excerpt())}
	}), err
}
