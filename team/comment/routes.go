package comment

import (
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

// Routes returns the JSON API, and the page that also works without scripts.
func (b *Board) Routes() []route.Route {
	const ofPage, html = route.V1 + "comments/{path:(?s:.+)}", "/-/comments/{path:(?s:.+)}"
	page := route.Handler{Serve: b.servePage, Response: route.Media("text/html")}
	part := route.String("part", "1 leaves out the page layout.")
	return []route.Route{{
		Method: "GET", Path: ofPage, Permission: authz.ReadSome, Summary: "Lists the threads of a page, the oldest first.",
		Handler: route.Returns(func(c route.Call) (api.List[api.Thread], error) {
			threads, err := b.Threads(c.Context(), c.Principal(), c.Var("path"))
			return api.ListOf(threads, ""), err
		}),
	}, {
		Method: "POST", Path: ofPage, Permission: authz.ReadSome, Summary: "Adds a comment or a reply.",
		Handler: route.JSON(func(c route.Call, request api.CommentRequest) (api.SavedComment, error) {
			return b.Add(c.Context(), c.Principal(), c.Var("path"), request)
		}),
	}, {
		Method: "PUT", Path: ofPage, Permission: authz.ReadSome, Summary: "Edits a comment.",
		Handler: route.JSON(func(c route.Call, request api.CommentEdit) (api.SavedComment, error) {
			return b.Edit(c.Context(), c.Principal(), c.Var("path"), request)
		}),
	}, {
		Method: "PATCH", Path: ofPage, Permission: authz.ReadSome, Summary: "Resolves a thread, or opens it again.",
		Handler: route.JSON(func(c route.Call, request api.ResolveRequest) (api.Thread, error) {
			return b.Resolve(c.Context(), c.Principal(), c.Var("path"), request)
		}),
	}, {
		Method: "DELETE", Path: ofPage, Permission: authz.ReadSome, Summary: "Deletes a comment.",
		Query:   []route.Param{route.String("id", "The comment.")},
		Handler: route.NoContent(func(c route.Call) error { return b.Delete(c.Context(), c.Principal(), c.Var("path"), c.Query("id")) }),
	}, {
		Method: "GET", Path: route.V1 + "mentionable/{path:(?s:.+)}", Permission: authz.Account, Limit: route.Costly,
		Summary: "Lists users and groups that can read a page, to complete a mention.",
		Query: []route.Param{
			route.String("q", "A part of a login, a display name or a group's name."),
			route.String("text", "Instead of q: lists the users whom this text mentions."),
		},
		Handler: route.Returns(func(c route.Call) (api.List[api.Mentionable], error) {
			if text := c.Query("text"); text != "" {
				found, err := b.Mentioned(c.Principal(), c.Var("path"), text)
				return api.ListOf(found, ""), err
			}
			found, err := b.Suggest(c.Principal(), c.Var("path"), c.Query("q"))
			return api.ListOf(found, ""), err
		}),
	}, {
		Method: "GET", Path: "/-/comments", Permission: authz.ReadSome, Limit: route.Costly, Summary: "Shows the newest comments.",
		Handler: route.HTML(b.recentPage), Query: []route.Param{part},
	}, {
		Method: "GET", Path: html, Permission: authz.ReadSome, Summary: "Shows the comments of a page.", Handler: page,
		Query: []route.Param{part, route.String("saved", "A comment of the reader; the page says whom it has notified.")},
	}, {
		Method: "POST", Path: html, Permission: authz.ReadSome, Summary: "Takes a comment from a form.", Handler: page.Accepts(route.FormBody()),
	}}
}
