package html

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/internal/through"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/starter"
	"github.com/erwik/erwik/wiki/web"
)

// joinBase writes heads as the hidden field of a form.
func joinBase(heads []storage.Hash) string {
	texts := make([]string, len(heads))
	for i, h := range heads {
		texts[i] = h.String()
	}
	return strings.Join(texts, " ")
}

// editPage serves GET /{page}?edit.
func (h *editingHandler) editPage(w http.ResponseWriter, r *http.Request, name page.Name) error {
	reading, err := through.Read(h.wiki, w, r, name)
	if err != nil {
		return err
	}
	p := reading.Page
	if !p.Live && reading.From == "" && !r.URL.Query().Has("new") {
		if to, err := h.wiki.Pages.MovedTo(r.Context(), p); err != nil {
			return err
		} else if len(to) == 1 {
			w.Header()["Cache-Control"] = server.ValueNoCache
			http.Redirect(w, r, withQuery(to[0], "edit", "", "from", string(name)), http.StatusTemporaryRedirect)
			return nil
		}
	}
	show := h.editor(r, p)
	show.Chrome.From = h.layout.movedFrom(r, p)
	show.Text = string(p.Text)
	if !p.Live {
		show.Notices = append(h.twinNotices(name), screens.RedirectNotices(h.lang, h.wiki.Catalog.Redirects(string(name)))...)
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
		marked, err := h.wiki.Pages.Marked(r.Context(), p)
		if err != nil {
			return err
		}
		show.Text, show.Marker = marked.Text, marked.Marker
		show.Notices = []web.Notice{{Class: "warn", Text: h.words.changedDifferently(p) + " " + h.howToChoose(marked)}}
	}
	if rev := r.URL.Query().Get("rev"); rev != "" {
		if err := h.fillOld(r, show, name, rev); err != nil {
			return err
		}
	}
	show.Author = keptAuthor(r)
	show.NeedToken = !h.wiki.Principal.Accounts && h.wiki.Guard.HasEditToken() && !h.wiki.Guard.MayEdit(r)
	show.Notices = append(show.Notices, h.notices.copyNotices(reading)...)
	show.Notices = append(show.Notices, h.whyReadOnly(r, name)...)
	w.Header().Set("Cache-Control", "no-store")
	return h.layout.Respond(w, r, http.StatusOK, screens.Edit(show))
}

// fillOld puts an old version into the editor.
func (h *editingHandler) fillOld(r *http.Request, show *web.Edit, name page.Name, rev string) error {
	hash, err := storage.ParseHash(rev)
	if err != nil {
		return server.BadRequest("rev", "%v", err)
	}
	c, text, err := h.wiki.Pages.Revision(name, hash)
	if err != nil || c.Kind == storage.KindDelete {
		return err
	}
	if !h.mayFill(r, show, server.ShownPath(c.Path), name) {
		return nil
	}
	show.Text, show.Marker = string(text), 0
	show.Notices = []web.Notice{{Class: "warn", Text: h.lang.T("This is an old version, by %s. If you save it, it replaces the current text.", h.words.author(c)),
		Links: []web.Link{{URL: show.Chrome.URL + "?edit", Text: h.lang.T("Edit the current text")}}}}
	return nil
}

// editor is the empty editor of a page.
func (h *editingHandler) editor(r *http.Request, p *page.Page) *web.Edit {
	show := &web.Edit{Chrome: h.layout.pageChrome(r, p.Name, "edit"), Base: joinBase(p.Heads), Heading: h.lang.T("Edit %s", p.Name)}
	show.Chrome.Editor, show.Uploads, show.Login = true, h.uploadFolder(p.Name), h.wiki.Principal.User
	show.HasSession = p.Live && h.wiki.HasSession != nil && h.wiki.HasSession(string(p.Name))
	if !p.Live {
		show.Heading, show.Chrome.Missing = h.lang.T("New page: %s", p.Name), true
	}
	h.showReaders(show, p.Name)
	show.CanManage = p.Live && !p.Starter
	show.Elsewhere = h.mesh.elsewhere(r, show.Chrome.URL+"?edit")
	show.LineBreaks = h.wiki.LineBreaks()
	return show
}

// fillIn puts into the editor what the form held.
func (h *editingHandler) fillIn(r *http.Request, show *web.Edit, f *pageForm) {
	show.Text, show.Base, show.Marker = f.text, f.values.Get("base"), f.marker()
	if f.naming != nil {
		h.showUnnamed(r, show, *f.naming)
		show.Text = f.values.Get("text") // without the title
	}
	show.Summary, show.Author, show.Others = f.values.Get("summary"), f.values.Get("author"), f.values.Get("others")
	show.Login = cmp.Or(show.Login, f.values.Get("login"))
}

// saveFunc is Save, or something that ends in it.
type saveFunc func(ctx context.Context, e page.Edit) (page.Saved, error)

// at returns a change of a page that names one of its revisions.
func at(rev storage.Hash, change func(context.Context, page.Edit, storage.Hash) (page.Saved, error)) saveFunc {
	return func(ctx context.Context, e page.Edit) (page.Saved, error) { return change(ctx, e, rev) }
}

// pageForm holds the fields of a page's forms.
type pageForm struct {
	name      page.Name
	values    url.Values
	text      string
	confirmed bool    // the author has accepted wider readers; see act
	undo      bool    // text is the result of an undo that conflicts with later edits
	naming    *naming // of a page that this form names
}

// marker returns the length of the conflict markers that the editor put into the
// text, or 0.
func (f *pageForm) marker() int {
	n, _ := strconv.Atoi(f.values.Get("marker"))
	return max(0, n)
}

// moved returns what the form renames: the page, or a folder with all pages below it.
func (f *pageForm) moved() string {
	if f.values.Has("below") {
		return string(f.name) + "/"
	}
	return string(f.name)
}

// PostPage serves POST /{page}. The answer always holds the text of the form.
func (h *Handler) PostPage(w http.ResponseWriter, r *http.Request) error {
	values, err := h.ReadForm(w, r)
	if values == nil {
		return err
	}
	if r.URL.Path == newPagePath {
		return h.postUnnamed(w, r, values, err)
	}
	raw := mux.Vars(r)["page"]
	if raw == "" {
		raw = string(starter.Home)
	}
	if bare := strings.TrimRight(raw, "/"); bare != "" {
		raw = bare
	}
	f := &pageForm{values: values, text: string(page.PlainText([]byte(values.Get("text"))))}
	if err == nil {
		f.name, err = page.ParseName(raw)
	} else if name, nameErr := page.ParseName(raw); nameErr == nil {
		f.name = name
	}
	if err == nil {
		err = h.act(w, r, f)
	}
	if err == nil {
		return nil
	}
	if !values.Has("text") && server.ProblemOf(err).Code == route.CodeLogin {
		http.Redirect(w, r, loginURL(r.URL.EscapedPath()), http.StatusSeeOther)
		return nil
	}
	if change, ok := errors.AsType[*scoped.ChangeError](err); ok && !values.Has("text") {
		return h.editing().askAgain(w, r, f, change)
	}
	if conflict, ok := errors.AsType[*page.ConflictError](err); ok && !values.Has("text") { // an undo
		if conflict.Deletes {
			return h.organize().deletePage(w, r, f.name, http.StatusConflict)
		}
		f.text, f.undo = string(conflict.Yours), true
		values.Set("author", keptAuthor(r))
	} else if !values.Has("text") {
		return err
	}
	return h.editing().failEdit(w, r, f, err)
}

// actOnce runs the action of the form's button.
func (h *Handler) actOnce(w http.ResponseWriter, r *http.Request, f *pageForm) error {
	h, err := h.Authorize(w, r, f.values)
	if err != nil {
		return err
	}
	action := f.values.Get("action")
	if action == "preview" {
		return h.editing().previewPage(w, r, f)
	}
	e := page.Edit{Name: f.name, Author: authorOf(w, r, f.values), Summary: f.values.Get("summary"), Confirm: f.confirmed}
	if err := server.SetBase(&e, strings.Fields(f.values.Get("base"))); err != nil {
		return err
	}
	switch action {
	case "save", "":
		return h.saver().saveText(w, r, e, f)
	case "accept":
		return h.saver().accept(w, r, e)
	case "task":
		return h.saver().tick(w, r, e, f)
	case "delete":
		return h.organize().confirmedDelete(w, r, e)
	case "duplicate":
		return h.organize().duplicate(w, r, e, f.values)
	case "delete-folder":
		return h.organize().deleteFolder(w, r, e, f.values.Get("digest"))
	case "restore-folder":
		return h.organize().restoreFolder(w, r, e, f.values.Get("rev"))
	case "restore":
		return h.organize().restorePage(w, r, e)
	case "revert", "undo":
		return h.organize().takeBack(w, r, e, f)
	case "move":
		return h.organize().postMove(w, r, f, e)
	}
	return server.BadRequest("action", "%.40q is none of save, accept, preview, task, delete, restore, move, revert, undo", action)
}

// tick changes a task item of the text that the reader sees, which may not be the newest.
func (s pageSaver) tick(w http.ResponseWriter, r *http.Request, e page.Edit, f *pageForm) error {
	at, err := strconv.Atoi(f.values.Get("task"))
	if err != nil || len(e.Base) == 0 {
		return server.BadRequest("task", "it is none of this page; reload the page")
	}
	p, err := through.Read(s.wiki, nil, r, f.name)
	if err != nil {
		return err
	}
	text := p.Text
	if !slices.Equal(p.Heads, e.Base) { // another user has edited the page
		if len(e.Base) > 1 { // no revision holds the text that the reader saw
			return server.BadRequest("task", "the page has changed; reload it")
		}
		if _, text, err = s.wiki.Pages.Revision(f.name, e.Base[0]); err != nil {
			return err
		}
	}
	e.Ask = true
	done := f.values.Get("done") != ""
	var ok bool
	if e.Text, ok = markdown.Tick(text, at, done); !ok {
		return server.BadRequest("task", "it is none of this page; reload the page")
	}
	if e.Summary == "" {
		e.Summary = "ticked a task"
		if !done {
			e.Summary = "opened a task again"
		}
	}
	saved, err := s.wiki.Save(w, r, func() (page.Saved, error) { return s.saveEdit(r.Context(), e) })
	if err != nil {
		return err
	}
	if !saved.Merged { // otherwise the places in the text have moved
		w.Header().Set("Erwik-Base", joinBase(saved.Heads))
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// failEdit shows the editor again, with the text that could not be saved.
func (h *editingHandler) failEdit(w http.ResponseWriter, r *http.Request, f *pageForm, err error) error {
	p := server.ProblemOf(err)
	if p.Code == route.CodeLogin {
		p.Status = http.StatusForbidden
	}
	h.wiki.LogProblem(r, p, err)
	server.SetProblemHeaders(w.Header(), p, err)
	if conflict, ok := errors.AsType[*page.ConflictError](err); ok {
		f.name = conflict.Name // the edit may have followed a rename
	}
	now := &page.Page{Name: f.name, View: &page.View{}}
	if f.name != "" {
		if found, pageErr := through.Read(h.wiki, nil, r, f.name); pageErr == nil {
			now = found.Page
		}
	}
	show := h.editor(r, now)
	outOfSight := h.wiki.Principal.Accounts && !h.wiki.Principal.CanRead(string(f.name)) // as after the end of a login
	if f.name != "" && f.values.Get("base") != "" && (outOfSight || wasRenamed(err)) {
		show.Heading = h.lang.T("Edit %s", f.name)
	}
	if f.name == "" { // the name is refused, so the form keeps its address
		show.Heading, show.Chrome.Title, show.Chrome.URL = h.lang.T("Not saved"), h.lang.T("Not saved"), r.URL.EscapedPath()
	}
	show.CanManage = false
	h.fillIn(r, show, f)
	show.NeedToken = errors.Is(err, server.ErrNoToken)
	detail, next := h.words.wordsOf(err)
	notice := web.Notice{Class: "bad", Text: h.lang.T("Not saved. Your text is still below.") + " " + h.words.asSentence(detail) + " " + h.words.asSentence(next)}
	if show.NeedLogin = p.Code == route.CodeLogin && !show.NeedToken; show.NeedLogin {
		notice.Text = h.lang.T("Not saved yet: %s. Your text is still below.", detail)
	}
	if show.NeedToken {
		notice.Text = h.lang.T("Not saved yet: this wiki asks for its edit token. Your text is still below.")
		if f.values.Get("token") != "" {
			notice.Text = h.lang.T("Not saved yet: this is not the edit token. Your text is still below.")
		}
	}
	if change, ok := errors.AsType[*scoped.ChangeError](err); ok {
		notice.Text = h.lang.T("Not saved yet: the page was renamed while you wrote. %s Your text is still below.", h.words.asSentence(change.In(h.lang)))
		show.Confirm, show.Readers = change.To, ""
	}
	if left, ok := errors.AsType[*server.MarkerError](err); ok {
		notice.Text = h.lang.T("Not saved yet: you have not chosen everywhere. Choose one, then save.")
		if lines := strings.Split(f.text, "\n"); !hasChoice(f.text, f.marker()) && left.Line <= len(lines) {
			notice.Text = h.lang.T("Not saved yet: line %d still has a mark, “%.20s”. Delete it, then save.", left.Line, strings.TrimSpace(lines[left.Line-1]))
		}
	}
	if conflict, ok := errors.AsType[*page.ConflictError](err); ok {
		notice.Text = h.showConflict(show, conflict)
		if f.undo && show.Marker > 0 {
			show.Undo, show.Yours = true, ""
			notice.Text = h.lang.T("This change can’t be undone by itself, because later edits changed the same lines. Choose the text to keep, then save.")
		}
	}
	if errors.Is(err, page.ErrUnknownBase) {
		marked, markErr := h.wiki.Pages.MarkUnrelated(r.Context(), f.text, now)
		if markErr != nil {
			return markErr
		}
		notice.Text = h.lang.T("Not saved yet: no node in reach has the version that you edited.") + " " + h.howToChoose(marked)
		if h.wiki.NodeInfo.Copying() != nil {
			notice.Text = h.lang.T("Not saved yet: this node is still copying the wiki, and could not merge your edit.") + " " + h.howToChoose(marked)
		}
		show.Base, show.Yours, show.Text, show.Marker = joinBase(now.Heads), f.text, marked.Text, marked.Marker
	}
	show.Notices = []web.Notice{notice}
	return h.layout.Respond(w, r, p.Status, screens.Edit(show))
}

// wasRenamed reports whether a save has failed because its page has another name by now.
func wasRenamed(err error) bool {
	conflict, isConflict := errors.AsType[*page.ConflictError](err)
	return errors.Is(err, scoped.ErrChange) || isConflict && conflict.OutOfSight
}

// hasChoice reports whether a text has all three marks, so that the editor can ask for a version.
func hasChoice(text string, marker int) bool {
	return !slices.ContainsFunc([]string{"<", "=", ">"}, func(sign string) bool {
		return !strings.Contains("\n"+text, "\n"+strings.Repeat(sign, marker))
	})
}

// repeatsStarter reports whether an edit leaves a page as it comes with the program. That needs no commit.
func (s pageSaver) repeatsStarter(r *http.Request, e page.Edit) bool {
	if len(e.Base) > 0 {
		return false
	}
	p, err := s.wiki.Pages.Page(r.Context(), e.Name)
	return err == nil && p.Starter && slices.Equal(p.Text, e.Text)
}

// afterSave saves and sends the reader to the page.
func (s pageSaver) afterSave(w http.ResponseWriter, r *http.Request, e page.Edit, save saveFunc) error {
	saved, err := s.wiki.Save(w, r, func() (page.Saved, error) { return save(r.Context(), e) })
	if err != nil {
		return err
	}
	pairs := []string{"saved", saved.Commit.Hash.String()}
	if saved.Merged {
		pairs = append(pairs, "merged", joinBase(e.Base))
	}
	if saved.WasErased {
		pairs = append(pairs, "erased", "1")
	}
	if saved.SameLine {
		pairs = append(pairs, "sameline", "1")
	}
	if saved.Unchanged {
		pairs = append(pairs, "unchanged", "1")
	}
	http.Redirect(w, r, withQuery(saved.Name, pairs...), http.StatusSeeOther)
	return nil
}

// previewPage shows the editor with the text rendered below it.
func (h *editingHandler) previewPage(w http.ResponseWriter, r *http.Request, f *pageForm) error {
	if len(f.text) > page.MaxText {
		return server.ErrBodyTooLarge
	}
	p, err := h.wiki.Pages.Page(r.Context(), f.name)
	if err != nil {
		return err
	}
	show := h.editor(r, p)
	h.fillIn(r, show, f)
	if show.Preview, err = h.renderer.preview(r.Context(), h.wiki.ClientOf(r), f.name, f.text); err != nil {
		return err
	}
	w.Header().Set("Cache-Control", "no-store")
	return h.layout.Respond(w, r, http.StatusOK, screens.Edit(show))
}

func (s pageSaver) saveText(w http.ResponseWriter, r *http.Request, e page.Edit, f *pageForm) error {
	if !f.values.Has("text") {
		return server.BadRequest("form", `the field "text" is missing`)
	}
	if marker := f.marker(); marker > 0 {
		if line := merge.MarkerLine(f.text, marker); line > 0 {
			return &server.MarkerError{Line: line}
		}
	}
	e.Text, e.Ask = []byte(f.text), true
	if s.repeatsStarter(r, e) {
		http.Redirect(w, r, withQuery(e.Name, "saved", "", "unchanged", "1"), http.StatusSeeOther)
		return nil
	}
	return s.afterSave(w, r, e, s.saveEdit)
}

func (h *organizeHandler) confirmedDelete(w http.ResponseWriter, r *http.Request, e page.Edit) error {
	e.Delete = true
	return h.saver.afterSave(w, r, e, h.saver.saveEdit)
}

func (h *organizeHandler) takeBack(w http.ResponseWriter, r *http.Request, e page.Edit, f *pageForm) error {
	rev, err := storage.ParseHash(f.values.Get("rev"))
	if err != nil {
		return server.BadRequest("rev", "%v", err)
	}
	if f.values.Get("action") == "revert" {
		return h.saver.afterSave(w, r, e, at(rev, h.wiki.Pages.Revert))
	}
	present, back, err := h.renamedBy(f.name, rev)
	if err != nil {
		return err
	}
	if back != "" {
		f.name = present
		return h.undoMove(w, r, f, catalog.Move{To: back, Title: h.titleBefore(r.Context(), present, rev), Author: e.Author, Summary: e.Summary})
	}
	e.Ask = true
	return h.saver.afterSave(w, r, e, at(rev, h.wiki.Pages.Undo))
}

// JoinBase writes heads as the hidden field of a form.
func JoinBase(heads []storage.Hash) string { return joinBase(heads) }
