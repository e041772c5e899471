// Package reading serves the screens on which people read a wiki page: its current text, an old version, its Markdown
// source, its competing versions in a conflict, and the answer for a page that is missing. It saves nothing.
//
// [Handler] chooses the screen from the state of the page. [Articles] builds the normal view, and caches whole
// responses. [Conflicts] shows pages in conflict. Each works on one reader's view of the wiki, in which pages that the
// reader may not read do not exist.
package reading

import (
	"html/template"
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/pagequery"
	"github.com/erwik/erwik/wiki/property"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/listing"
	"github.com/erwik/erwik/wiki/ui/render"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/ui/status"
	"github.com/erwik/erwik/wiki/ui/tables"
	"github.com/erwik/erwik/wiki/web"
)

// Handler answers one reader's requests to read a page, whatever state the page is in. It needs the lists because a
// name may be a folder, and the services because a page may embed a table of them.
type Handler struct {
	layout.Kit
	renderer  render.Renderer
	articles  Articles
	conflicts *Conflicts
	lists     *listing.Handler
	services  *status.Services
}

// New returns the handler for viewing pages, for the reader of frame. renderer must belong to the same reader; the
// cache is shared by all.
func New(frame layout.Layout, renderer render.Renderer, cache *Cache) *Handler {
	return &Handler{
		Kit:       frame.Kit(),
		renderer:  renderer,
		articles:  NewArticles(frame, renderer, cache),
		conflicts: NewConflicts(frame, renderer),
		lists:     listing.New(frame),
		services:  status.NewServices(frame),
	}
}

// Page serves GET /{page} for the named page. If rev is not empty, it shows the version with that commit hash.
// Otherwise the state of the page decides: Page shows the text, the versions of a conflict, or the screen for a missing
// page. A name such as "Plan.md" that no page has ever had gets the Markdown source of "Plan".
func (h *Handler) Page(w http.ResponseWriter, r *http.Request, name page.Name, rev string) error {
	erasures := h.Wiki.Pages.Erasures().Now().Serial
	p, err := remotepage.Read(h.Wiki, w, r, name)
	if err != nil {
		return err
	}
	if !p.Live && len(p.Heads) == 0 {
		if bare, ok := strings.CutSuffix(string(name), storage.PageSuffix); ok {
			return h.RawText(w, r, bare)
		}
	}
	if rev != "" {
		return h.oldPage(w, r, name, rev)
	}
	switch {
	case p.From != "" || p.Outdated:
		return h.copiedPage(w, r, p, erasures)
	case !p.Live:
		return h.missingPage(w, r, p.Page)
	case p.Conflict:
		return h.conflicts.conflictPage(w, r, p.Page)
	}
	return h.livePage(w, r, p.Page, erasures)
}

// RawText serves GET /{page}.md: the Markdown source of the page as plain text, or with ?rev= the source of an old
// version. raw is the page's name without ".md", not yet validated. The current text has an ETag, so that programs can
// ask cheaply whether it has changed.
func (h *Handler) RawText(w http.ResponseWriter, r *http.Request, raw string) error {
	name, err := page.ParseName(raw)
	if err != nil {
		return err
	}
	var text []byte
	if rev := r.URL.Query().Get("rev"); rev != "" {
		if _, text, err = h.Wiki.OldRevision(name, rev); err != nil {
			return err
		}
	} else {
		erasures := h.Wiki.Pages.Erasures().Now()
		p, err := remotepage.Read(h.Wiki, w, r, name)
		if err != nil {
			return err
		}
		if !p.Live {
			return server.RedirectMoved(w, r, p.NoPage(r.Context(), h.Wiki), "", storage.PageSuffix)
		}
		text = p.Text
		etag := erasures.ETag(server.ETagOfHeads(p.Heads), p.Heads)
		w.Header()["Etag"] = []string{etag}
		if match := r.Header.Get("If-None-Match"); match != "" && !p.Outdated && server.ETagMatches(match, etag) {
			w.WriteHeader(http.StatusNotModified)
			return nil
		}
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header()["Cache-Control"] = server.ValueNoCache
	server.Answer(w, r, http.StatusOK, text)
	return nil
}

// livePage shows the page p, which exists and is not in conflict. erasures is a counter, read before p, that changes
// when an admin erases content; it keeps the caches from serving erased text.
//
// The response to a plain request is cached. It is built anew each time if the request has a query, which may ask for a
// notice such as "Saved", if the page has a table of services or of pages, which change, if the page is a built-in one
// without a commit, or if the reader has no access to the wiki.
func (h *Handler) livePage(w http.ResponseWriter, r *http.Request, p *page.Page, erasures uint64) error {
	text, err := h.renderer.Page(r.Context(), p, erasures)
	if err != nil {
		return err
	}
	hasLiveTables := status.HasServiceLists(text.Doc.HTML) || pagequery.HasBlocks(text.Doc.HTML)
	if r.URL.RawQuery == "" && !p.Starter && !h.Layout.Reader(r).Account.Outside && !hasLiveTables {
		return h.articles.serveAndCache(w, r, p, text)
	}
	show, err := h.article(r, p, text.Doc)
	if err != nil {
		return err
	}
	if from := h.Layout.MovedFrom(r, p); from != "" {
		show.Chrome.From = from
		show.Notices = append(show.Notices, web.Notice{
			Text:  h.Lang.T("This page was moved from %s.", from),
			Links: []web.Link{{URL: markdown.URL(from) + "?edit&new", Text: h.Lang.T("Write a new page there")}},
		})
		h.showAcceptedByMove(r, show)
	}
	if show.Chrome.Backlinks, err = h.articles.backlinks(r.Context(), p.Name); err != nil {
		return err
	}
	show.Notices = append(show.Notices, screens.ErasedAgain(h.Lang, r)...)
	show.Saved = h.savedNotice(r, p)
	return h.articles.answerArticle(w, r, show)
}

// article returns the data of an uncached screen that shows the page p, whose rendered text is doc. The data includes
// header, menu and footer, and the text's tables of services and of pages.
func (h *Handler) article(r *http.Request, p *page.Page, doc *markdown.Document) (*web.Page, error) {
	body, err := h.withTables(r, tables.New(h.Wiki, h.Layout, h.renderer, r), p.Name, doc.HTML)
	if err != nil {
		return nil, err
	}
	show, err := h.articles.withoutBody(r, h.Layout.PageChrome(r, p.Name, ""), p, doc)
	if err != nil {
		return nil, err
	}
	show.Body = template.HTML(body)
	show.Onward = h.Layout.Menu().Onward(p.Name)
	return show, nil
}

// withTables returns body, the HTML of the named page, with the present state of its tables of services and of pages.
func (h *Handler) withTables(r *http.Request, ofPages *tables.Expander, name page.Name, body []byte) ([]byte, error) {
	body, err := h.services.ExpandLists(r, body)
	if err != nil {
		return nil, err
	}
	return ofPages.Expand(name, body)
}

// oldPage shows the named page as it was at the commit whose hash is rev. A notice warns that the version is old, and
// links to the current version and to a comparison. Readers who may erase get a link for erasing the version, too.
func (h *Handler) oldPage(w http.ResponseWriter, r *http.Request, name page.Name, rev string) error {
	hash, err := storage.ParseHash(rev)
	if err != nil {
		return api.BadRequest("rev", "%v", err)
	}
	c, text, err := h.Wiki.Pages.Revision(name, hash)
	if err != nil {
		return err
	}
	doc, err := h.renderer.Whole(r.Context(), name, text)
	if err != nil {
		return err
	}
	show := &web.Page{Chrome: h.Layout.PageChrome(r, name, "old"), Body: template.HTML(doc.HTML), Lang: property.Language(text)}
	setHeading(show, doc)
	show.Chrome.Revision = new(h.Words.Revision(c))
	notice := web.Notice{Class: "warn", Text: h.Lang.T("You are reading an old version, by %s.", h.Words.Author(c)), Links: []web.Link{
		{URL: server.PageURL(name), Text: h.Lang.T("Read the current version")}, {URL: server.PageURL(name) + "?diff=" + rev + "..", Text: h.Lang.T("Compare and restore")},
	}}
	if c.Kind == storage.KindDelete {
		notice.Text = h.Lang.T("%s deleted the page with this change.", h.Words.Author(c))
	}
	if erase := screens.EraseURL(h.Wiki.Guard.Identify(r), string(name), rev); erase != "" && !c.Erased {
		notice.Links = append(notice.Links, web.Link{URL: erase, Text: h.Lang.T("Erase…")})
	}
	show.Notices = []web.Notice{notice}
	return h.articles.answerArticle(w, r, show)
}

// Macros serves GET /{page}?macros, by which the browser finds the TeX macros for the formulas of the named page. It
// redirects to the preamble file that applies to the page, among the files that the reader may see, or answers 204 No
// Content if there is none.
func (h *Handler) Macros(w http.ResponseWriter, r *http.Request, name page.Name) error {
	rules, err := h.Wiki.Readers.Plan()
	if err != nil {
		return err
	}
	w.Header()["Cache-Control"] = server.ValueNoCache
	file := page.PreambleOf(name, h.Wiki.Pages.Exists, rules.Writers())
	if file == "" {
		w.WriteHeader(http.StatusNoContent)
		return nil
	}
	http.Redirect(w, r, markdown.URL(file), http.StatusSeeOther)
	return nil
}
