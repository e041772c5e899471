package ui

import (
	"errors"
	"net/http"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// LoginForm serves GET /-/login, which asks for the edit token.
func (h *Handler) LoginForm(w http.ResponseWriter, r *http.Request) error {
	return h.showLogin(w, r, http.StatusOK, route.LocalPath(r.URL.Query().Get("next")), nil)
}

// Login serves POST /-/login, and asks again if the edit token is wrong.
func (h *Handler) Login(w http.ResponseWriter, r *http.Request) error {
	form, err := h.ReadForm(w, r)
	if err != nil {
		return err
	}
	next := route.LocalPath(form.Get("next"))
	switch err := h.Guard.Login(w, r, form.Get("token")); {
	case errors.Is(err, server.ErrNoToken):
		return h.showLogin(w, r, http.StatusForbidden, next, []web.Notice{{Class: "bad", Text: h.Lang.T("This is not the edit token.")}})
	case err != nil:
		return err
	}
	http.Redirect(w, r, next, http.StatusSeeOther)
	return nil
}

func (h *Handler) showLogin(w http.ResponseWriter, r *http.Request, status int, next string, notices []web.Notice) error {
	show := &web.Login{Chrome: h.Layout().Chrome(r, h.Lang.T("Edit token")), Notices: notices, Next: next}
	show.Chrome.NoIndex = true
	return screens.Respond(w, r, status, h.Web, screens.Login(show))
}
