package wiki

import (
	"net/http"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/files"
	"github.com/erwik/erwik/wiki/httpapi"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui"
	"github.com/erwik/erwik/wiki/ui/editing"
	"github.com/erwik/erwik/wiki/ui/history"
	"github.com/erwik/erwik/wiki/ui/listing"
	"github.com/erwik/erwik/wiki/ui/reading"
	"github.com/erwik/erwik/wiki/ui/status"
)

// Routes reach pages only through the adapters of this file, which hand them the view of their principal.

// Short names for method expressions in the route table.
type (
	inAPI   = *httpapi.Handler
	inHTML  = *ui.Handler
	inFiles = *files.Handler

	inConflicts = *reading.Conflicts
	inEditing   = *editing.Handler
	inHistory   = *history.Handler
	inListing   = *listing.Handler
	inNodes     = *status.Nodes
	inServices  = *status.Services
)

// action is a method of one of the handlers.
type action[H any] func(H, http.ResponseWriter, *http.Request) error

func (h *Handler) api(serve action[inAPI]) route.Func {
	return func(c route.Call) error { return serve(&httpapi.Handler{View: h.For(c.Principal())}, c.W, c.R) }
}

func (h *Handler) html(serve action[inHTML]) route.Func {
	return func(c route.Call) error { return serve(h.site.ViewOf(c.R, c.Principal()), c.W, c.R) }
}

// screen serves an action of one part of the user interface.
func screen[Part any](h *Handler, part func(inHTML) Part, serve action[Part]) route.Func {
	return func(c route.Call) error { return serve(part(h.site.ViewOf(c.R, c.Principal())), c.W, c.R) }
}

func (h *Handler) files(serve action[inFiles]) route.Func {
	return func(c route.Call) error {
		return serve(&files.Handler{Handler: h.site.ViewOf(c.R, c.Principal())}, c.W, c.R)
	}
}

// plain adapts an action that reads no pages.
func plain(serve server.Action) route.Func {
	return func(c route.Call) error { return serve(c.W, c.R) }
}
