package ui

import (
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/starter"
	"github.com/erwik/erwik/wiki/ui/editing"
	"github.com/erwik/erwik/wiki/ui/layout"
)

// PostPage serves POST /{page}. The answer always holds the text of the form.
func (h *Handler) PostPage(w http.ResponseWriter, r *http.Request) error {
	values, err := h.ReadForm(w, r)
	if values == nil {
		return err
	}
	if values.Has("text") { // the editor may show a merge in place of the text, and a repeated save changes nothing
		route.ForgetForm(r)
	}
	if r.URL.Path == editing.NewPagePath {
		return h.postUnnamed(w, r, values, err)
	}
	raw := mux.Vars(r)["page"]
	if raw == "" {
		raw = string(starter.Home)
	}
	if bare := strings.TrimRight(raw, "/"); bare != "" {
		raw = bare
	}
	f := &editing.Form{Values: values, Text: string(page.PlainText([]byte(values.Get("text"))))}
	if err == nil {
		f.Name, err = page.ParseName(raw)
	} else if name, nameErr := page.ParseName(raw); nameErr == nil {
		f.Name = name
	}
	if err == nil {
		err = h.act(w, r, f)
	}
	if err == nil {
		return nil
	}
	if !values.Has("text") && server.ProblemOf(err).Code == authz.CodeLogin {
		http.Redirect(w, r, layout.LoginURL(r.URL.EscapedPath()), http.StatusSeeOther)
		return nil
	}
	if change, ok := errors.AsType[*scoped.ChangeError](err); ok && !values.Has("text") {
		return h.Editing().AskToConfirm(w, r, f, change)
	}
	if conflict, ok := errors.AsType[*page.ConflictError](err); ok && !values.Has("text") { // an undo
		if conflict.Deletes {
			return h.organize().AskToDelete(w, r, f.Name, http.StatusConflict)
		}
		f.Text, f.Undo = string(conflict.Yours), true
		values.Set("author", layout.TypedName(r))
	} else if !values.Has("text") {
		return err
	}
	return h.Editing().ShowFailure(w, r, f, err)
}

// postUnnamed saves a new page under the name that its title gives. readErr is that of reading the form.
func (h *Handler) postUnnamed(w http.ResponseWriter, r *http.Request, values url.Values, readErr error) error {
	refusal := readErr
	if refusal == nil {
		_, refusal = h.Authorize(w, r, values)
	}
	submit := func(f *editing.Form) error { return h.act(w, r, f) }
	return h.Editing().SubmitUnnamed(w, r, values, refusal, submit)
}

// act runs the action of the form's button. A confirmation counts only for the name that its question gave.
func (h *Handler) act(w http.ResponseWriter, r *http.Request, f *editing.Form) error {
	err := h.actOnce(w, r, f)
	if change, ok := errors.AsType[*scoped.ChangeError](err); ok && f.Values.Get("confirm") == change.To {
		f.Confirmed = true
		return h.actOnce(w, r, f)
	}
	return err
}

// actOnce runs the action of the form's button.
func (h *Handler) actOnce(w http.ResponseWriter, r *http.Request, f *editing.Form) error {
	h, err := h.Authorize(w, r, f.Values)
	if err != nil {
		return err
	}
	action := f.Values.Get("action")
	if action == "preview" {
		return h.Editing().PreviewForm(w, r, f)
	}
	e := page.Edit{Name: f.Name, Author: layout.AuthorOf(w, r, f.Values), Summary: f.Values.Get("summary"), Confirm: f.Confirmed}
	if err := server.SetBase(&e, strings.Fields(f.Values.Get("base"))); err != nil {
		return err
	}
	switch action {
	case "save", "":
		e.EndsConflict = f.Values.Has("marker") // only the editor sends this field, and it shows all versions
		return h.Saver().SaveText(w, r, e, f)
	case "accept":
		return h.Saver().Accept(w, r, e)
	case "task":
		return h.Saver().Tick(w, r, e, f)
	case "review":
		return h.organize().Review(w, r, e, f.Values.Get("next"))
	case "archive", "unarchive":
		return h.organize().Archive(w, r, e, action == "archive")
	case "delete":
		return h.organize().Delete(w, r, e)
	case "duplicate":
		return h.organize().Duplicate(w, r, e, f.Values)
	case "delete-folder":
		return h.organize().DeleteFolder(w, r, e, f.Values.Get("digest"))
	case "restore-folder":
		return h.organize().RestoreFolder(w, r, e, f.Values.Get("rev"))
	case "restore":
		return h.organize().Restore(w, r, e)
	case "revert", "undo":
		return h.organize().TakeBack(w, r, e, f)
	case "move":
		return h.organize().Move(w, r, f, e)
	}
	return api.BadRequest("action", "%.40q is none of save, accept, preview, task, delete, restore, move, revert, undo", action)
}
