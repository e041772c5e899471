// Package editing serves the editor of the web interface, and saves what people submit from it. [Handler] shows the
// editor for existing and new pages, with templates and previews. [Saver] performs the saves.
//
// A refused save must never lose the author's text: [Handler.ShowFailure] answers with the editor again, filled with
// the text and the reason. Both types work on one reader's view of the wiki, which enforces the access rules. Checking
// a form's edit token is left to the caller, package ui, because the token can change who the reader is.
package editing

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/render"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// Handler shows the editor to one reader: for an existing page, for a new page, with a preview, and again after a save
// has failed.
type Handler struct {
	layout.Kit
	renderer render.Renderer
}

// New returns the handler for editing and creating pages, for the reader of frame. renderer must belong to the same reader.
func New(frame layout.Layout, renderer render.Renderer) *Handler {
	return &Handler{
		Kit:      frame.Kit(),
		renderer: renderer,
	}
}

// Edit serves GET /{page}?edit, the editor of the named page. The editor normally holds the current text. For a page in
// conflict it holds all versions between conflict markers, with ?rev= an old version, and for a missing page nothing or
// a template.
//
// If the page was renamed, Edit redirects to the editor of the new name, unless ?new asks for a new page under the old
// name. A reader who may not save still gets the editor, with a notice.
func (h *Handler) Edit(w http.ResponseWriter, r *http.Request, name page.Name) error {
	reading, err := remotepage.Read(h.Wiki, w, r, name)
	if err != nil {
		return err
	}
	p := reading.Page
	if !p.Live && reading.From == "" && !r.URL.Query().Has("new") {
		if to, err := h.Wiki.Pages.MovedTo(r.Context(), p); err != nil {
			return err
		} else if len(to) == 1 {
			w.Header()["Cache-Control"] = server.ValueNoCache
			http.Redirect(w, r, layout.WithQuery(to[0], "edit", "", "from", string(name)), http.StatusTemporaryRedirect)
			return nil
		}
	}
	show := h.editor(r, p)
	show.Chrome.From = h.Layout.MovedFrom(r, p)
	show.Text = string(p.Text)
	if !p.Live {
		show.Text = cmp.Or(show.Text, emptyProperties(r))
		if show.Notices, err = h.newNameNotices(name); err != nil {
			return err
		}
		if err := h.offerTemplates(r, show, name); err != nil {
			return err
		}
	}
	if len(p.Warnings) > 0 {
		if err := h.offerBetterMerge(r, show, reading); err != nil {
			return err
		}
	}
	if p.Conflict {
		if err := h.offerVersions(r, show, p); err != nil {
			return err
		}
	}
	if rev := r.URL.Query().Get("rev"); rev != "" {
		if err := h.fillOld(r, show, name, rev); err != nil {
			return err
		}
	}
	show.Author = layout.TypedName(r)
	show.NeedToken = !h.Wiki.Principal.Accounts && h.Wiki.Guard.HasEditToken() && !h.Wiki.Guard.MayEdit(r)
	show.Notices = append(show.Notices, h.Notices.AboutCopy(reading)...)
	show.Notices = append(show.Notices, h.whyReadOnly(r, name)...)
	w.Header().Set("Cache-Control", "no-store")
	return h.Layout.Respond(w, r, http.StatusOK, screens.Edit(show))
}

// editor returns the data of the editor for the page p, without any text or notices, which the caller adds. The form
// records the present versions of p, so that the save can be merged with edits made meanwhile. If p does not exist, the
// heading says "New page".
func (h *Handler) editor(r *http.Request, p *page.Page) *web.Edit {
	show := &web.Edit{Chrome: h.Layout.PageChrome(r, p.Name, "edit"), Base: layout.JoinBase(p.Heads), Heading: h.Lang.T("Edit %s", p.Name)}
	show.Chrome.Editor, show.Uploads, show.Login = true, h.uploadFolder(p.Name), h.Wiki.Principal.User
	show.HasSession = p.Live && h.Wiki.HasSession(string(p.Name))
	if !p.Live {
		show.Heading, show.Chrome.Missing = h.Lang.T("New page: %s", p.Name), true
	}
	h.showReaders(show, p.Name)
	show.CanManage = p.Live && !p.Starter
	show.Elsewhere = h.Mesh.Elsewhere(r, show.Chrome.URL+"?edit")
	show.LineBreaks = h.Wiki.LineBreaks()
	return show
}

// fillOld loads an old revision of the named page, with the commit hash rev, into the editor, and warns that saving
// will replace the current text. It does nothing if rev is a deletion. If the page then had another name that fewer
// people may read, the author is asked to confirm first.
func (h *Handler) fillOld(r *http.Request, show *web.Edit, name page.Name, rev string) error {
	hash, err := storage.ParseHash(rev)
	if err != nil {
		return api.BadRequest("rev", "%v", err)
	}
	c, text, err := h.Wiki.Pages.Revision(name, hash)
	if err != nil || c.Kind == storage.KindDelete {
		return err
	}
	if !h.mayFill(r, show, server.ShownPath(c.Path), name) {
		return nil
	}
	show.Text, show.Marker = string(text), 0
	show.Notices = []web.Notice{{Class: "warn", Text: h.Lang.T("This is an old version, by %s. If you save it, it replaces the current text.", h.Words.Author(c)),
		Links: []web.Link{{URL: show.Chrome.URL + "?edit", Text: h.Lang.T("Edit the current text")}}}}
	return nil
}

// uploadFolder returns the folder, with a closing slash, for files that are dropped into the editor of the named page.
// Normally that is name itself, so that the page's access rule covers the files. But in git and in exports, a directory
// "README.md" would collide with the file of a page "README". If name collides in that way, the files go beside the
// page instead, provided that the author may write there and the readers are the same.
func (h *Handler) uploadFolder(name page.Name) string {
	if other, isListed := page.ShownPath(string(name)); isListed && h.Wiki.Pages.Exists(other) {
		return h.siblingFolder(name)
	}
	return string(name) + "/"
}

// siblingFolder returns the folder for a new page or file that is started from the named page, with a closing slash, or
// "" for the top level. That is the folder which contains name. If this folder has other readers than the page, or the
// author may not write there, the result is name itself, so that the new content keeps the page's readers.
func (h *Handler) siblingFolder(name page.Name) string {
	folder := name.Folder()
	if h.Wiki.Audience(folder) != h.Wiki.Audience(string(name)) || !h.Wiki.Principal.Writes.Has(folder) {
		folder = string(name)
	}
	return strings.TrimPrefix(folder+"/", "/")
}

// Offline serves GET /-/offline. Browsers store this screen in advance, and show it while the node is unreachable. It
// lists the pages and edits that the browser has kept, and links to the other nodes.
func (h *Handler) Offline(w http.ResponseWriter, r *http.Request) error {
	chrome := h.Layout.Chrome(r, h.Lang.T("Offline pages"))
	chrome.Active = "offline"
	return h.Layout.Respond(w, r, http.StatusOK, screens.Offline{
		Chrome:     chrome,
		Elsewhere:  h.Mesh.Elsewhere(r, "/"),
		LineBreaks: h.Wiki.LineBreaks(),
	})
}
