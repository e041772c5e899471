package files

import (
	"errors"
	"maps"
	"net/http"
	"net/url"
	"path"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/media"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// This file brings back a deleted file or an old version. Choosing a version of a conflict is the same.

// restoreFile serves the form that restores the version in its field "rev", or else the deleted file. It asks before a
// version gets more readers than it had under an earlier name.
func (h *Handler) restoreFile(w http.ResponseWriter, r *http.Request, name page.FileName, form url.Values) error {
	e := page.Edit{Name: page.Name(name.Shown()), Author: form.Get("author"), Confirm: form.Get("confirm") == name.Shown()}
	if err := server.SetBase(&e, strings.Fields(form.Get("base"))); err != nil {
		return err
	}
	_, err := h.Save(w, r, func() (page.Saved, error) {
		if !form.Has("rev") {
			return h.Pages.Restore(r.Context(), e)
		}
		rev, err := storage.ParseHash(form.Get("rev"))
		if err != nil {
			return page.Saved{}, api.BadRequest("rev", "%v", err)
		}
		return h.Pages.Revert(r.Context(), e, rev)
	})
	if change, ok := errors.AsType[*scoped.ChangeError](err); ok {
		return h.askToRestore(w, r, name, form, change)
	}
	if err != nil {
		return err
	}
	http.Redirect(w, r, versionsURL(name), http.StatusSeeOther)
	return nil
}

// askToRestore names those who would gain a version, and offers to send the form again.
func (h *Handler) askToRestore(w http.ResponseWriter, r *http.Request, name page.FileName, form url.Values, change *scoped.ChangeError) error {
	fields := maps.Clone(form)
	fields.Del("token")
	fields.Set("confirm", name.Shown())
	show := &web.Confirm{Chrome: h.Layout().Chrome(r, name.Title()), Question: h.Layout().Words().AsSentence(change.In(h.Lang)), Fields: fields}
	show.Chrome.URL = versionsURL(name)
	w.Header().Set("Cache-Control", "no-store")
	return screens.Respond(w, r, http.StatusConflict, h.Web, screens.Confirm(show))
}

// findDeleted returns the deleted file that a link to name may have meant, or nil. A link need not spell out the folder, so
// it also looks below and around the page from, which may be empty.
func (h *Handler) findDeleted(name page.FileName, from string) (*web.FileRow, error) {
	candidates := []string{string(name)}
	for folder := range authz.Folders(from) {
		candidates = append(candidates, path.Join(folder, strings.TrimPrefix(string(name), from+"/")))
	}
	for _, candidate := range candidates {
		f, err := h.Pages.DeletedFile(page.FileName(candidate))
		if err != nil {
			return nil, err
		}
		if f != nil {
			row := media.Row(h.Lang, h.Layout().Words().Revision(f.Deletion), f.Last)
			row.Restores = !h.Layout().IsLocked(f.Name.Shown())
			return &row, nil
		}
	}
	return nil, nil
}

// linkingPage returns the page whose link to a missing file has led to r, or "". Links name it only in a wiki with rules.
func linkingPage(r *http.Request) string {
	from := r.URL.Query().Get("page")
	if address, err := url.Parse(layout.CameFrom(r)); from == "" && err == nil {
		from = strings.TrimPrefix(address.Path, "/")
	}
	name, _ := page.ParseName(from)
	return string(name)
}
