package comment

import (
	"cmp"
	_ "embed"
	"errors"
	"net/http"
	"net/url"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

//go:embed threads.html
var threadsHTML string

var renderThreads = route.Template[view](threadsHTML)

// view is what threads.html shows.
type view struct {
	route.Principal
	Page, PageURL, Author string
	Threads               []api.Thread
	Fewer                 map[string]bool // by thread: the page has its quote less often than it had
	Problem, Unsent       string
}

func (v view) MayDelete(c api.Comment) bool {
	return c.Text != "" && v.CanWrite(v.Page) && mayDelete(v.Principal, c)
}

// Routes returns the JSON API, and the page that also works without scripts.
func (b *Board) Routes() []route.Route {
	const ofPage, html = route.V1 + "comments/{path:(?s:.+)}", "/-/comments/{path:(?s:.+)}"
	page := route.Handler{Serve: b.servePage, Response: route.Media("text/html")}
	return []route.Route{{
		Method: "GET", Path: ofPage, Permission: route.ReadSome, Summary: "Lists the threads of a page, the oldest first.",
		Handler: route.Returns(func(c route.Call) (api.List[api.Thread], error) {
			threads, err := b.Threads(c.Context(), c.Principal(), c.Var("path"))
			return api.ListOf(threads, ""), err
		}),
	}, {
		Method: "POST", Path: ofPage, Permission: route.EditSome, Summary: "Adds a comment or a reply.",
		Handler: route.JSON(func(c route.Call, request api.CommentRequest) (api.Comment, error) {
			return b.Add(c.Context(), c.Principal(), c.Var("path"), request)
		}),
	}, {
		Method: "PATCH", Path: ofPage, Permission: route.EditSome, Summary: "Resolves a thread, or opens it again.",
		Handler: route.JSON(func(c route.Call, request api.ResolveRequest) (api.Thread, error) {
			return b.Resolve(c.Context(), c.Principal(), c.Var("path"), request)
		}),
	}, {
		Method: "DELETE", Path: ofPage, Permission: route.EditSome, Summary: "Deletes a comment.",
		Query:   []route.Param{route.String("id", "The comment.")},
		Handler: route.NoContent(func(c route.Call) error { return b.Delete(c.Context(), c.Principal(), c.Var("path"), c.Query("id")) }),
	}, {
		Method: "GET", Path: html, Permission: route.ReadSome, Summary: "Shows the comments of a page.", Handler: page,
		Query: []route.Param{route.String("part", "1 leaves out the page layout.")},
	}, {
		Method: "POST", Path: html, Permission: route.ReadSome, Summary: "Takes a comment from a form.", Handler: page.Accepts(route.FormBody()),
	}}
}

func (b *Board) servePage(c route.Call) (err error) {
	name, part := c.Var("path"), route.IsSet(c.Query("part"))
	v := view{Principal: c.Principal(), Page: name, PageURL: route.PagePath(name)}
	page := route.Page{Title: "Comments on " + name, Status: http.StatusOK}
	if cookie, err := c.R.Cookie("erwik_author"); err == nil {
		v.Author, _ = url.QueryUnescape(cookie.Value) // only a suggestion
	}
	if c.R.Method == http.MethodPost {
		form, err := c.Form()
		if err != nil {
			return err
		}
		err = b.act(c, form)
		if problem, ok := errors.AsType[*route.Error](err); ok {
			v.Problem, v.Unsent, page.Status = problem.Detail, form.Get("text"), problem.Status
		} else if err != nil {
			return err
		} else if !part {
			c.Redirect(c.R.URL.EscapedPath())
			return nil
		}
		v.Author = cmp.Or(form.Get("author"), v.Author)
	}
	if v.Threads, err = b.Threads(c.Context(), v.Principal, name); err != nil {
		return err
	}
	if v.Fewer, err = b.lostQuotes(c.Context(), name, v.Threads); err != nil {
		return err
	}
	if page.Body, err = renderThreads(c.Language(), v); err != nil {
		return err
	}
	page.Bare = part
	return c.Host.WritePage(c.W, c.R, page)
}

func (b *Board) act(c route.Call, form url.Values) (err error) {
	ctx, by, page := c.Context(), c.Principal(), c.Var("path")
	switch {
	case form.Has("delete"):
		err = b.Delete(ctx, by, page, form.Get("delete"))
	case form.Has("resolve"):
		_, err = b.Resolve(ctx, by, page, api.ResolveRequest{ID: form.Get("thread"), Resolved: route.IsSet(form.Get("resolve"))})
	default:
		_, err = b.Add(ctx, by, page, api.CommentRequest{
			Text: form.Get("text"), ReplyTo: form.Get("thread"), Author: form.Get("author"),
			Passage: api.Passage{Quote: form.Get("quote"), Before: form.Get("before"), After: form.Get("after")},
		})
	}
	return err
}
