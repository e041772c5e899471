package html

import (
	"context"
	"io"
	"log/slog"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/api/nodeinfo"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/internal/registry"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/internal/viewcache"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

type wording struct {
	principal *route.Principal // the reader
	pages     *page.Service
	users     userDirectory
	lang      i18n.Language
}

func (l frameLayout) Words() wording {
	return wording{
		principal: &l.wiki.Principal,
		pages:     l.wiki.Pages,
		users:     l.wiki,
		lang:      l.lang,
	}
}

type pageTitles struct {
	catalog *catalog.Catalog
}

func (l frameLayout) Titles() pageTitles {
	return pageTitles{catalog: l.wiki.Catalog}
}

type pageMenu struct {
	principal *route.Principal // the reader
	catalog   *catalog.Catalog
	order     func() *api.Order // how editors have arranged the pages
	log       *slog.Logger
	lang      i18n.Language
	writer    *web.Writer
	titles    pageTitles
	cache     *layoutCache
}

func (l frameLayout) Menu() pageMenu {
	return pageMenu{
		principal: &l.wiki.Principal,
		catalog:   l.wiki.Catalog,
		order:     l.wiki.Order,
		log:       l.wiki.Log,
		lang:      l.lang,
		writer:    l.writer,
		titles:    l.Titles(),
		cache:     l.cache,
	}
}

type sharedNotices struct {
	principal *route.Principal // the reader
	catalog   *catalog.Catalog
	store     server.Store
	nodeInfo  nodeinfo.Source
	lang      i18n.Language
}

func (l frameLayout) Notices() sharedNotices {
	return sharedNotices{
		principal: &l.wiki.Principal,
		catalog:   l.wiki.Catalog,
		store:     l.wiki.Store,
		nodeInfo:  l.wiki.NodeInfo,
		lang:      l.lang,
	}
}

type meshMonitor struct {
	wiki  *server.Server // as the reader may see and change it
	cache *layoutCache
}

func (l frameLayout) Mesh() meshMonitor {
	return meshMonitor{wiki: l.wiki, cache: l.cache}
}

type textRenderer struct {
	principal  *route.Principal // the reader
	pages      *page.Service
	catalog    *catalog.Catalog
	markdown   *markdown.Renderer
	lineBreaks func() bool // whether single line breaks are shown
	previews   *limit.Requests
	rights     rightsWatcher
	lang       i18n.Language
	cache      *textCache
}

func newTextRenderer(wiki *server.Server, lang i18n.Language, cache *textCache) textRenderer {
	return textRenderer{
		principal:  &wiki.Principal,
		pages:      wiki.Pages,
		catalog:    wiki.Catalog,
		markdown:   wiki.Markdown,
		lineBreaks: wiki.LineBreaks,
		previews:   wiki.Limits.Previews,
		rights:     wiki,
		lang:       lang,
		cache:      cache,
	}
}

type articleHandler struct {
	wiki     *server.Server // as the reader may see and change it
	lang     i18n.Language
	layout   frameLayout
	renderer textRenderer
	cache    *articleCache
}

func newArticleHandler(wiki *server.Server, frame frameLayout, renderer textRenderer, cache *articleCache) articleHandler {
	return articleHandler{
		wiki:     wiki,
		lang:     frame.Lang(),
		layout:   frame,
		renderer: renderer,
		cache:    cache,
	}
}

type conflictHandler struct {
	wiki     *server.Server // as the reader may see and change it
	lang     i18n.Language
	layout   frameLayout
	words    wording
	titles   pageTitles
	notices  sharedNotices
	renderer textRenderer
}

func newConflictHandler(wiki *server.Server, frame frameLayout, renderer textRenderer) *conflictHandler {
	return &conflictHandler{
		wiki:     wiki,
		lang:     frame.Lang(),
		layout:   frame,
		words:    frame.Words(),
		titles:   frame.Titles(),
		notices:  frame.Notices(),
		renderer: renderer,
	}
}

type readingHandler struct {
	wiki      *server.Server // as the reader may see and change it
	lang      i18n.Language
	layout    frameLayout
	words     wording
	titles    pageTitles
	notices   sharedNotices
	mesh      meshMonitor
	renderer  textRenderer
	articles  articleHandler
	conflicts *conflictHandler
	lists     *listingHandler
	services  *servicesHandler
}

func newReadingHandler(wiki *server.Server, frame frameLayout, renderer textRenderer, cache *articleCache) *readingHandler {
	return &readingHandler{
		wiki:      wiki,
		lang:      frame.Lang(),
		layout:    frame,
		words:     frame.Words(),
		titles:    frame.Titles(),
		notices:   frame.Notices(),
		mesh:      frame.Mesh(),
		renderer:  renderer,
		articles:  newArticleHandler(wiki, frame, renderer, cache),
		conflicts: newConflictHandler(wiki, frame, renderer),
		lists:     newListingHandler(wiki, frame),
		services:  newServicesHandler(wiki, frame),
	}
}

type pageSaver struct {
	wiki *server.Server // as the reader may see and change it
}

func newPageSaver(wiki *server.Server) pageSaver {
	return pageSaver{wiki: wiki}
}

type editingHandler struct {
	wiki     *server.Server // as the reader may see and change it
	lang     i18n.Language
	layout   frameLayout
	words    wording
	titles   pageTitles
	notices  sharedNotices
	mesh     meshMonitor
	renderer textRenderer
}

func newEditingHandler(wiki *server.Server, frame frameLayout, renderer textRenderer) *editingHandler {
	return &editingHandler{
		wiki:     wiki,
		lang:     frame.Lang(),
		layout:   frame,
		words:    frame.Words(),
		titles:   frame.Titles(),
		notices:  frame.Notices(),
		mesh:     frame.Mesh(),
		renderer: renderer,
	}
}

type organizeHandler struct {
	wiki    *server.Server // as the reader may see and change it
	lang    i18n.Language
	layout  frameLayout
	words   wording
	titles  pageTitles
	notices sharedNotices
	saver   pageSaver
}

func newOrganizeHandler(wiki *server.Server, frame frameLayout) *organizeHandler {
	return &organizeHandler{
		wiki:    wiki,
		lang:    frame.Lang(),
		layout:  frame,
		words:   frame.Words(),
		titles:  frame.Titles(),
		notices: frame.Notices(),
		saver:   newPageSaver(wiki),
	}
}

type historyHandler struct {
	principal *route.Principal // the reader
	pages     *page.Service
	catalog   *catalog.Catalog
	store     server.Store
	markdown  *markdown.Renderer
	guard     *server.Guard
	node      storage.NodeID
	blame     func(ctx context.Context, name page.Name, after, limit int) ([]page.BlamedLine, bool, error)
	lang      i18n.Language
	layout    frameLayout
	words     wording
	titles    pageTitles
	notices   sharedNotices
	renderer  textRenderer
	cache     *historyCache
}

func newHistoryHandler(wiki *server.Server, frame frameLayout, renderer textRenderer, cache *historyCache) *historyHandler {
	return &historyHandler{
		principal: &wiki.Principal,
		pages:     wiki.Pages,
		catalog:   wiki.Catalog,
		store:     wiki.Store,
		markdown:  wiki.Markdown,
		guard:     wiki.Guard,
		node:      wiki.Node,
		blame:     wiki.Blame,
		lang:      frame.Lang(),
		layout:    frame,
		words:     frame.Words(),
		titles:    frame.Titles(),
		notices:   frame.Notices(),
		renderer:  renderer,
		cache:     cache,
	}
}

type listingHandler struct {
	wiki    *server.Server // as the reader may see and change it
	lang    i18n.Language
	layout  frameLayout
	titles  pageTitles
	menu    pageMenu
	notices sharedNotices
}

func newListingHandler(wiki *server.Server, frame frameLayout) *listingHandler {
	return &listingHandler{
		wiki:    wiki,
		lang:    frame.Lang(),
		layout:  frame,
		titles:  frame.Titles(),
		menu:    frame.Menu(),
		notices: frame.Notices(),
	}
}

type nodesHandler struct {
	principal *route.Principal // the reader
	pages     *page.Service
	catalog   *catalog.Catalog
	store     server.Store
	nodeName  string
	nodeInfo  nodeinfo.Source
	topology  server.Topology
	registry  registry.Registry // nil without services, or if the reader may not see them
	dataDir   func(*http.Request) string
	folders   func() []folder.Status
	git       func() server.GitStatus
	lang      i18n.Language
	layout    frameLayout
	words     wording
	notices   sharedNotices
	mesh      meshMonitor
}

func newNodesHandler(wiki *server.Server, frame frameLayout) *nodesHandler {
	return &nodesHandler{
		principal: &wiki.Principal,
		pages:     wiki.Pages,
		catalog:   wiki.Catalog,
		store:     wiki.Store,
		nodeName:  wiki.NodeName,
		nodeInfo:  wiki.NodeInfo,
		topology:  wiki.Topology,
		registry:  wiki.Registry,
		dataDir:   wiki.DataDir,
		folders:   wiki.Folders,
		git:       wiki.Git,
		lang:      frame.Lang(),
		layout:    frame,
		words:     frame.Words(),
		notices:   frame.Notices(),
		mesh:      frame.Mesh(),
	}
}

type servicesHandler struct {
	guard        *server.Guard
	registry     registry.Registry // nil without services, or if the reader may not see them
	hasServices  bool
	shownService func(line string) (string, error)
	lang         i18n.Language
	layout       frameLayout
	words        wording
}

func newServicesHandler(wiki *server.Server, frame frameLayout) *servicesHandler {
	return &servicesHandler{
		guard:        wiki.Guard,
		registry:     wiki.Registry,
		hasServices:  wiki.Services != nil,
		shownService: wiki.ShownService,
		lang:         frame.Lang(),
		layout:       frame,
		words:        frame.Words(),
	}
}

type frameLayout struct {
	wiki   *server.Server // as the reader may see it
	writer *web.Writer    // has the templates in lang
	lang   i18n.Language
	cache  *layoutCache
}

func newFrameLayout(wiki *server.Server, writer *web.Writer, lang i18n.Language, cache *layoutCache) frameLayout {
	return frameLayout{wiki: wiki, writer: writer, lang: lang, cache: cache}
}

func (l frameLayout) Lang() i18n.Language { return l.lang }

func (l frameLayout) Site() string { return l.writer.Site() }

func (l frameLayout) Respond(w http.ResponseWriter, r *http.Request, status int, screen screens.Screen) error {
	return screens.Respond(w, r, status, l.writer, screen)
}

func (l frameLayout) Write(out io.Writer, screen screens.Screen) error {
	return screens.Write(out, l.writer, screen)
}

type userDirectory interface {
	DisplayName(userID string) string
}

type rightsWatcher interface {
	RightsChanged() <-chan struct{}
}

type layoutCache struct {
	menus *lru.Cache[levelKey, menuLevel]
	nodes nodesState
}

func newLayoutCache() *layoutCache {
	return &layoutCache{menus: lru.New[levelKey, menuLevel](menuCacheBytes, nil)}
}

type textCache struct {
	rendered *lru.Cache[textKey, *cachedPage]
	renders  chan struct{} // a semaphore: holds one element for each text that is being rendered
}

func newTextCache(maxBytes, maxRenders int) *textCache {
	return &textCache{
		rendered: lru.New[textKey, *cachedPage](maxBytes, nil),
		renders:  make(chan struct{}, maxRenders),
	}
}

func (c *textCache) Clear() { c.rendered.Clear() }

func (c *textCache) Size() (texts, bytes int) { return c.rendered.Cost() }

type articleCache struct {
	views *viewCache
	forms *lru.Cache[formKey, string] // the HTML of search forms
}

func newArticleCache(maxBytes int) *articleCache {
	return &articleCache{
		views: viewcache.New[viewKey, frameInputs, menuState](maxBytes),
		forms: lru.New[formKey, string](keptForms, nil),
	}
}

func (c *articleCache) Clear() { c.views.Clear() }

type historyCache struct {
	rows *lru.Cache[manyKey, many]
}

func newHistoryCache() *historyCache {
	return &historyCache{rows: lru.New[manyKey, many](keptRows, nil)}
}

func (c *historyCache) Clear() { c.rows.Clear() }
