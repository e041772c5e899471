package ui

import (
	"github.com/erwik/erwik/wiki/ui/editing"
	"github.com/erwik/erwik/wiki/ui/history"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/listing"
	"github.com/erwik/erwik/wiki/ui/organize"
	"github.com/erwik/erwik/wiki/ui/reading"
	"github.com/erwik/erwik/wiki/ui/render"
	"github.com/erwik/erwik/wiki/ui/status"
)

// The methods of this file assemble the parts of the user interface from the Handler's view of the wiki, so a part
// sees no more than the Handler's reader may. Parts are made at each use, since a request needs few of them. Those that
// serve a cached page are plain values, and cost no allocation.

// Layout returns the frame around each screen.
func (h *Handler) Layout() layout.Layout {
	return layout.New(h.View, h.Web, h.Lang, h.layoutCache)
}

func (h *Handler) renderer() render.Renderer {
	return render.New(h.View, h.Lang, h.textCache, h.Thumbnails)
}

func (h *Handler) articles() reading.Articles {
	return reading.NewArticles(h.Layout(), h.renderer(), h.articleCache)
}

// ConflictScreens returns the screens of conflicts.
func (h *Handler) ConflictScreens() *reading.Conflicts {
	return reading.NewConflicts(h.Layout(), h.renderer())
}

func (h *Handler) reading() *reading.Handler {
	return reading.New(h.Layout(), h.renderer(), h.articleCache)
}

// Saver returns what saves the forms of the editor.
func (h *Handler) Saver() editing.Saver {
	return editing.NewSaver(h.View)
}

// Editing returns the editor.
func (h *Handler) Editing() *editing.Handler {
	return editing.New(h.Layout(), h.renderer())
}

func (h *Handler) organize() *organize.Handler {
	return organize.New(h.Layout())
}

// History returns the screens of versions, differences and recent changes.
func (h *Handler) History() *history.Handler {
	return history.New(h.Layout(), h.renderer(), h.historyCache)
}

// Listing returns the lists of pages, and the search.
func (h *Handler) Listing() *listing.Handler {
	return listing.New(h.Layout())
}

// NodeScreen returns the screen about the mesh.
func (h *Handler) NodeScreen() *status.Nodes {
	return status.NewNodes(h.Layout())
}

// ServiceScreens returns the screens about services.
func (h *Handler) ServiceScreens() *status.Services {
	return status.NewServices(h.Layout())
}
