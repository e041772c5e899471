package html

// The methods of this file assemble the parts of the user interface from the Handler's view of the wiki, so a part
// sees no more than the Handler's reader may. Parts are made at each use, because programs may set the exported fields
// of Handler and Server after New. The parts that serve a cached page are plain values, and cost no allocation.

func (h *Handler) layout() frameLayout {
	return newFrameLayout(h.Server, h.Web, h.Lang, h.layoutCache)
}

func (h *Handler) renderer() textRenderer {
	return newTextRenderer(h.Server, h.Lang, h.textCache)
}

func (h *Handler) articles() articleHandler {
	return newArticleHandler(h.Server, h.layout(), h.renderer(), h.articleCache)
}

func (h *Handler) conflicts() *conflictHandler {
	return newConflictHandler(h.Server, h.layout(), h.renderer())
}

func (h *Handler) reading() *readingHandler {
	return newReadingHandler(h.Server, h.layout(), h.renderer(), h.articleCache)
}

func (h *Handler) saver() pageSaver {
	return newPageSaver(h.Server)
}

func (h *Handler) editing() *editingHandler {
	return newEditingHandler(h.Server, h.layout(), h.renderer())
}

func (h *Handler) organize() *organizeHandler {
	return newOrganizeHandler(h.Server, h.layout())
}

func (h *Handler) history() *historyHandler {
	return newHistoryHandler(h.Server, h.layout(), h.renderer(), h.historyCache)
}

func (h *Handler) listing() *listingHandler {
	return newListingHandler(h.Server, h.layout())
}

func (h *Handler) nodes() *nodesHandler {
	return newNodesHandler(h.Server, h.layout())
}

func (h *Handler) services() *servicesHandler {
	return newServicesHandler(h.Server, h.layout())
}
