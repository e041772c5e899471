package ui

import (
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// TypedName returns the name that a reader without an account has given, or "".
func TypedName(r *http.Request) string { return layout.TypedName(r) }

// NameForm serves GET /-/name, the question who the reader is.
func (h *Handler) NameForm(w http.ResponseWriter, r *http.Request) error {
	from, _, _ := strings.Cut(layout.CameFrom(r), "?")
	show := &web.Name{Chrome: h.Layout().Chrome(r, h.Lang.T("Your name")), Next: route.LocalPath(from)}
	if cookie, err := r.Cookie(i18n.Cookie); err == nil {
		show.Language = cookie.Value
	}
	show.Chrome.Asks = true
	return screens.Respond(w, r, http.StatusOK, h.Web, screens.Name(show))
}

// Name serves the answer.
func (h *Handler) Name(w http.ResponseWriter, r *http.Request) error {
	form, err := h.ReadForm(w, r)
	if err != nil {
		return err
	}
	layout.AuthorOf(w, r, form)
	if form.Has("language") {
		keepLanguage(w, r, form.Get("language"))
	}
	http.Redirect(w, r, route.LocalPath(form.Get("next")), http.StatusSeeOther)
	return nil
}

// keepLanguage keeps the language of a reader without an account in a cookie. Any other text removes that.
func keepLanguage(w http.ResponseWriter, r *http.Request, tag string) {
	lang, known := i18n.Parse(tag)
	cookie := &http.Cookie{
		Name: i18n.Cookie, Value: string(lang), Path: "/", MaxAge: 365 * 24 * 3600,
		HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: server.Secure(r),
	}
	if !known {
		cookie.MaxAge = -1
	}
	http.SetCookie(w, cookie)
}
