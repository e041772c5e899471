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
// sees no more than the Handler's reader may. Parts are made at each use, because programs may set the exported fields
// of Handler and Server after New. The parts that serve a cached page are plain values, and cost no allocation.

func (h *Handler) layout() layout.Layout {
	return layout.New(h.Server, h.Web, h.Lang, h.layoutCache)
}

func (h *Handler) renderer() render.Renderer {
	return render.New(h.Server, h.Lang, h.textCache, h.Thumbnails)
}

func (h *Handler) articles() reading.Articles {
	return reading.NewArticles(h.Server, h.layout(), h.renderer(), h.articleCache)
}

func (h *Handler) conflicts() *reading.Conflicts {
	return reading.NewConflicts(h.Server, h.layout(), h.renderer())
}

func (h *Handler) reading() *reading.Handler {
	return reading.New(h.Server, h.layout(), h.renderer(), h.articleCache)
}

func (h *Handler) saver() editing.Saver {
	return editing.NewSaver(h.Server)
}

func (h *Handler) editing() *editing.Handler {
	return editing.New(h.Server, h.layout(), h.renderer())
}

func (h *Handler) organize() *organize.Handler {
	return organize.New(h.Server, h.layout())
}

func (h *Handler) history() *history.Handler {
	return history.New(h.Server, h.layout(), h.renderer(), h.historyCache)
}

func (h *Handler) listing() *listing.Handler {
	return listing.New(h.Server, h.layout())
}

func (h *Handler) nodes() *status.Nodes {
	return status.NewNodes(h.Server, h.layout())
}

func (h *Handler) services() *status.Services {
	return status.NewServices(h.Server, h.layout())
}
