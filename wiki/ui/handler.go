package ui

import (
	"cmp"
	"fmt"
	"net/http"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/metrics"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/thumbnail"
	"github.com/erwik/erwik/wiki/ui/history"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/reading"
	"github.com/erwik/erwik/wiki/ui/render"
	"github.com/erwik/erwik/wiki/web"
)

// Handler has an action for each address of the user interface.
type Handler struct {
	*server.View
	Web  *web.Writer
	Lang i18n.Language // that of Web
	*caches
}

// caches is the state that the views of all principals share.
type caches struct {
	viewFor      func(authz.Principal) *server.View
	handlers     *lru.Cache[authz.Principal, *Handler]
	layoutCache  *layout.Cache
	textCache    *render.Cache
	articleCache *reading.Cache
	historyCache *history.Cache

	// Router serves all routes of the wiki. Without it, the reason for a refused form gets a page of its own.
	Router http.Handler
	// Thumbnails makes the small pictures of the list of files, and the copies of photos for pages.
	Thumbnails *thumbnail.Maker
	// Positions knows what to overwrite in the photos and videos that visitors get.
	Positions *Positions
}

// New returns the user interface of a wiki with this name, "erwik" if empty. cacheBytes
// limits the cache of rendered pages. Errors of s are shown as pages.
func New(s *server.Server, site string, cacheBytes int) (*Handler, error) {
	writer, err := web.New(cmp.Or(site, "erwik"))
	if err != nil {
		return nil, fmt.Errorf("parse templates: %w", err)
	}
	h := &Handler{View: s.View, Web: writer, Lang: i18n.English, caches: &caches{
		viewFor:      s.For,
		handlers:     lru.New[authz.Principal, *Handler](cachedHandlers, nil),
		layoutCache:  layout.NewCache(),
		textCache:    render.NewCache(cacheBytes, maxRenders),
		articleCache: reading.NewCache(viewCacheFactor * cacheBytes),
		historyCache: history.NewCache(),
		Thumbnails:   thumbnail.NewMaker(s.Store, openThumbnails(s)),
		Positions:    newPositions(),
	}}
	s.Pages.Erasures().OnChange(h.dropContents)
	s.ShowError = h.showError
	s.Metrics.Add(h.samples)
	s.EveryWhileWatched(layout.MeshInterval, h.Layout().Mesh().Publisher())
	return h, nil
}

// openThumbnails opens the folder in which the node of s keeps the copies of pictures.
func openThumbnails(s *server.Server) *thumbnail.Folder {
	isReadable := func(commit storage.Hash) bool {
		_, err := s.Store.Revision(commit)
		return err == nil && !s.Pages.Erasures().Now().Has(commit)
	}
	return thumbnail.OpenFolder(thumbnail.FolderConfig{Dir: s.NodeInfo.ThumbnailDir, Disk: s.Store.Disk, IsReadable: isReadable, Log: s.Log})
}

// dropContents frees what an erasure has made outdated.
func (c *caches) dropContents() {
	c.articleCache.Clear()
	c.textCache.Clear()
	c.historyCache.Clear()
	c.Thumbnails.Clear()
}

// samples gives the size of the cache.
func (h *Handler) samples(yield func(metrics.Sample)) {
	entries, size := h.textCache.Size()
	yield(metrics.Sample{Name: "erwik_rendered_pages", Help: "Pages in the cache of rendered pages.", Value: float64(entries)})
	yield(metrics.Sample{Name: "erwik_rendered_bytes", Help: "Their size.", Value: float64(size)})
}

// Static serves styles, scripts and icons.
func (h *Handler) Static(w http.ResponseWriter, r *http.Request) error {
	h.Web.ServeHTTP(w, r)
	return nil
}

// Icon leads browsers to the icon that ask for it at its old address.
func (h *Handler) Icon(w http.ResponseWriter, r *http.Request) error {
	http.Redirect(w, r, cmp.Or(h.NodeInfo.Brand().Logo, h.Web.Asset("icon.svg")), http.StatusFound)
	return nil
}
