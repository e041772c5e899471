package reading

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"html/template"
	"net/http"

	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/property"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/render"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// Articles builds the normal view of a page for one reader, and caches the whole response, so that most views run no
// template. It is a small value apart from [Handler], because every page view makes one.
type Articles struct {
	wiki     *server.View
	lang     i18n.Language
	layout   layout.Layout
	renderer render.Renderer
	cache    *Cache
}

// NewArticles returns the builder of page views for the reader of frame. renderer must belong to the same reader; the
// cache is shared by all.
func NewArticles(frame layout.Layout, renderer render.Renderer, cache *Cache) Articles {
	return Articles{
		wiki:     frame.Wiki(),
		lang:     frame.Lang(),
		layout:   frame,
		renderer: renderer,
		cache:    cache,
	}
}

// withoutBody returns the data of the screen for the page p, except for the body, which the caller inserts. It takes
// the heading and the table of contents from doc, the page's rendered text, and adds who last changed its words, how
// many nodes hold its last commit, and any notices about a merge or a missing edit. chrome, the data for header, sidebar
// and footer, is modified and included.
func (h *Articles) withoutBody(r *http.Request, chrome *web.Chrome, p *page.Page, doc *markdown.Document) (*web.Page, error) {
	show := &web.Page{Chrome: chrome, Base: layout.JoinBase(p.Heads)}
	show.Tasks = bytes.Contains(doc.HTML, []byte(`type="checkbox"`)) && h.layout.MayWrite(r, p.Name)
	show.Chrome.Contents, show.Lang = contentsOf(doc), property.Language(p.Text)
	setHeading(show, doc)
	showReview(r, show, p)
	h.showWarnings(r, show, p)
	show.Notices = append(show.Notices, h.layout.Notices().AboutWaiting(h.wiki.WaitingEdits(p.Name))...)
	if p.Latest == nil {
		return show, nil
	}
	written, err := h.wiki.Pages.LastWritten(p)
	if err != nil {
		return nil, err
	}
	show.Chrome.Revision = new(h.layout.Words().Revision(written))
	if written.Import != "" && written.Author.Name == layout.Anonymous {
		show.Chrome.Revision.Author = h.importedBy(written)
	}
	if c := p.TextCommit(); c != nil {
		show.Chrome.Commit = c.Hash.String()
	}
	show.Spread = h.spreadOf(p.Latest.Hash).state(h.lang)
	return show, nil
}

// showReview tells the view of the page p whether that is archived, and else what its properties say about its review.
func showReview(r *http.Request, show *web.Page, p *page.Page) {
	properties := property.Read(p.Text)
	show.Chrome.Archived = properties.IsArchived()
	if show.Chrome.Archived || page.IsTemplate(string(p.Name)) {
		return
	}
	show.Review = properties.Review()
	show.Overdue = isOverdue(r, show.Review.Due)
}

// isOverdue reports whether a review has become due before the day of the sender of r. Without a date, it asks no clock.
func isOverdue(r *http.Request, due calendar.Date) bool {
	return due != 0 && due.IsPast(route.Today(r))
}

// setHeading sets the main heading of a page view, and the title of the browser's tab.
func setHeading(show *web.Page, doc *markdown.Document) {
	show.Chrome.Title, show.Heading = headingOf(doc, show.Chrome.Title)
}

// headingOf returns the title of the rendered text doc, and its h1 element. If doc has no title, name takes its place.
func headingOf(doc *markdown.Document, name string) (title string, heading template.HTML) {
	if doc.Title != "" {
		return doc.Title, template.HTML(doc.HeadingHTML)
	}
	return name, template.HTML("<h1>" + template.HTMLEscapeString(name) + "</h1>")
}

// minContents is how many headings a page needs for a table of contents.
const minContents = 3

// contentsOf returns the table of contents of doc: its headings down to level 3, without the title. It returns nil if
// there are fewer than minContents, since a short page needs no table.
func contentsOf(doc *markdown.Document) (all []web.Heading) {
	for _, heading := range doc.Headings {
		if heading.ID != doc.TitleID && heading.Level <= 3 {
			all = append(all, web.Heading{Level: heading.Level, ID: heading.ID, Text: heading.Text})
		}
	}
	if len(all) < minContents {
		return nil
	}
	return all
}

// importedBy returns what to show as the author of c, an imported commit whose source named no author:
// "Imported by Ann" if the user Ann ran the import, and otherwise "Imported".
func (h *Articles) importedBy(c *storage.Commit) string {
	if sender := scoped.SenderOf(c).Name; sender != "" {
		return h.lang.T("Imported by %s", sender)
	}
	return h.lang.T("Imported")
}

// showWarnings adds a notice to a page view if the text of p is an automatic merge that may have changed the meaning.
// The notice lists the warnings. If the sender of r may edit the page, it also offers to correct or accept the merge.
func (h *Articles) showWarnings(r *http.Request, show *web.Page, p *page.Page) {
	if len(p.Warnings) == 0 {
		return
	}
	notice := web.Notice{
		Class: "warn",
		Text:  h.lang.T("Edits that were made at the same time are merged here. Please check the result.") + " " + h.layout.Words().ListWarnings(p.Warnings),
		Links: []web.Link{{URL: server.PageURL(p.Name) + "?history", Text: h.lang.T("See the edits")}},
	}
	if h.layout.MayWrite(r, p.Name) {
		notice.Links = append(notice.Links, web.Link{URL: server.PageURL(p.Name) + "?edit", Text: h.lang.T("Correct it")})
		notice.Accept = show.Base
	}
	notice.Links = append(notice.Links, web.Link{URL: warningsURL, Text: h.lang.T("All merges to check")})
	show.Notices = append(show.Notices, notice)
}

// spread says how far a commit has been replicated: have is the number of nodes that hold it, and of the number of all
// nodes. It is comparable, so the cache of responses can notice a change.
type spread struct{ have, of, unknown int }

// spreadOf returns how many of the mesh's nodes are known to hold commit. It does not block.
func (h *Articles) spreadOf(commit storage.Hash) spread {
	s := h.wiki.Spread(commit)
	return spread{s.Have, s.Of, s.Unknown}
}

// state returns a label in the language lang that says how many nodes hold a commit, such as "on 2 of 3 nodes". It
// returns nil in a wiki with a single node, where the label would say nothing.
func (s spread) state(lang i18n.Language) *web.State {
	switch {
	case s.of <= 1:
		return nil
	case s.have >= s.of:
		return &web.State{Class: "whole", Text: lang.T("on all %d nodes", s.of)}
	case s.have+s.unknown >= s.of: // nothing is known to be wrong
		return &web.State{Class: "whole", Text: lang.T("on at least %d of %d nodes", s.have, s.of)}
	case s.unknown > 0:
		return &web.State{Class: "partial", Text: lang.T("on at least %d of %d nodes", s.have, s.of)}
	}
	return &web.State{Class: "partial", Text: lang.T("on %d of %d nodes", s.have, s.of)}
}

// answerArticle renders and sends a page view without caching it on the node. The ETag is a hash of the HTML, so a
// browser that already has the same HTML gets 304 Not Modified.
func (h *Articles) answerArticle(w http.ResponseWriter, r *http.Request, show *web.Page) error {
	var buffer bytes.Buffer
	if err := h.layout.Write(&buffer, screens.Page(show)); err != nil {
		return err
	}
	sum := sha256.Sum256(buffer.Bytes())
	etag := `"` + hex.EncodeToString(sum[:12]) + `"`
	header := w.Header()
	header["Content-Type"], header["Cache-Control"], header["Etag"] = server.ValueHTML, server.ValueNoCache, []string{etag}
	if match := r.Header.Get("If-None-Match"); match != "" && server.ETagMatches(match, etag) {
		w.WriteHeader(http.StatusNotModified)
		return nil
	}
	server.Answer(w, r, http.StatusOK, buffer.Bytes())
	return nil
}

// backlinks returns the box "Linked from" for the named page: the first [layout.ShownBacklinks] pages that link to it,
// and the address of the full list if there are more. It returns nil if no page that the reader may read links to name.
func (h *Articles) backlinks(ctx context.Context, name page.Name) (*web.Backlinks, error) {
	links, next, err := h.wiki.Catalog.Backlinks(ctx, string(name), "", layout.ShownBacklinks)
	if err != nil || len(links) == 0 {
		return nil, err
	}
	show := &web.Backlinks{Items: h.layout.Titles().LinkItems(links)}
	if next != "" {
		show.More = "/-/backlinks" + server.PageURL(name)
	}
	return show, nil
}
