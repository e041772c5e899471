package layout

import (
	"net/http"

	"github.com/erwik/erwik/internal/api/nodeinfo"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/starter"
	"github.com/erwik/erwik/wiki/web"
)

// Chrome returns the header, sidebar and footer for a screen that belongs to no wiki page, such as the search. title
// becomes the title of the browser's tab. All folders of the menu are closed.
func (l Layout) Chrome(r *http.Request, title string) *web.Chrome { return l.frame(r, title, "") }

// PageChrome returns the header, sidebar and footer for a screen about the named page, with the menu unfolded down to
// the page. The active argument names the screen, such as "edit" or "history", and is empty for the page's normal view.
func (l Layout) PageChrome(r *http.Request, name page.Name, active string) *web.Chrome {
	c := l.frame(r, name.Title(), string(name))
	l.DescribePage(c, r, name, active)
	return c
}

// QuestionChrome returns the header, sidebar and footer for a form that asks what to do with the named page or folder,
// such as whether to delete it. Unlike [Layout.PageChrome], it shows the page's title instead of its name, and leaves
// the primary button style to the form. The active argument names the screen, such as "delete".
func (l Layout) QuestionChrome(r *http.Request, name page.Name, active string) *web.Chrome {
	c := l.PageChrome(r, name, active)
	c.Title, c.Asks, c.Missing = l.Titles().Of(name), true, !l.wiki.Pages.IsLive(name)
	return c
}

// frame returns the data for the header, sidebar and footer of a screen: title, the menu, the number of pages, and the
// state of the wiki and the mesh. The open argument names the page to reveal in the menu; if it is empty, all folders
// are collapsed.
func (l Layout) frame(r *http.Request, title, open string) *web.Chrome {
	c := l.BareChrome(r, title)
	c.Pages, c.Tree = l.wiki.Catalog.Count(""), l.Menu().HTML(open)
	l.SiteState().Fill(c, l.lang)
	return c
}

// BareChrome begins the data for a screen's header, sidebar and footer with title, the node's name and the details of
// the reader who sent r. It leaves out the menu, the number of pages and the state of the mesh, so that the cache of
// responses can add and track these separately.
func (l Layout) BareChrome(r *http.Request, title string) *web.Chrome {
	reader := l.Reader(r)
	c := &web.Chrome{Title: title, Me: reader.name, Account: reader.Account, Team: l.wiki.HasTeam(), Node: l.wiki.NodeName, NoIndex: true}
	c.Offers = l.offers("", reader.arranges)
	if reader.arranges {
		c.Arranges = l.arrangedFolders()
	}
	return c
}

// DescribePage adds to c, the data for a screen's header and sidebar, what they show about the named page: the address,
// the breadcrumbs, whether the reader may edit the page, and whether a rule limits its readers. The active argument
// names the screen. It is empty for the page's normal view, which is the only screen that search engines may index.
func (l Layout) DescribePage(c *web.Chrome, r *http.Request, name page.Name, active string) {
	c.Page, c.URL, c.Active, c.NoIndex = string(name), server.PageURL(name), active, active != ""
	c.Locked, c.Offers = l.IsLocked(string(name)), l.offers(name, c.Arranges != "")
	c.Closed = l.wiki.Readers.IsClosed(string(name)) && l.wiki.Principal.Reads.Has(string(name))
	if name == starter.Home && active == "" {
		c.Active = "home"
	}
	c.Folders = l.Titles().Breadcrumbs(name)
}

// SiteState is what the frame of every screen shows about the wiki and the mesh as a whole, such as the number of
// conflicts.
//
// The cache of responses compares SiteState, [Reader] and [MenuState] with == to detect an outdated frame. So anything
// new that all frames show must be part of one of the three, or readers will see old values.
type SiteState struct {
	nodes     MeshState
	conflicts int  // pages and files in conflict that the reader may see
	services  bool // the sidebar links to the services
	apps      bool // the sidebar links to the apps
	credits   bool // the sidebar links to the credits
	brand     nodeinfo.Brand
}

// SiteState returns what every screen shows about the wiki as a whole, such as the number of conflicts and of nodes in
// sync. Every page view calls it, so the state of the mesh comes from [Mesh.CachedState].
func (l Layout) SiteState() SiteState {
	return SiteState{
		nodes:     l.Mesh().CachedState(),
		conflicts: l.wiki.Conflicts(),
		services:  l.hasServices(),
		apps:      l.wiki.NodeInfo.HasApps(l.wiki.Principal),
		credits:   l.wiki.Credits() && l.wiki.Principal.CanSeeBalances(),
		brand:     l.wiki.NodeInfo.Brand(),
	}
}

// Fill copies s, the facts about the whole wiki such as the number of conflicts, into c, the data for a screen's header
// and sidebar. It puts the state of the mesh into words of the language lang.
func (s SiteState) Fill(c *web.Chrome, lang i18n.Language) {
	c.Nodes, c.Conflicts, c.Services, c.Credits = s.nodes.Words(lang), s.conflicts, s.services, s.credits
	c.Apps, c.Brand = s.apps, s.brand
}

// hasServices reports whether at least one service is registered and the reader may see services. Only then does the
// sidebar link to their list.
func (l Layout) hasServices() bool {
	if l.wiki.Services == nil {
		return false
	}
	return l.wiki.Services.Count() > 0
}

// Reader is what a frame shows about the sender of a request: the name, the account, and whether the sender may
// rearrange the menu. It is comparable, because it is part of the key of a cached response.
type Reader struct {
	name     string      // the login, or the typed name in a wiki without accounts
	Account  web.Account // zero in a wiki without accounts
	arranges bool        // the reader may change the order of the menu
}

// Reader returns the name, account and rights of the sender of r, as every screen shows them. In a wiki without
// accounts, the name is whatever the sender last typed into a form; see [TypedName].
func (l Layout) Reader(r *http.Request) Reader {
	p := &l.wiki.Principal
	if !p.Accounts {
		return Reader{name: TypedName(r), arranges: l.wiki.HasTeam() && (!l.wiki.Guard.HasEditToken() || l.wiki.Guard.MayEdit(r))}
	}
	token, err := r.Cookie(authz.EditCookie)
	return Reader{p.Name, web.Account{
		Enabled: true, User: p.User, Called: p.DisplayName, Admin: p.Can(authz.Admin), ReadOnly: !p.Can(authz.EditSome), Outside: !p.Can(authz.ReadSome),
		EditToken: err == nil && token.Value != "", Personal: p.Personal, LacksNodes: !p.Can(authz.Read),
	}, l.wiki.HasTeam() && p.Can(authz.EditSome)}
}
