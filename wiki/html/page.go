package html

import (
	"errors"
	"html/template"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/internal/problem"
	"github.com/erwik/erwik/wiki/internal/property"
	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/internal/through"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/starter"
	"github.com/erwik/erwik/wiki/web"
)

// GetPage serves GET /{page} and what its query asks for.
func (h *Handler) GetPage(w http.ResponseWriter, r *http.Request) error {
	raw := mux.Vars(r)["page"]
	if raw == "" {
		raw = string(starter.Home)
	}
	if r.URL.RawQuery == "" && h.NodeInfo.Copying() == nil && h.articles().serveCached(w, r, page.Name(raw)) { // only valid names are cached
		return nil
	}
	if bare := strings.TrimRight(raw, "/"); bare != raw && bare != "" {
		if name, err := page.ParseName(bare); err == nil {
			return redirectTo(w, r, name)
		}
	}
	name, err := page.ParseName(raw)
	if err != nil {
		if bare, ok := strings.CutSuffix(raw, storage.PageSuffix); ok && bare != "" { // NAME.md may be too long although NAME is not
			if _, bareErr := page.ParseName(bare); bareErr == nil {
				return h.reading().rawText(w, r, bare)
			}
		}
		return err
	}
	if string(name) != raw {
		return redirectTo(w, r, name)
	}
	query := r.URL.Query()
	switch {
	case query.Has("edit"):
		return h.editing().editPage(w, r, name)
	case query.Has("delete"):
		return h.organize().deletePage(w, r, name, http.StatusOK)
	case query.Has("readers") && (query.Has("duplicate") || query.Has("move")):
		return h.organize().sendReaders(w, query, name)
	case query.Has("duplicate"):
		return h.organize().askToDuplicate(w, r, name)
	case query.Has("delete-folder"):
		return h.organize().deleteFolderPage(w, r, name, http.StatusOK)
	case query.Has("deleted-folder"):
		return h.organize().deletedFolderPage(w, r, name, query.Get("deleted-folder"))
	case query.Has("move"), query.Has("rename"):
		return h.organize().askToMove(w, r, name)
	case query.Has("history"):
		return h.history().historyPage(w, r, name)
	case query.Has("diff"):
		return h.history().diffPage(w, r, name)
	case query.Has("macros"):
		return h.reading().macros(w, r, name)
	}
	return h.reading().showPage(w, r, name, query.Get("rev"))
}

func (h *readingHandler) showPage(w http.ResponseWriter, r *http.Request, name page.Name, rev string) error {
	erasures := h.wiki.Pages.Erasures().Now().Serial
	p, err := through.Read(h.wiki, w, r, name)
	if err != nil {
		return err
	}
	if !p.Live && len(p.Heads) == 0 {
		if bare, ok := strings.CutSuffix(string(name), storage.PageSuffix); ok {
			return h.rawText(w, r, bare)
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

// redirectTo sends the reader to a page's one address.
func redirectTo(w http.ResponseWriter, r *http.Request, name page.Name) error {
	target := server.PageURL(name)
	if r.URL.RawQuery != "" {
		target += "?" + r.URL.RawQuery
	}
	http.Redirect(w, r, target, http.StatusPermanentRedirect)
	return nil
}

// rawText serves GET /{page}.md.
func (h *readingHandler) rawText(w http.ResponseWriter, r *http.Request, raw string) error {
	name, err := page.ParseName(raw)
	if err != nil {
		return err
	}
	var text []byte
	if rev := r.URL.Query().Get("rev"); rev != "" {
		if _, text, err = h.wiki.OldRevision(name, rev); err != nil {
			return err
		}
	} else {
		erasures := h.wiki.Pages.Erasures().Now()
		p, err := through.Read(h.wiki, w, r, name)
		if err != nil {
			return err
		}
		if !p.Live {
			return p.NoPage(r.Context(), h.wiki)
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

// livePage sends a page, which was read after a state of the erasures.
func (h *readingHandler) livePage(w http.ResponseWriter, r *http.Request, p *page.Page, erasures uint64) error {
	text, err := h.renderer.document(r.Context(), p, erasures)
	if err != nil {
		return err
	}
	if r.URL.RawQuery == "" && !p.Starter && !h.layout.reader(r).account.Outside && !hasLists(text.doc.HTML) {
		return h.articles.serveAndCache(w, r, p, text)
	}
	show, err := h.article(r, p, text.doc)
	if err != nil {
		return err
	}
	if from := h.layout.movedFrom(r, p); from != "" {
		show.Chrome.From = from
		show.Notices = append(show.Notices, web.Notice{
			Text:  h.lang.T("This page was moved from %s.", from),
			Links: []web.Link{{URL: markdown.URL(from) + "?edit&new", Text: h.lang.T("Write a new page there")}},
		})
		h.showAcceptedByMove(r, show)
	}
	if show.Chrome.Backlinks, err = h.articles.backlinks(r.Context(), p.Name); err != nil {
		return err
	}
	show.Notices = append(show.Notices, screens.ErasedAgain(h.lang, r)...)
	show.Saved = h.savedNotice(r, p)
	return h.articles.answerArticle(w, r, show)
}

// linkItems lists the pages that link to another one.
func (t pageTitles) linkItems(links []catalog.Backlink) (all []web.ListItem) {
	for _, link := range links {
		all = append(all, web.ListItem{Link: web.Link{URL: server.PageURL(link.Name), Text: t.titleInFolder(link.Name)}, Note: link.Context})
	}
	return all
}

// savedNotice describes the result of the save that led to this page.
func (h *readingHandler) savedNotice(r *http.Request, p *page.Page) *web.Saved {
	query := r.URL.Query()
	unchanged := h.lang.T("Saved. The page already read like this.")
	if p.Starter && query.Has("unchanged") {
		return &web.Saved{Text: unchanged}
	}
	if !query.Has("saved") || p.Latest == nil {
		return nil
	}
	n := &web.Saved{Text: h.lang.T("Saved.")}
	switch {
	case query.Has("merged"):
		n.Text = h.savedAndMerged(p)
		link, diff := h.lang.T("See what changed"), ".."+p.Latest.Hash.String()
		if query.Has("sameline") {
			n.Text += " " + h.lang.T("You both changed the same line.")
			link = h.lang.T("Check it")
		} else if _, err := storage.ParseHash(query.Get("merged")); err == nil && len(p.Latest.Parents) == 1 {
			diff = query.Get("merged") + ".." + p.Latest.Parents[0].String() // what the others changed
		}
		n.Links = []web.Link{{URL: server.PageURL(p.Name) + "?diff=" + diff, Text: link}}
	case query.Has("unchanged"):
		n.Text = unchanged
	case p.Latest.Hash.String() == query.Get("saved"):
		n.Undo, n.Below = query.Get("saved"), query.Has("below")
	}
	if s := h.wiki.Spread(p.Latest.Hash); s.Of > 1 {
		n.Spread = h.spreadWords(s)
	}
	return n
}

// savedAndMerged says whose edit the newest one was merged with.
func (h *readingHandler) savedAndMerged(p *page.Page) string {
	for _, parent := range p.Latest.Parents {
		if c, _, err := h.wiki.Pages.Revision(p.Name, parent); err == nil && c.Author.Name != anonymous {
			return h.lang.T("Saved and merged with %s's edit.", h.words.author(c))
		}
	}
	return h.lang.T("Saved and merged with another edit.")
}

// setHeading takes the heading of a text, or the name of the page.
func setHeading(show *web.Page, doc *markdown.Document) {
	if doc.Title != "" {
		show.Chrome.Title, show.Heading = doc.Title, template.HTML(doc.HeadingHTML)
	} else {
		show.Heading = template.HTML("<h1>" + template.HTMLEscapeString(show.Chrome.Title) + "</h1>")
	}
}

// oldPage shows an old revision.
func (h *readingHandler) oldPage(w http.ResponseWriter, r *http.Request, name page.Name, rev string) error {
	hash, err := storage.ParseHash(rev)
	if err != nil {
		return server.BadRequest("rev", "%v", err)
	}
	c, text, err := h.wiki.Pages.Revision(name, hash)
	if err != nil {
		return err
	}
	doc, err := h.renderer.renderWhole(r.Context(), name, text)
	if err != nil {
		return err
	}
	show := &web.Page{Chrome: h.layout.pageChrome(r, name, "old"), Body: template.HTML(doc.HTML), Lang: property.Language(text)}
	setHeading(show, doc)
	show.Chrome.Revision = new(h.words.Revision(c))
	notice := web.Notice{Class: "warn", Text: h.lang.T("You are reading an old version, by %s.", h.words.author(c)), Links: []web.Link{
		{URL: server.PageURL(name), Text: h.lang.T("Read the current version")}, {URL: server.PageURL(name) + "?diff=" + rev + "..", Text: h.lang.T("Compare and restore")},
	}}
	if c.Kind == storage.KindDelete {
		notice.Text = h.lang.T("%s deleted the page with this change.", h.words.author(c))
	}
	if erase := screens.EraseURL(h.wiki.Guard.Identify(r), string(name), rev); erase != "" && !c.Erased {
		notice.Links = append(notice.Links, web.Link{URL: erase, Text: h.lang.T("Erase…")})
	}
	show.Notices = []web.Notice{notice}
	return h.articles.answerArticle(w, r, show)
}

// missingPage offers to create a page, or lists the folder of that name.
func (h *readingHandler) missingPage(w http.ResponseWriter, r *http.Request, p *page.Page) error {
	to, err := h.wiki.Pages.MovedTo(r.Context(), p)
	if err != nil {
		return err
	}
	if len(to) == 1 {
		w.Header()["Cache-Control"] = server.ValueNoCache
		http.Redirect(w, r, withQuery(to[0], "from", string(p.Name)), http.StatusTemporaryRedirect)
		return nil
	}
	if len(to) == 0 && h.wiki.Catalog.Count(string(p.Name)) > 0 && !r.URL.Query().Has("saved") {
		if index := h.wiki.Catalog.IndexOf(string(p.Name)); index != "" {
			w.Header()["Cache-Control"] = server.ValueNoCache
			http.Redirect(w, r, server.PageURL(index), http.StatusTemporaryRedirect)
			return nil
		}
		return h.lists.folderPage(w, r, string(p.Name))
	}
	if p.Latest == nil {
		folder, err := h.wiki.Pages.FolderMovedTo(p.Name)
		if err != nil {
			return err
		}
		if folder != "" {
			w.Header()["Cache-Control"] = server.ValueNoCache
			http.Redirect(w, r, server.PageURL(folder), http.StatusTemporaryRedirect)
			return nil
		}
	}
	notices, err := h.notices.lastDeletionNotices(p.Name)
	if err != nil {
		return err
	}
	if p.Latest == nil && len(notices) == 0 && followsLink(r) && h.wiki.Principal.Writes.Has(string(p.Name)) && !h.layout.reader(r).account.ReadOnly {
		w.Header().Set("Cache-Control", "no-store")
		http.Redirect(w, r, server.PageURL(p.Name)+"?edit", http.StatusSeeOther)
		return nil
	}
	chrome := h.layout.pageChrome(r, p.Name, "missing")
	chrome.Missing = true
	show := &web.Missing{Chrome: chrome}
	for _, name := range to {
		show.Moved = append(show.Moved, h.titles.pageItem(name))
	}
	switch {
	case p.Latest == nil:
	case p.Latest.Erased && h.wiki.Pages.Erasures().Now().Count(p.Latest.Parents) > 0:
		notices = append(notices, web.Notice{Text: h.lang.T("This page was erased.")})
	default:
		show.EraseURL = screens.EraseURL(h.wiki.Guard.Identify(r), string(p.Name), "")
		show.Deleted, show.Undo = new(h.words.Revision(p.Latest)), r.URL.Query().Has("saved")
	}
	if show.OutOfSight, err = h.wiki.Pages.OutOfSight(p); err != nil {
		return err
	}
	links, _, err := h.wiki.Catalog.Backlinks(r.Context(), string(p.Name), "", shownBacklinks)
	if err != nil {
		return err
	}
	show.LinkedFrom, show.Linked = h.titles.linkItems(links), h.words.linkedWords(len(links))
	for _, s := range h.wiki.Catalog.Suggest(p.Name.Title(), 3) {
		show.Similar = append(show.Similar, h.titles.pageItem(s.Name))
	}
	if len(notices) > 0 {
		return h.layout.Respond(w, r, http.StatusNotFound, screens.MissingWithFolder{MissingData: show, Notices: notices})
	}
	return h.layout.Respond(w, r, http.StatusNotFound, screens.Missing(show))
}

// followsLink reports whether the reader comes from another page of this wiki. People
// who follow a link to a missing page want to write it; a typed address may be wrong.
func followsLink(r *http.Request) bool {
	from, err := url.Parse(r.Referer())
	return err == nil && r.Host != "" && from.Host == r.Host && from.Path != r.URL.Path
}

// linkedWords says how many pages link to a page that is missing, or will be.
func (w wording) linkedWords(n int) string {
	switch {
	case n == 0:
		return ""
	case n >= shownBacklinks:
		return w.lang.T("Many pages link to it.")
	}
	return w.lang.T("%d pages link to it.", n)
}

func (t pageTitles) pageItem(name page.Name) web.ListItem {
	return web.ListItem{Link: web.Link{URL: server.PageURL(name), Text: t.shownTitle(name)}, Note: name.Folder()}
}

// deletePage asks whether to delete a page, again if it has changed since the question.
func (h *organizeHandler) deletePage(w http.ResponseWriter, r *http.Request, name page.Name, status int) error {
	p, err := through.Read(h.wiki, w, r, name)
	if err != nil {
		return err
	}
	if !p.Live || p.Starter {
		return page.ErrNoPage
	}
	show := &web.Delete{Chrome: h.layout.pageChrome(r, name, "delete"), Base: joinBase(p.Heads)}
	show.Chrome.Title, show.Chrome.Asks = h.titles.shownTitle(name), true
	links, _, err := h.wiki.Catalog.Backlinks(r.Context(), string(name), "", shownBacklinks)
	if err != nil {
		return err
	}
	show.Linked, show.Notices = h.words.linkedWords(len(links)), h.notices.copyNotices(p)
	if h.wiki.Catalog.Count(string(name)) > 0 {
		whole := web.Link{URL: server.PageURL(name) + "?delete-folder", Text: h.lang.T("Delete folder")}
		show.Notices = append(show.Notices, web.Notice{Text: h.lang.T("The pages below it stay."), Links: []web.Link{whole}})
	}
	if status == http.StatusConflict {
		show.Notices = []web.Notice{{
			Class: "warn", Text: h.lang.T("%s changed this page since you opened it.", h.words.author(p.Latest)),
			Links: []web.Link{{URL: server.PageURL(name) + "?diff=", Text: h.lang.T("See what changed")}},
		}}
	}
	guests, err := h.guestNotices(name, name)
	if err != nil {
		return err
	}
	show.Notices = append(guests, show.Notices...)
	w.Header().Set("Cache-Control", "no-store")
	return h.layout.Respond(w, r, status, screens.Delete(show))
}

// movedFrom returns the old name of a page by which a reader asked for it, or "".
func (l frameLayout) movedFrom(r *http.Request, p *page.Page) string {
	old, err := page.ParseName(r.URL.Query().Get("from"))
	if err != nil {
		return ""
	}
	from, err := l.wiki.Pages.Page(r.Context(), old)
	if err != nil || from.Live {
		return ""
	}
	if to, err := l.wiki.Pages.MovedTo(r.Context(), from); err != nil || !slices.Contains(to, p.Name) {
		return ""
	}
	return string(old)
}

// failPage answers with err as a page for people.
func (l frameLayout) failPage(w http.ResponseWriter, r *http.Request, err error) {
	p := server.ProblemOf(err)
	if l.wiki.Principal.Accounts && p.Code == route.CodeLogin && r.Method == http.MethodGet && strings.Contains(r.Header.Get("Accept"), "text/html") {
		http.Redirect(w, r, loginURL(r.URL.RequestURI()), http.StatusSeeOther)
		return
	}
	detail, next := l.Words().wordsOf(err)
	detail = l.wiki.NodeInfo.Copying().Explain(p.Code, detail)
	l.wiki.LogProblem(r, p, err)
	server.SetProblemHeaders(w.Header(), p, err)
	chrome := l.Chrome(r, l.Words().problemTitle(p))
	chrome.NoIndex = true
	show := &web.Error{Chrome: chrome, Heading: chrome.Title, Detail: l.Words().asSentence(detail), Next: l.Words().asSentence(next), Status: p.Status, RequestID: p.RequestID}
	if name, ok := errors.AsType[*page.NameError](err); ok {
		show.Detail, show.Next = l.lang.T("This %s is refused: %s.", l.lang.Translate(i18n.Phrase(name.What())), l.Words().explain(name.Why)), l.Words().sentence(name.Do)
	}
	if errors.Is(err, page.ErrBusy) {
		show.Detail, show.Next = l.lang.T("Somebody else changed this page at the same time, so nothing was done."), l.lang.T("Go back, reload the page, and try again.")
	}
	switch p.Code { // Next addresses programs; people need other words
	case "no_page":
		show.Next = l.lang.T("Open its address, without an ending such as .md, to create it.")
	case "no_file":
		show.Next = l.lang.T("The list of files is at /-/files/.")
	}
	screen := screens.ErrorWithHelp{ErrorData: show, Help: problem.HelpFor(p.Code, p.Status)}
	if err := screens.Respond(w, r, p.Status, l.writer, screen); err != nil {
		l.wiki.Log.Error("write the page of an error", "err", err)
	}
}

// withQuery adds parameters to a page's address.
func withQuery(name page.Name, pairs ...string) string {
	values := url.Values{}
	for i := 0; i+1 < len(pairs); i += 2 {
		values.Add(pairs[i], pairs[i+1])
	}
	return server.PageURL(name) + "?" + values.Encode()
}
