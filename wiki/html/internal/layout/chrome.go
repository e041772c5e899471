package layout

import (
	"net/http"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/starter"
	"github.com/erwik/erwik/wiki/web"
)

// Chrome returns the frame of a page below /-/.
func (l Layout) Chrome(r *http.Request, title string) *web.Chrome { return l.frame(r, title, "") }

// PageChrome returns the frame of a wiki page.
func (l Layout) PageChrome(r *http.Request, name page.Name, active string) *web.Chrome {
	c := l.frame(r, name.Title(), string(name))
	l.DescribePage(c, r, name, active)
	return c
}

// QuestionChrome returns the frame of a form about a page or folder.
func (l Layout) QuestionChrome(r *http.Request, name page.Name, active string) *web.Chrome {
	c := l.PageChrome(r, name, active)
	c.Title, c.Asks, c.Missing = l.Titles().Of(name), true, !l.wiki.Pages.IsLive(name)
	return c
}

// frame returns the frame of a page. The menu is open as far as a wiki page.
func (l Layout) frame(r *http.Request, title, open string) *web.Chrome {
	c := l.BareChrome(r, title)
	c.Pages, c.Tree = l.wiki.Catalog.Count(""), l.Menu().HTML(open)
	l.SiteState().Fill(c, l.lang)
	return c
}

// BareChrome returns a frame without its navigation and [surroundings].
func (l Layout) BareChrome(r *http.Request, title string) *web.Chrome {
	reader := l.Reader(r)
	return &web.Chrome{Title: title, Me: reader.name, Account: reader.Account, Team: l.wiki.Team, Node: l.wiki.NodeName, NoIndex: true, Arranges: reader.arranges}
}

// DescribePage fills in what a frame shows of its wiki page.
func (l Layout) DescribePage(c *web.Chrome, r *http.Request, name page.Name, active string) {
	c.Page, c.URL, c.Active, c.NoIndex = string(name), server.PageURL(name), active, active != ""
	c.Locked = l.wiki.Principal.User != "" && !l.MayWrite(r, name)
	c.Closed = l.wiki.Readers.IsClosed(string(name)) && l.wiki.Principal.Reads.Has(string(name))
	if name == starter.Home && active == "" {
		c.Active = "home"
	}
	c.Folders = l.Titles().Breadcrumbs(name)
}

// SiteState is what the frame of every page shows of the wiki and the mesh. Cached views compare it, so
// whatever else the frame comes to show belongs here, in [reader] or in [menuState].
type SiteState struct {
	nodes     MeshState
	conflicts int
	services  bool
	credits   bool
	open      bool
}

func (l Layout) SiteState() SiteState {
	return SiteState{l.Mesh().CachedState(), l.wiki.Conflicts(), l.hasServices(), l.wiki.Credits != nil && l.wiki.Credits(), l.wiki.IsNewAndOpen()}
}

func (s SiteState) Fill(c *web.Chrome, lang i18n.Language) {
	c.Nodes, c.Conflicts, c.Services, c.Credits = s.nodes.Words(lang), s.conflicts, s.services, s.credits
	c.OpenWiki = s.open
}

// hasServices reports whether a program has registered, so that the menu needs the list.
func (l Layout) hasServices() bool {
	if l.wiki.Services == nil {
		return false
	}
	return l.wiki.Services.Count() > 0
}

// Reader is what the frame of a page shows about the caller.
type Reader struct {
	name     string
	Account  web.Account
	arranges bool
}

func (l Layout) Reader(r *http.Request) Reader {
	p := &l.wiki.Principal
	if !p.Accounts {
		return Reader{name: TypedName(r), arranges: l.wiki.Team}
	}
	token, err := r.Cookie(route.EditCookie)
	return Reader{p.Name, web.Account{
		Enabled: true, User: p.User, Called: p.DisplayName, Admin: p.Can(route.Admin), ReadOnly: p.User != "" && !p.Can(route.EditSome), Outside: !p.Can(route.ReadSome),
		EditToken: err == nil && token.Value != "", Personal: p.Personal,
	}, l.wiki.Team && p.Can(route.EditSome)}
}

func (l Layout) MayWrite(r *http.Request, name page.Name) bool {
	if l.wiki.Principal.Accounts {
		return l.wiki.Principal.CanWrite(string(name))
	}
	return l.wiki.Guard.MayEdit(r)
}
