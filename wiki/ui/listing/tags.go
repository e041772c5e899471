package listing

import (
	"math"
	"net/http"

	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// Tags serves GET /-/tags, the list of all tags with the number of pages that have each. With ?tag=, it lists the pages
// that have this tag instead.
func (h *Handler) Tags(w http.ResponseWriter, r *http.Request) error {
	notices := h.awaitLists(w, r)
	if tag := r.URL.Query().Get("tag"); tag != "" {
		names, next := catalog.Cut(h.Wiki.Catalog.Tagged(tag), cursorOf(r), listLength)
		return h.namesPage(w, r, &web.List{Chrome: h.Layout.Chrome(r, "#"+tag), Notices: notices, Empty: h.Lang.T("No page has this tag.")}, names, next)
	}
	show := &web.Tags{Chrome: h.Layout.Chrome(r, h.Lang.T("Tags")), Notices: notices}
	tags, _ := h.Wiki.Catalog.Tags("", math.MaxInt)
	for _, t := range tags {
		show.Tags = append(show.Tags, web.FolderItem{Link: web.Link{URL: markdown.TagURL(t.Name), Text: "#" + t.Name}, Pages: t.Pages})
	}
	return h.Layout.Respond(w, r, http.StatusOK, screens.Tags(show))
}
