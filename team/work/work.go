// Package work shows people what waits for them: open tasks, pages to review, unread mentions, and the pages that they
// have lately edited. It stores nothing. The browser adds its drafts.
package work

import (
	"context"
	"iter"
	"net/http"
	"net/url"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage/format"
)

// docs/reference/limits.md lists these limits.
const (
	listLength  = 100 // tasks, unless the caller asks for another number
	maxList     = 1000
	recentPages = 10
)

// Task is an unticked box whose words mention somebody.
type Task struct {
	Path   string      `json:"path"`
	Title  string      `json:"title"` // of the page
	Text   string      `json:"text"`  // without markup
	ID     string      `json:"id"`    // unique in the page
	Commit format.Hash `json:"commit"`
	Offset int         `json:"offset"` // of the box in the page's text, in bytes
	// Due is the earliest date behind a 📅 in its words, as 2027-01-15.
	Due string `json:"due,omitempty"`
	// Archived says that the page is. Then the task reminds nobody.
	Archived bool `json:"archived,omitempty"`
}

// Query asks for tasks.
type Query struct {
	// For is a name as it stands behind "@". Empty: the user and their groups, or anybody if there is no user.
	For string
	// From leaves out the pages whose names sort before it.
	From string
	// SkipsArchived leaves out archived pages.
	SkipsArchived bool
}

// Tick closes a task, or opens it again.
type Tick struct {
	Commit format.Hash // of the page, whatever its name and text are by now
	ID     string
	Done   bool
}

// Edited is a page that somebody has changed.
type Edited struct {
	Path, Title string
	Time        time.Time
}

// Wiki gives only what the caller may read.
type Wiki interface {
	// AwaitIndex waits briefly for the index of tasks, and reports whether that has all saves so far.
	AwaitIndex(context.Context) bool
	// Tasks are ordered by path and offset.
	Tasks(authz.Principal, Query) (iter.Seq[Task], error)
	// Tick reports false if the task is no longer there as it was.
	Tick(route.Call, Tick) (found bool, err error)
	// Reviews returns the pages whose review is due until a day, the earliest first: those of some owners, or else of
	// the user, or else of anybody.
	Reviews(by authz.Principal, owners []string, until calendar.Date) ([]api.ReviewedPage, error)
	// Edited returns the last pages of a user, or else of a typed name, or else of anybody.
	Edited(by authz.Principal, typed string, most int) ([]Edited, error)
	Unread(authz.Principal) ([]api.InboxItem, error)
	// Byline returns the display name of a user, with the login if another user has a similar one.
	Byline(user string) string
	// Shown returns words of a page with the names of those whom they mention.
	Shown(by authz.Principal, page, words string) string
	// WithoutDue returns the words of a task without its due date.
	WithoutDue(words string) string
	// Title returns what lists call a page.
	Title(name string) string
	// TypedName returns the name that a visitor has given, or "".
	TypedName(*http.Request) string
}

// Overview serves the page and the list of tasks.
type Overview struct{ Wiki Wiki }

// Routes returns them.
func (o Overview) Routes() []route.Route {
	whose := route.String("for", "The name that the tasks mention. Default: the user and their groups.")
	cursor := route.String("cursor", "The value next of the previous response.")
	return []route.Route{{
		Method: "GET", Path: route.V1 + "tasks", Summary: "Lists open tasks, by page or by date.",
		Permission: authz.ReadSome, Limit: route.Costly, Handler: route.Returns(o.list),
		Query: []route.Param{
			whose, cursor, route.Int("limit", "The most tasks in the response."),
			route.String("order", "page, which is the default, or due: the earliest first, and those without a date last."),
		},
	}, {
		Method: "GET", Path: pagePath, Summary: "Shows the caller's tasks, mentions and recent pages.",
		Permission: authz.ReadSome, Limit: route.Costly, Handler: route.HTML(o.page), Query: []route.Param{whose, cursor},
	}, {
		Method: "POST", Path: pagePath, Summary: "Ticks a task.",
		Permission: authz.EditSome, Handler: route.Handler{Serve: o.tick, Request: route.FormBody()},
	}}
}

func (o Overview) tick(c route.Call) error {
	form, err := c.Form()
	if err != nil {
		return err
	}
	commit, err := format.ParseHash(form.Get("commit"))
	if err != nil {
		return api.BadRequest("commit", "%v", err)
	}
	found, err := o.Wiki.Tick(c, Tick{Commit: commit, ID: form.Get("task"), Done: form.Has("done")})
	if err != nil {
		return err
	}
	if !found {
		return api.Refuse(http.StatusConflict, "conflict", "tick it on its page", "the task has changed, or its page has a conflict")
	}
	if form.Has("return") { // the button for browsers without scripts
		c.Redirect((&url.URL{Path: pagePath, RawQuery: c.R.URL.RawQuery}).String())
		return nil
	}
	c.W.WriteHeader(http.StatusNoContent)
	return nil
}
