// Package layout provides what all screens of the web interface share: the frame around their content, the menu, the
// titles of pages, common notices, and the wording of errors, authors and times.
//
// The frame, which package web calls Chrome, is the header, the sidebar and the footer. The reader is whoever has sent
// the request. A [Layout] is made from one reader's view of the wiki (see [server.Server.For]), so it shows nothing
// that this reader may not read. Only the [Cache] is shared between readers. The package saves nothing.
package layout

import (
	"cmp"
	"io"
	"net/http"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// Layout builds frames and writes screens for one reader in one language. It also hands out the smaller helpers
// [Words], [Titles], [Menu], [Notices] and [Mesh]. A Layout is immutable, and cheap enough to make for each request.
type Layout struct {
	wiki   *server.View
	writer *web.Writer // has the templates in lang
	lang   i18n.Language
	cache  *Cache
}

// New returns the layout for the reader whose view is wiki. writer must have its templates in the language lang. All
// layouts of one wiki should get the same cache.
func New(wiki *server.View, writer *web.Writer, lang i18n.Language, cache *Cache) Layout {
	return Layout{wiki: wiki, writer: writer, lang: lang, cache: cache}
}

// Kit has what most screens need for one reader. Their handlers embed it.
type Kit struct {
	Wiki    *server.View
	Lang    i18n.Language
	Layout  Layout
	Words   Words
	Titles  Titles
	Notices Notices
	Mesh    Mesh
}

// Kit returns the helpers of the layout's reader.
func (l Layout) Kit() Kit {
	return Kit{Wiki: l.wiki, Lang: l.lang, Layout: l, Words: l.Words(), Titles: l.Titles(), Notices: l.Notices(), Mesh: l.Mesh()}
}

// Wiki returns the reader's view of the wiki.
func (l Layout) Wiki() *server.View { return l.wiki }

// Cache holds what the layouts of all readers share: the folder listings of the menu, which are keyed by the reader's
// rights, and the last known state of the mesh. It is safe for concurrent use.
type Cache struct {
	menus *lru.Cache[levelKey, menuLevel]
	nodes meshCache
}

// NewCache returns an empty Cache whose menus take at most menuCacheBytes.
func NewCache() *Cache {
	return &Cache{menus: lru.New[levelKey, menuLevel](menuCacheBytes, nil)}
}

// Lang returns the language in which the reader gets all screens.
func (l Layout) Lang() i18n.Language { return l.lang }

// Site returns the name of the wiki, such as "erwik".
func (l Layout) Site() string { return cmp.Or(l.wiki.NodeInfo.Brand().Name, l.writer.Site()) }

// Respond answers r with the HTTP status and with screen, in the reader's language. If the template fails, Respond
// sends nothing, so the caller can still send an error page.
func (l Layout) Respond(w http.ResponseWriter, r *http.Request, status int, screen screens.Screen) error {
	return screens.Respond(w, r, status, l.writer, screen)
}

// Write writes the HTML of screen to out, in the reader's language. It is for callers that cache, hash or embed the
// HTML instead of sending it at once.
func (l Layout) Write(out io.Writer, screen screens.Screen) error {
	return screens.Write(out, l.writer, screen)
}
