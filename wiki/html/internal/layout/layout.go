// Package layout provides what all screens of the web interface share: the frame around their content, the menu, the
// titles of pages, common notices, and the wording of errors, authors and times.
//
// The frame, which package web calls Chrome, is the header, the sidebar and the footer. The reader is whoever has sent
// the request. A [Layout] is made from one reader's view of the wiki (see [server.Server.For]), so it shows nothing
// that this reader may not read. Only the [Cache] is shared between readers. The package saves nothing.
package layout

import (
	"io"
	"net/http"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

type Layout struct {
	wiki   *server.Server // as the reader may see it
	writer *web.Writer    // has the templates in lang
	lang   i18n.Language
	cache  *Cache
}

func New(wiki *server.Server, writer *web.Writer, lang i18n.Language, cache *Cache) Layout {
	return Layout{wiki: wiki, writer: writer, lang: lang, cache: cache}
}

type Cache struct {
	menus *lru.Cache[levelKey, menuLevel]
	nodes nodesState
}

func NewCache() *Cache {
	return &Cache{menus: lru.New[levelKey, menuLevel](menuCacheBytes, nil)}
}

func (l Layout) Lang() i18n.Language { return l.lang }

func (l Layout) Site() string { return l.writer.Site() }

func (l Layout) Respond(w http.ResponseWriter, r *http.Request, status int, screen screens.Screen) error {
	return screens.Respond(w, r, status, l.writer, screen)
}

func (l Layout) Write(out io.Writer, screen screens.Screen) error {
	return screens.Write(out, l.writer, screen)
}
