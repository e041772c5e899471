package comment

import (
	"cmp"
	_ "embed"
	"errors"
	"html/template"
	"net/http"
	"net/url"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

//go:embed threads.html
var threadsHTML string

var renderThreads = route.Template[view](threadsHTML)

// view is what threads.html shows.
type view struct {
	authz.Principal
	Page, PageURL, Author string
	Threads               []api.Thread
	MayComment            bool
	Fewer                 map[string]bool // by thread: the page has its quote less often than it had
	Problem               *api.Error
	Unsent                string
	Saved                 string        // the comment that the reader has just written
	Report                template.HTML // whom it has notified

	board  *Board
	links  Links
	stored map[string]*entry // by ID
}

func (v view) MayDelete(c api.Comment) bool {
	return c.Text != "" && v.MayComment && mayDelete(v.Principal, v.Page, c)
}

func (v view) MayEdit(c api.Comment) bool { return v.MayComment && mayEdit(v.Principal, c) }

func (v view) MayResolve(t api.Thread) bool { return mayResolve(v.Principal, v.Page, t) }

func (v view) HasReport(t api.Thread) bool {
	return v.Report != "" && slices.ContainsFunc(t.Comments, func(c api.Comment) bool { return c.ID == v.Saved })
}

func (v view) AuthorOf(c api.Comment) api.Person { return v.board.mentioned(c.User, c.Author) }

// Markup returns one of the texts of a comment as HTML.
func (v view) Markup(c api.Comment, text string) template.HTML {
	m := markup{links: v.links, person: v.board.mentioned}
	if stored := v.stored[c.ID]; stored != nil {
		m.worked = stored.Worked
	}
	return m.html(text)
}

func (b *Board) servePage(c route.Call) (err error) {
	name, part := c.Var("path"), route.IsSet(c.Query("part"))
	v := view{Principal: c.Principal(), Page: name, PageURL: route.PagePath(name), Saved: c.Query("saved"), board: b}
	page := route.Page{Title: c.Language().T("Comments on %s", name), Status: http.StatusOK, Bare: part}
	if cookie, err := c.R.Cookie("erwik_author"); err == nil {
		v.Author, _ = url.QueryUnescape(cookie.Value) // only a suggestion
	}
	if c.R.Method == http.MethodPost {
		form, err := c.Form()
		if err != nil {
			return err
		}
		v.Saved, err = b.act(c, form)
		if problem, ok := errors.AsType[*api.Error](err); ok {
			v.Problem, v.Unsent, page.Status = problem, form.Get("text"), problem.Status
		} else if err != nil {
			return err
		} else if !part {
			c.Redirect(afterForm(c.R.URL.EscapedPath(), v.Saved))
			return nil
		}
		v.Author = cmp.Or(form.Get("author"), v.Author)
	}
	if err := b.fill(c, &v); err != nil {
		return err
	}
	if page.Body, err = renderThreads(c.Language(), v); err != nil {
		return err
	}
	return c.Host.WritePage(c.W, c.R, page)
}

func afterForm(path, saved string) string {
	if saved == "" {
		return path
	}
	return path + "?saved=" + saved + "#ui:" + saved
}

// fill adds the threads to a view.
func (b *Board) fill(c route.Call, v *view) (err error) {
	if v.Threads, err = b.Threads(c.Context(), v.Principal, v.Page); err != nil {
		return err
	}
	if v.Fewer, err = b.lostQuotes(c.Context(), v.Page, v.Threads); err != nil {
		return err
	}
	v.MayComment = b.checkComment(v.Principal, v.Page) == nil
	if len(v.Threads) == 0 {
		return nil
	}
	v.links, v.stored = b.wiki.LinksOf(v.Principal, v.Page), map[string]*entry{}
	err = b.read(func(x index) {
		for _, t := range v.Threads {
			for _, shown := range t.Comments {
				v.stored[shown.ID] = x.byKey[shown.ID]
			}
		}
	})
	saved := v.stored[v.Saved]
	if err != nil || saved == nil || saved.User != v.User || !v.Accounts {
		return err
	}
	var others []string
	if saved.Edited.IsZero() {
		others = slices.Concat(saved.Answered, saved.Authors)
	}
	reach, err := b.reach(v.Principal, saved.Text, others, append(saved.names(), v.Page)...)
	if err == nil {
		v.Report, err = reportHTML(c.Language(), reach.Report)
	}
	return err
}

// act does what a form asks for, and returns the comment that it has written, if any.
func (b *Board) act(c route.Call, form url.Values) (id string, err error) {
	ctx, by, page := c.Context(), c.Principal(), c.Var("path")
	var saved api.SavedComment
	switch {
	case form.Has("delete"):
		err = b.Delete(ctx, by, page, form.Get("delete"))
	case form.Has("edit"):
		saved, err = b.Edit(ctx, by, page, api.CommentEdit{ID: form.Get("edit"), Version: form.Get("version"), Text: form.Get("text")})
	case !form.Has("resolve") || tidy(form.Get("text")) != "":
		saved, err = b.addOnce(ctx, by, page, api.CommentRequest{
			Text: form.Get("text"), ReplyTo: form.Get("thread"), Author: form.Get("author"),
			Passage: api.Passage{Quote: form.Get("quote"), Before: form.Get("before"), After: form.Get("after")},
		}, form.Get("key"))
	}
	if err == nil && form.Has("resolve") { // after the reply, which would open the thread again
		_, err = b.Resolve(ctx, by, page, api.ResolveRequest{ID: form.Get("thread"), Resolved: route.IsSet(form.Get("resolve"))})
	}
	return saved.ID, err
}
