package html

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"

	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/internal/through"
	"github.com/erwik/erwik/wiki/internal/titling"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// newPagePath is the address of the editor of a page that has no name yet.
const newPagePath = "/-/new"

// editUnnamed serves that editor. Its script asks again with ?title=, to show what a title would lead to.
func (h *editingHandler) editUnnamed(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	if beside, err := page.ParseName(query.Get("beside")); err == nil {
		query.Set("in", h.siblingFolder(beside)) // which has the same readers
		if h.wiki.Catalog.Count(string(beside)) > 0 {
			query.Set("in", string(beside))
		}
	}
	n := namingOf(query)
	if _, err := page.ParseName(n.folder); err != nil {
		n.folder = ""
	}
	name, objection := h.nameFor(n)
	show := h.editor(r, &page.Page{Name: name, View: &page.View{}})
	h.showUnnamed(r, show, n)
	if objection == nil {
		show.Notices = append(h.twinNotices(name), screens.RedirectNotices(h.lang, h.wiki.Catalog.Redirects(string(name)))...)
		if err := h.offerTemplates(r, show, name); err != nil {
			return err
		}
	} else if n.title != "" {
		show.Notices = []web.Notice{*objection}
	}
	aboutFolder, err := h.formerFolderNotices(page.Name(n.folder))
	if err != nil {
		return err
	}
	show.Notices = append(show.Notices, aboutFolder...)
	show.Notices = append(show.Notices, h.whyReadOnly(r, name)...)
	show.Author = keptAuthor(r)
	show.NeedToken = !h.wiki.Principal.Accounts && h.wiki.Guard.HasEditToken() && !h.wiki.Guard.MayEdit(r)
	w.Header().Set("Cache-Control", "no-store")
	return h.layout.Respond(w, r, http.StatusOK, screens.Edit(show))
}

// formerFolderNotices warns if the folder of a new page was renamed or has gone, as it may while a draft waits.
func (h *editingHandler) formerFolderNotices(folder page.Name) ([]web.Notice, error) {
	if folder == "" || h.wiki.Pages.IsLive(folder) || h.wiki.Catalog.Count(string(folder)) > 0 {
		return nil, nil
	}
	former, err := h.wiki.Store.Paths(string(folder)+"/", "", 1)
	if err != nil || len(former) == 0 && !h.wiki.Pages.Holds(folder) {
		return nil, err
	}
	to, err := h.wiki.Pages.FolderMovedTo(folder)
	if err != nil {
		return nil, err
	}
	what := h.lang.T("The folder “%s” no longer exists.", folder)
	if to = cmp.Or(h.wiki.Pages.RenamedTo(folder), to); to != "" {
		what = h.lang.T("The folder “%s” was renamed to “%s”.", folder, to)
	}
	return []web.Notice{{Class: "warn", Text: what + " " + h.lang.T("This page would be saved in the old place, which may have other readers.")}}, nil
}

// nameFor returns the name of a new page. If there is an objection, the name only stands in for one in its folder.
func (h *editingHandler) nameFor(n naming) (name page.Name, objection *web.Notice) {
	standIn, err := naming{folder: n.folder, title: "…"}.name()
	if err != nil {
		standIn = "…"
	}
	if n.title == "" {
		return standIn, &web.Notice{Class: "warn", Text: h.lang.T("Give the page a title.")}
	}
	name, err = n.name()
	if err != nil {
		detail, _ := h.words.wordsOf(err)
		return standIn, &web.Notice{Class: "warn", Text: h.words.asSentence(detail) + " " + h.lang.T("Choose another title.")}
	}
	if twin := twinOf(h.wiki.Pages, h.wiki.Catalog, name); twin != "" || h.wiki.Pages.Exists(string(name)) {
		return standIn, h.nameTaken(cmp.Or(twin, name))
	}
	return name, nil
}

func (h *editingHandler) nameTaken(name page.Name) *web.Notice {
	return &web.Notice{
		Class: "warn", Text: h.lang.T("There is a page “%s” already.", name) + " " + h.lang.T("Choose another title."),
		Links: []web.Link{{URL: server.PageURL(name), Text: h.lang.T("Open it")}},
	}
}

// showUnnamed turns an editor into one whose title field names the page.
func (h *editingHandler) showUnnamed(r *http.Request, show *web.Edit, n naming) {
	show.Naming = map[string]string{"in": n.folder, "title": n.title, "fixed": n.fixed}
	show.Chrome.Title, show.Chrome.URL = h.lang.T("New page"), markdown.URL(n.folder)
	show.Elsewhere = h.mesh.elsewhere(r, newPagePath+"?edit")
	if name, err := n.name(); err != nil || string(name) != show.Chrome.Page {
		show.Uploads = "" // files wait for the name
		show.Heading = show.Chrome.Title
		if n.folder != "" {
			show.Heading = h.lang.T("New page in %s", h.titles.titleInFolder(page.Name(n.folder)))
		}
	}
}

// postUnnamed saves a new page under the name that its title gives. readErr is that of reading the form.
func (h *Handler) postUnnamed(w http.ResponseWriter, r *http.Request, values url.Values, readErr error) error {
	refusal := readErr
	if refusal == nil {
		_, refusal = h.Authorize(w, r, values)
	}
	submit := func(f *pageForm) error { return h.act(w, r, f) }
	return h.editing().submitUnnamed(w, r, values, refusal, submit)
}

func (h *editingHandler) submitUnnamed(w http.ResponseWriter, r *http.Request, values url.Values, refusal error, submit func(*pageForm) error) error {
	values.Del("base") // so the node refuses the text if a page takes the name meanwhile
	onlyNames := values.Get("action") == "name"
	if values.Get("action") != "preview" {
		values.Set("action", "save")
	}
	n := namingOf(values)
	name, objection := h.nameFor(n)
	f := &pageForm{name: name, values: values, naming: &n, text: string(page.PlainText([]byte(values.Get("text"))))}
	if refusal != nil {
		return h.failEdit(w, r, f, refusal)
	}
	wanted, err := n.name()
	if err != nil || n.title == "" {
		return h.refuseTitle(w, r, f, http.StatusBadRequest, objection)
	}
	if f.text, err = titling.Add(r.Context(), h.wiki.Markdown, f.text, wanted, n.title); err != nil {
		return h.failEdit(w, r, f, err)
	}
	if onlyNames && (objection == nil || h.isJoinable(r, wanted)) {
		return h.showNamedEditor(w, r, f, wanted)
	}
	if onlyNames || objection != nil && !h.hasText(r, wanted, f.text) {
		return h.refuseTitle(w, r, f, http.StatusConflict, objection)
	}
	f.name = wanted
	err = submit(f)
	if _, isTaken := errors.AsType[*page.ConflictError](err); isTaken {
		return h.refuseTitle(w, r, f, http.StatusConflict, h.nameTaken(wanted))
	}
	if err != nil {
		return h.failEdit(w, r, f, err)
	}
	return nil
}

// isJoinable reports whether others are writing it together, or it is empty, as it is just before they begin.
func (h *editingHandler) isJoinable(r *http.Request, name page.Name) bool {
	p, err := through.Read(h.wiki, nil, r, name)
	return err == nil && p.Live && (len(p.Text) == 0 || h.wiki.HasSession != nil && h.wiki.HasSession(string(name)))
}

// showNamedEditor saves nothing, and shows a form's text in the editor that the page has once it exists.
func (h *editingHandler) showNamedEditor(w http.ResponseWriter, r *http.Request, f *pageForm, name page.Name) error {
	show := h.editor(r, &page.Page{Name: name, View: &page.View{Live: true}})
	h.fillIn(r, show, &pageForm{name: name, values: f.values, text: f.text})
	w.Header().Set("Cache-Control", "no-store")
	return h.layout.Respond(w, r, http.StatusOK, screens.Edit(show))
}

// hasText reports whether a page has exactly a text, as after a save whose answer was lost.
func (h *editingHandler) hasText(r *http.Request, name page.Name, text string) bool {
	p, err := through.Read(h.wiki, nil, r, name)
	return err == nil && p.Live && string(p.Text) == text
}

// refuseTitle shows the editor again, and asks for another title.
func (h *editingHandler) refuseTitle(w http.ResponseWriter, r *http.Request, f *pageForm, status int, why *web.Notice) error {
	if f.naming.title != "" {
		f.naming.fixed = ""
	}
	show := h.editor(r, &page.Page{Name: f.name, View: &page.View{}})
	h.fillIn(r, show, f)
	show.Notices = []web.Notice{{Class: "bad", Text: h.lang.T("Not saved. Your text is still below.") + " " + why.Text, Links: why.Links}}
	w.Header().Set("Cache-Control", "no-store")
	return h.layout.Respond(w, r, status, screens.Edit(show))
}
