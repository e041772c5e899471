package editing

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/rename"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// NewPagePath is the address of the editor of a page that has no name yet.
const NewPagePath = "/-/new"

// NewPage serves GET /-/new, the editor of a page that will get its name from its title. With ?name=, it redirects to
// the editor of that name instead. If the name is invalid, or differs from an existing page only in letter case,
// NewPage explains this and asks for another.
func (h *Handler) NewPage(w http.ResponseWriter, r *http.Request) error {
	wanted := strings.Trim(r.URL.Query().Get("name"), " /")
	if wanted == "" {
		return h.editUnnamed(w, r)
	}
	show := &web.NewPage{Chrome: h.Layout.Chrome(r, h.Lang.T("New page")), Name: wanted}
	show.Chrome.Asks = true
	name, err := page.ParseName(wanted)
	twin := page.Name("")
	if err == nil {
		twin = TwinOf(h.Wiki.Pages, h.Wiki.Catalog, name)
	}
	switch {
	case err != nil:
		detail, _ := h.Words.OfError(err)
		show.Notices = []web.Notice{{Class: "bad", Text: h.Words.AsSentence(detail)}}
	case twin != "":
		show.Notices = []web.Notice{{Class: "warn", Text: h.Lang.T("There is a page “%s” already.", twin), Links: []web.Link{
			{URL: server.PageURL(twin), Text: h.Lang.T("Open it")}, {URL: h.Layout.CreateURL(name), Text: h.Lang.T("Write “%s” all the same", name)},
		}}}
	default:
		http.Redirect(w, r, h.Layout.CreateURL(name), http.StatusSeeOther)
		return nil
	}
	return h.Layout.Respond(w, r, http.StatusOK, screens.NewPage(show))
}

// editUnnamed shows the editor of a new page that has no name yet. The page will lie in the folder ?in=, or near the
// page ?beside=. The editor's script repeats the request with ?title=, to learn whether a title is free, and which
// readers, templates and warnings it would lead to.
func (h *Handler) editUnnamed(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	if beside, err := page.ParseName(query.Get("beside")); err == nil {
		query.Set("in", h.siblingFolder(beside)) // which has the same readers
		if h.Wiki.Catalog.Count(string(beside)) > 0 {
			query.Set("in", string(beside))
		}
	}
	if !query.Has("in") {
		query.Set("in", h.Layout.WritableFolder(""))
	}
	n := NamingOf(query)
	if _, err := page.ParseName(n.Folder); err != nil {
		n.Folder = ""
	}
	if template := query.Get("use"); template != "" {
		return h.askForTitle(w, r, n, template)
	}
	name, objection := h.nameFor(n)
	show := h.editor(r, &page.Page{Name: name, View: &page.View{}})
	h.showUnnamed(r, show, n)
	show.Text = emptyProperties(r)
	if objection == nil {
		notices, err := h.newNameNotices(name)
		if err != nil {
			return err
		}
		show.Notices = notices
		if err := h.offerTemplates(r, show, name); err != nil {
			return err
		}
	} else if err := h.listTemplates(show, n.titleQuestion); err != nil {
		return err
	}
	if objection != nil && n.Title != "" {
		show.Notices = []web.Notice{*objection}
	}
	aboutFolder, err := h.formerFolderNotices(page.Name(n.Folder))
	if err != nil {
		return err
	}
	show.Notices = append(show.Notices, aboutFolder...)
	show.Notices = append(show.Notices, h.whyReadOnly(r, name)...)
	show.Author = layout.TypedName(r)
	show.NeedToken = !h.Wiki.Principal.Accounts && h.Wiki.Guard.HasEditToken() && !h.Wiki.Guard.MayEdit(r)
	w.Header().Set("Cache-Control", "no-store")
	return h.Layout.Respond(w, r, http.StatusOK, screens.Edit(show))
}

// newNameNotices says what else happens if a new page is saved under a name. If a page was deleted there, it offers to
// restore that one, which the save would continue.
func (h *Handler) newNameNotices(name page.Name) ([]web.Notice, error) {
	if refusal := h.whyNameRefused(name); refusal != nil {
		return []web.Notice{*refusal}, nil
	}
	if isDeleted, err := h.Wiki.Pages.IsDeleted(name); err != nil || !isDeleted {
		return nil, err
	}
	return []web.Notice{{
		Class: "warn", Links: []web.Link{{URL: server.PageURL(name) + "?deleted", Text: h.Lang.T("Restore it instead")}},
		Text: h.Lang.T("A page “%s” was deleted. Saving brings it back with your text, and with its history and comments. "+
			"For a clean page, choose another title.", name),
	}}, nil
}

// formerFolderNotices returns a warning if folder, in which a new page is about to be written, once existed but has
// been renamed or deleted. That can happen while a draft waits in the browser, and the old place may now have other
// readers. A folder that exists, or never did, gets no warning.
func (h *Handler) formerFolderNotices(folder page.Name) ([]web.Notice, error) {
	if folder == "" || h.Wiki.Pages.IsLive(folder) || h.Wiki.Catalog.Count(string(folder)) > 0 {
		return nil, nil
	}
	former, err := h.Wiki.Store.Paths(string(folder)+"/", "", 1)
	if err != nil || len(former) == 0 && !h.Wiki.Pages.Holds(folder) {
		return nil, err
	}
	to, err := h.Wiki.Pages.FolderMovedTo(folder)
	if err != nil {
		return nil, err
	}
	what := h.Lang.T("The folder “%s” no longer exists.", folder)
	if to = cmp.Or(h.Wiki.Pages.RenamedTo(folder), to); to != "" {
		what = h.Lang.T("The folder “%s” was renamed to “%s”.", folder, to)
	}
	return []web.Notice{{Class: "warn", Text: what + " " + h.Lang.T("This page would be saved in the old place, which may have other readers.")}}, nil
}

// nameFor returns the name that the title and folder in n give a new page. If the title is missing, invalid or taken,
// objection tells the author so, and name is the placeholder "…" in the same folder, with which the editor can still
// show the folder's readers and breadcrumbs.
func (h *Handler) nameFor(n Naming) (name page.Name, objection *web.Notice) {
	standIn, err := Naming{Folder: n.Folder, Title: "…"}.Name()
	if err != nil {
		standIn = "…"
	}
	if n.Title == "" {
		return standIn, &web.Notice{Class: "warn", Text: h.Lang.T("Give the page a title.")}
	}
	name, err = n.Name()
	if err != nil {
		detail, _ := h.Words.OfError(err)
		return standIn, &web.Notice{Class: "warn", Text: h.Words.AsSentence(detail) + " " + h.Lang.T("Choose another title.")}
	}
	if h.isRevision(name, n.base) {
		return name, nil
	}
	if twin := TwinOf(h.Wiki.Pages, h.Wiki.Catalog, name); twin != "" || h.Wiki.Pages.Exists(string(name)) {
		return standIn, h.nameTaken(cmp.Or(twin, name))
	}
	return name, nil
}

// isRevision reports whether commit is the hash of a revision of the named page.
func (h *Handler) isRevision(name page.Name, commit string) bool {
	hash, err := storage.ParseHash(commit)
	if err != nil {
		return false
	}
	_, _, err = h.Wiki.Pages.Revision(name, hash)
	return err == nil
}

// nameTaken returns the notice that asks for another title because the named page exists already, with a link to that
// page.
func (h *Handler) nameTaken(name page.Name) *web.Notice {
	return &web.Notice{
		Class: "warn", Text: h.Lang.T("There is a page “%s” already.", name) + " " + h.Lang.T("Choose another title."),
		Links: []web.Link{{URL: server.PageURL(name), Text: h.Lang.T("Open it")}},
	}
}

// showUnnamed adapts the editor to a new page that has no name yet, by adding a field for the title, filled from n.
// Uploads are turned off until the title gives a usable name, because files are stored below the page's name.
func (h *Handler) showUnnamed(r *http.Request, show *web.Edit, n Naming) {
	show.Naming = map[string]string{"in": n.Folder, "title": n.Title, "fixed": n.fixed}
	show.Chrome.Title, show.Chrome.URL = h.Lang.T("New page"), markdown.URL(n.Folder)
	show.Elsewhere = h.Mesh.Elsewhere(r, NewPagePath+"?edit")
	if name, err := n.Name(); err != nil || string(name) != show.Chrome.Page {
		show.Uploads = "" // files wait for the name
		show.Heading = show.Chrome.Title
		if n.Folder != "" {
			show.Heading = h.Lang.T("New page in %s", h.Titles.InFolder(page.Name(n.Folder)))
		}
	}
}

// SubmitUnnamed handles values, the form of a new page that gets its name from its title. refusal is the error of
// reading or authorizing the form, or nil. SubmitUnnamed derives the name, adds the title to the text where needed, and
// calls submit to save or preview the page. After any failure it shows the editor again, with the text.
//
// An existing page is never overwritten: the author is asked for another title. But a form that is sent twice leads to
// the page that it has created, and one that names a revision of the page as its base is an ordinary edit of that. The
// action "name" saves nothing. It only checks the name and shows the editor for it, so that people can begin to write
// the page together.
func (h *Handler) SubmitUnnamed(w http.ResponseWriter, r *http.Request, values url.Values, refusal error, submit func(*Form) error) error {
	onlyNames := values.Get("action") == "name"
	if values.Get("action") != "preview" {
		values.Set("action", "save")
	}
	n := NamingOf(values)
	name, objection := h.nameFor(n)
	f := &Form{Name: name, Values: values, naming: &n, Text: string(page.PlainText([]byte(values.Get("text"))))}
	if refusal != nil {
		return h.ShowFailure(w, r, f, refusal)
	}
	wanted, err := n.Name()
	if err != nil || n.Title == "" {
		return h.refuseTitle(w, r, f, http.StatusBadRequest, objection)
	}
	if f.Text, err = rename.AddTitle(r.Context(), h.Wiki.Markdown, f.Text, wanted, n.Title); err != nil {
		return h.ShowFailure(w, r, f, err)
	}
	isEdit := h.isRevision(wanted, n.base)
	if !isEdit {
		values.Del("base") // so the node refuses the text if a page takes the name meanwhile
	}
	if onlyNames && (objection == nil || h.isJoinable(r, wanted)) {
		return h.showNamedEditor(w, r, f, wanted)
	}
	if onlyNames || objection != nil && !h.hasText(r, wanted, f.Text) && creationOf(r.Context(), h.Wiki, wanted, f.Text) == nil {
		return h.refuseTitle(w, r, f, http.StatusConflict, objection)
	}
	f.Name = wanted
	err = submit(f)
	if _, clashes := errors.AsType[*page.ConflictError](err); clashes {
		if !isEdit {
			return h.refuseTitle(w, r, f, http.StatusConflict, h.nameTaken(wanted))
		}
		f.naming = nil // the page has its name, and the ordinary editor asks what to keep
	}
	if err != nil {
		return h.ShowFailure(w, r, f, err)
	}
	return nil
}

// isJoinable reports whether an author who wants to start a new page in the collaborative editor may join the existing
// page of that name, instead of choosing another title. That is so if the page has a collaborative session, or is
// empty, as it is just before a session begins.
func (h *Handler) isJoinable(r *http.Request, name page.Name) bool {
	p, err := remotepage.Read(h.Wiki, nil, r, name)
	return err == nil && p.Live && (len(p.Text) == 0 || h.Wiki.HasSession(string(name)))
}

// showNamedEditor shows the text of the form f in the editor of the named page, as if the page existed already. It
// saves nothing. The browser needs this editor to begin writing a new page together with others.
func (h *Handler) showNamedEditor(w http.ResponseWriter, r *http.Request, f *Form, name page.Name) error {
	show := h.editor(r, &page.Page{Name: name, View: &page.View{Live: true}})
	h.fillIn(r, show, &Form{Name: name, Values: f.Values, Text: f.Text})
	w.Header().Set("Cache-Control", "no-store")
	return h.Layout.Respond(w, r, http.StatusOK, screens.Edit(show))
}

// hasText reports whether the named page exists and has exactly text. If so, a form that creates the page is probably
// being sent again because its first answer was lost, and the name should not be refused as taken.
func (h *Handler) hasText(r *http.Request, name page.Name, text string) bool {
	p, err := remotepage.Read(h.Wiki, nil, r, name)
	return err == nil && p.Live && string(p.Text) == text
}

// refuseTitle rejects the title of a new page. It shows the editor again with the given HTTP status, the author's text,
// and a notice that gives the reason. Uploading an attachment pins a new page's name; unless the title is empty, that
// pin is removed, so that another title can take effect.
func (h *Handler) refuseTitle(w http.ResponseWriter, r *http.Request, f *Form, status int, why *web.Notice) error {
	if f.naming.Title != "" {
		f.naming.fixed = ""
	}
	show := h.editor(r, &page.Page{Name: f.Name, View: &page.View{}})
	h.fillIn(r, show, f)
	show.Notices = []web.Notice{{Class: "bad", Text: h.Lang.T("Not saved. Your text is still below.") + " " + why.Text, Links: why.Links}}
	w.Header().Set("Cache-Control", "no-store")
	return h.Layout.Respond(w, r, status, screens.Edit(show))
}
