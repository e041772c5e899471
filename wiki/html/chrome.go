package html

import (
	"net/http"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/starter"
	"github.com/erwik/erwik/wiki/web"
)

// Chrome returns the frame of a page below /-/.
func (l frameLayout) Chrome(r *http.Request, title string) *web.Chrome { return l.frame(r, title, "") }

// frame returns the frame of a page. The menu is open as far as a wiki page.
func (l frameLayout) frame(r *http.Request, title, open string) *web.Chrome {
	c := l.bareChrome(r, title)
	c.Pages, c.Tree = l.wiki.Catalog.Count(""), l.Menu().menuHTML(open)
	l.surroundings().fill(c, l.lang)
	return c
}

// bareChrome returns a frame without its navigation and [surroundings].
func (l frameLayout) bareChrome(r *http.Request, title string) *web.Chrome {
	reader := l.reader(r)
	return &web.Chrome{Title: title, Me: reader.name, Account: reader.account, Team: l.wiki.Team, Node: l.wiki.NodeName, NoIndex: true, Arranges: reader.arranges}
}

// surroundings is what the frame of every page shows of the wiki and the mesh. Cached views compare it, so
// whatever else the frame comes to show belongs here, in [reader] or in [menuState].
type surroundings struct {
	nodes     meshState
	conflicts int
	services  bool
	credits   bool
	open      bool
}

func (l frameLayout) surroundings() surroundings {
	return surroundings{l.Mesh().cachedState(), l.wiki.Conflicts(), l.hasServices(), l.wiki.Credits != nil && l.wiki.Credits(), l.wiki.IsNewAndOpen()}
}

func (s surroundings) fill(c *web.Chrome, lang i18n.Language) {
	c.Nodes, c.Conflicts, c.Services, c.Credits = s.nodes.words(lang), s.conflicts, s.services, s.credits
	c.OpenWiki = s.open
}

// hasServices reports whether a program has registered, so that the menu needs the list.
func (l frameLayout) hasServices() bool {
	if l.wiki.Services == nil {
		return false
	}
	return l.wiki.Services.Count() > 0
}

// pageChrome returns the frame of a wiki page.
func (l frameLayout) pageChrome(r *http.Request, name page.Name, active string) *web.Chrome {
	c := l.frame(r, name.Title(), string(name))
	l.describePage(c, r, name, active)
	return c
}

// describePage fills in what a frame shows of its wiki page.
func (l frameLayout) describePage(c *web.Chrome, r *http.Request, name page.Name, active string) {
	c.Page, c.URL, c.Active, c.NoIndex = string(name), server.PageURL(name), active, active != ""
	c.Locked = l.wiki.Principal.User != "" && !l.mayWrite(r, name)
	c.Closed = l.wiki.Readers.IsClosed(string(name)) && l.wiki.Principal.Reads.Has(string(name))
	if name == starter.Home && active == "" {
		c.Active = "home"
	}
	c.Folders = l.Titles().breadcrumbs(name)
}

// questionChrome returns the frame of a form about a page or folder.
func (l frameLayout) questionChrome(r *http.Request, name page.Name, active string) *web.Chrome {
	c := l.pageChrome(r, name, active)
	c.Title, c.Asks, c.Missing = l.Titles().shownTitle(name), true, !l.wiki.Pages.IsLive(name)
	return c
}

// Revision describes a commit for a list.
func (w wording) Revision(c *storage.Commit) web.Revision {
	r := web.Revision{
		Hash: c.Hash.String(), Short: c.Hash.String()[:10], Page: server.ShownPath(c.Path),
		Author: w.byline(c), Unverified: w.principal.Accounts && !scoped.IsVerified(c) && c.Author.Name != anonymous, Node: c.Committer.Name, Summary: coedit.Summary(c),
		Time: web.At(c.Author.When()), Deleted: c.Kind == storage.KindDelete, First: len(c.Parents) == 0,
	}
	if scoped.UserOf(c) != "" && w.author(c) != c.Author.Name {
		r.Login = c.Author.Name
	}
	if name, ok := page.FileOfPath(c.Path); ok {
		r.File, r.FileName = true, string(name)
	}
	r.PageURL = markdown.URL(r.Page)
	r.URL = r.PageURL + "?rev=" + r.Hash
	r.DiffURL = r.PageURL + "?diff=.." + r.Hash
	if c.Erased {
		r.Erased, r.Unverified, r.Summary = true, false, w.lang.T("Erased")
		if by := w.pages.Erasures().By(c.Hash); by != "" {
			r.Summary = w.lang.T("Erased by %s", by)
		}
	} else if c.From != nil {
		r.From = server.ShownPath(c.From.Path)
	}
	return r
}
