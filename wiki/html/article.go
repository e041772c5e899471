package html

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"html/template"
	"net/http"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/internal/property"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// article fills in the text of a page.
func (h *readingHandler) article(r *http.Request, p *page.Page, doc *markdown.Document) (*web.Page, error) {
	body, err := h.services.showLists(r, doc.HTML)
	if err != nil {
		return nil, err
	}
	show := h.articles.around(r, h.layout.pageChrome(r, p.Name, ""), p, doc)
	show.Body = template.HTML(body)
	return show, nil
}

// around returns a page without its text.
func (h articleHandler) around(r *http.Request, chrome *web.Chrome, p *page.Page, doc *markdown.Document) *web.Page {
	show := &web.Page{Chrome: chrome, Base: joinBase(p.Heads)}
	show.Tasks = bytes.Contains(doc.HTML, []byte(`type="checkbox"`)) && h.layout.mayWrite(r, p.Name)
	show.Chrome.Contents, show.Lang = contentsOf(doc), property.Language(p.Text)
	setHeading(show, doc)
	h.showWarnings(r, show, p)
	if p.Latest != nil {
		show.Chrome.Revision = new(h.layout.Words().Revision(p.Latest))
		if p.Latest.Import != "" && p.Latest.Author.Name == anonymous {
			show.Chrome.Revision.Author = h.importedBy(p.Latest)
		}
		if c := p.TextCommit(); c != nil {
			show.Chrome.Commit = c.Hash.String()
		}
		show.Spread = h.spreadOf(p.Latest.Hash).state(h.lang)
	}
	return show
}

// importedBy is the byline of an imported revision that names no author.
func (h articleHandler) importedBy(c *storage.Commit) string {
	if sender := scoped.SenderOf(c).Name; sender != "" {
		return h.lang.T("Imported by %s", sender)
	}
	return h.lang.T("Imported")
}

// spread is how many nodes hold a commit.
type spread struct{ have, of int }

func (h articleHandler) spreadOf(commit storage.Hash) spread {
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
func (h articleHandler) answerArticle(w http.ResponseWriter, r *http.Request, show *web.Page) error {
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

// shownBacklinks is how many pages h.Lang.T("Linked from") names beside a page.
const shownBacklinks = 8

func (h articleHandler) backlinks(ctx context.Context, name page.Name) (*web.Backlinks, error) {
	links, next, err := h.wiki.Catalog.Backlinks(ctx, string(name), "", shownBacklinks)
	if err != nil || len(links) == 0 {
		return nil, err
	}
	show := &web.Backlinks{Items: h.layout.Titles().linkItems(links)}
	if next != "" {
		show.More = "/-/backlinks" + server.PageURL(name)
	}
	return show, nil
}
