package ui

import (
	"net/http"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/web"
)

// Chrome returns the frame of a page below /-/.
func (h *Handler) Chrome(r *http.Request, title string) *web.Chrome {
	return h.layout().Chrome(r, title)
}

// Revision describes a commit for a list.
func (h *Handler) Revision(c *storage.Commit) web.Revision {
	return h.layout().Words().Revision(c)
}

// ConflictsPage serves GET /-/conflicts.
func (h *Handler) ConflictsPage(w http.ResponseWriter, r *http.Request) error {
	return h.conflicts().List(w, r)
}

// AcceptProposals serves POST /-/conflicts.
func (h *Handler) AcceptProposals(w http.ResponseWriter, r *http.Request) error {
	return h.saver().AcceptProposals(w, r)
}

// NewPage serves GET /-/new, the editor of a page that has no name yet. With ?name=, it leads to the editor of that
// name, or asks for a better one.
func (h *Handler) NewPage(w http.ResponseWriter, r *http.Request) error {
	return h.editing().NewPage(w, r)
}

// OfflinePage serves GET /-/offline. Browsers keep it, and show it while the node is unreachable.
func (h *Handler) OfflinePage(w http.ResponseWriter, r *http.Request) error {
	return h.editing().Offline(w, r)
}

// Preview serves the API call that renders an unsaved text.
func (h *Handler) Preview(w http.ResponseWriter, r *http.Request) error {
	return h.editing().Preview(w, r)
}

// BlamePage serves GET /{page}?blame: who wrote each line last.
func (h *Handler) BlamePage(w http.ResponseWriter, r *http.Request) error {
	return h.history().Blame(w, r)
}

// DeletedPage serves GET /-/deleted.
func (h *Handler) DeletedPage(w http.ResponseWriter, r *http.Request) error {
	return h.history().Deleted(w, r)
}

// RecentPage serves GET /-/recent?in=&author=.
func (h *Handler) RecentPage(w http.ResponseWriter, r *http.Request) error {
	return h.history().Recent(w, r)
}

// BacklinksPage serves GET /-/backlinks/{page}.
func (h *Handler) BacklinksPage(w http.ResponseWriter, r *http.Request) error {
	return h.listing().Backlinks(w, r)
}

// OrphansPage serves GET /-/orphans.
func (h *Handler) OrphansPage(w http.ResponseWriter, r *http.Request) error {
	return h.listing().Orphans(w, r)
}

// PagesPage serves GET /-/pages?in=, all pages or those of a folder.
func (h *Handler) PagesPage(w http.ResponseWriter, r *http.Request) error {
	return h.listing().Pages(w, r)
}

// SearchPage serves GET /-/search?q=&in=&by=&only=.
func (h *Handler) SearchPage(w http.ResponseWriter, r *http.Request) error {
	return h.listing().Search(w, r)
}

// TagsPage serves GET /-/tags, and GET /-/tags?tag= with the pages of a tag.
func (h *Handler) TagsPage(w http.ResponseWriter, r *http.Request) error {
	return h.listing().Tags(w, r)
}

// WantedPage serves GET /-/wanted, the missing pages to which others link.
func (h *Handler) WantedPage(w http.ResponseWriter, r *http.Request) error {
	return h.listing().Wanted(w, r)
}

// NodesPage serves GET /-/nodes.
func (h *Handler) NodesPage(w http.ResponseWriter, r *http.Request) error {
	return h.nodes().Page(w, r)
}

// ServicePage serves GET /-/services/{service}, which is made from the descriptions of the instances.
func (h *Handler) ServicePage(w http.ResponseWriter, r *http.Request) error {
	return h.services().Page(w, r)
}

// ServicesPage serves GET /-/services.
func (h *Handler) ServicesPage(w http.ResponseWriter, r *http.Request) error {
	return h.services().List(w, r)
}
