package files

import (
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// typeEnding matches an ending such as ".png" or ".7z", but not that of "plan v1.2".
var typeEnding = regexp.MustCompile(`\.[0-9]?[A-Za-z][A-Za-z0-9]*$`)

// moveFile serves the form that renames a file and changes the links to it.
func (h *Handler) moveFile(w http.ResponseWriter, r *http.Request, name page.FileName, form url.Values) error {
	e, err := fileEdit(name, form.Get, form["base"])
	if err != nil {
		return err
	}
	to := strings.TrimSpace(form.Get("to"))
	if strings.HasSuffix(to, "/") {
		to += name.Title()
	}
	if to != "" && !typeEnding.MatchString(to) { // the ending decides how pages show the file
		to += typeEnding.FindString(name.Title())
	}
	moved, err := h.Move(w, r, rename.Request{
		From: name.Shown(), To: to, Base: e.Base, Author: e.Author, Summary: e.Summary,
		UpdateLinks: true, Interactive: true, Confirm: form.Get("confirm") == to,
	})
	if why := h.whyNotMoved(err); why != "" {
		change, asks := errors.AsType[*scoped.ChangeError](err)
		return screens.Respond(w, r, http.StatusConflict, h.Web, screens.MoveFile{
			Chrome: h.Layout().Chrome(r, name.Title()), Notices: []web.Notice{{Class: "warn", Text: why}},
			Address: fileURL(name), Base: form.Get("base"), To: to, Confirm: asks, KeepsReaders: asks && change.KeepsReaders(),
		})
	}
	if err != nil {
		return err
	}
	next := route.PagePath(string(moved.Name)) + "?history"
	notices := screens.BrokenNotices(h.Lang, moved.Broken)
	if len(moved.Unconfirmed) > 0 {
		notices = append(notices, web.Notice{Class: "warn", Text: h.Lang.Translate(authz.UnconfirmedNote(moved.Unconfirmed))})
	}
	if len(notices) > 0 {
		return screens.Respond(w, r, http.StatusOK, h.Web, screens.Notices{Chrome: h.Layout().Chrome(r, moved.Name.Title()), Notices: notices, Next: next})
	}
	http.Redirect(w, r, next, http.StatusSeeOther)
	return nil
}

// whyNotMoved describes an error that another name or a confirmation resolves. It is empty for all others.
func (h *Handler) whyNotMoved(err error) string {
	if change, ok := errors.AsType[*scoped.ChangeError](err); ok {
		return h.Lang.T("Not renamed yet: %s.", change.In(h.Lang))
	}
	if name, ok := errors.AsType[*page.NameError](err); ok {
		return h.Lang.T("This name is refused: %s.", h.Lang.Explain(name.Why))
	}
	if field, ok := errors.AsType[*page.EditError](err); ok && field.Field == "to" {
		return h.Lang.T("This name is refused: %s.", h.Lang.Explain(field.Why))
	}
	return ""
}
