package reading

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"html/template"
	"net/http"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/html/internal/layout"
	"github.com/erwik/erwik/wiki/html/internal/render"
	"github.com/erwik/erwik/wiki/internal/property"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

type Articles struct {
	wiki     *server.Server // as the reader may see and change it
	lang     i18n.Language
	layout   layout.Layout
	renderer render.Renderer
	cache    *Cache
}

func NewArticles(wiki *server.Server, frame layout.Layout, renderer render.Renderer, cache *Cache) Articles {
	return Articles{
		wiki:     wiki,
		lang:     frame.Lang(),
		layout:   frame,
		renderer: renderer,
		cache:    cache,
	}
}

// around returns a page without its text.
func (h Articles) around(r *http.Request, chrome *web.Chrome, p *page.Page, doc *markdown.Document) *web.Page {
	show := &web.Page{Chrome: chrome, Base: layout.JoinBase(p.Heads)}
	show.Tasks = bytes.Contains(doc.HTML, []byte(`type="checkbox"`)) && h.layout.MayWrite(r, p.Name)
	show.Chrome.Contents, show.Lang = contentsOf(doc), property.Language(p.Text)
	setHeading(show, doc)
	h.showWarnings(r, show, p)
	if p.Latest != nil {
		show.Chrome.Revision = new(h.layout.Words().Revision(p.Latest))
		if p.Latest.Import != "" && p.Latest.Author.Name == layout.Anonymous {
			show.Chrome.Revision.Author = h.importedBy(p.Latest)
		}
		if c := p.TextCommit(); c != nil {
			show.Chrome.Commit = c.Hash.String()
		}
		show.Spread = h.spreadOf(p.Latest.Hash).state(h.lang)
	}
	return show
}

// setHeading takes the heading of a text, or the name of the page.
func setHeading(show *web.Page, doc *markdown.Document) {
	if doc.Title != "" {
		show.Chrome.Title, show.Heading = doc.Title, template.HTML(doc.HeadingHTML)
	} else {
		show.Heading = template.HTML("<h1>" + template.HTMLEscapeString(show.Chrome.Title) + "</h1>")
	}
}

// minContents is how many headings a page needs for a table of contents.
const minContents = 3

// contentsOf returns the table of contents of a document, or nothing for a short one.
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

// importedBy is the byline of an imported revision that names no author.
func (h Articles) importedBy(c *storage.Commit) string {
	if sender := scoped.SenderOf(c).Name; sender != "" {
		return h.lang.T("Imported by %s", sender)
	}
	return h.lang.T("Imported")
}

// showWarnings adds the notice of a page whose heads merge with warnings.
func (h Articles) showWarnings(r *http.Request, show *web.Page, p *page.Page) {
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

// spread is how many nodes hold a commit.
type spread struct{ have, of int }

func (h Articles) spreadOf(commit storage.Hash) spread {
	s := h.wiki.Spread(commit)
	return spread{s.Have, s.Of}
}

// state puts it into words. It is nil on a single node.
func (s spread) state(lang i18n.Language) *web.State {
	switch {
	case s.of <= 1:
		return nil
	case s.have >= s.of:
		return &web.State{Class: "whole", Text: lang.T("on all %d nodes", s.of)}
	}
	return &web.State{Class: "partial", Text: lang.T("on %d of %d nodes", s.have, s.of)}
}

// answerArticle sends a page with an entity tag.
func (h Articles) answerArticle(w http.ResponseWriter, r *http.Request, show *web.Page) error {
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

func (h Articles) backlinks(ctx context.Context, name page.Name) (*web.Backlinks, error) {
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
