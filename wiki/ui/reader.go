package ui

import (
	"cmp"
	"net/http"
	"net/url"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// ViewFor returns the handler as a principal may use it, in the principal's language; see [server.Server.For].
func (h *Handler) ViewFor(p authz.Principal) *Handler {
	p.Language = cmp.Or(p.Language, i18n.English)
	if !p.Accounts && !h.Principal.Accounts && p.Language == h.Lang {
		return h
	}
	view, found := h.handlers.Get(p)
	if !found {
		view = &Handler{View: h.viewFor(p), Web: h.Web.In(p.Language), Lang: p.Language, caches: h.caches}
		h.handlers.Put(p, view, 1)
	}
	return view
}

// ViewOf is ViewFor in the language that the principal or its browser has chosen.
func (h *Handler) ViewOf(r *http.Request, p authz.Principal) *Handler {
	p.Language = i18n.Of(r, p.Language)
	return h.ViewFor(p)
}

// cachedHandlers is for how many principals ViewFor keeps its result.
const cachedHandlers = 512

// Authorize returns the handler for the sender of a form, which may hold the edit token. It refuses a form
// whose login has ended, so that the edit is not saved under another name.
func (h *Handler) Authorize(w http.ResponseWriter, r *http.Request, form url.Values) (*Handler, error) {
	if form.Get("login") != "" && h.Principal.User == "" {
		return nil, api.Refuse(http.StatusUnauthorized, authz.CodeLogin, "log in again", "your login has ended")
	}
	if err := h.Guard.AuthorizeForm(w, r, form); err != nil {
		return nil, err
	}
	return h.ViewOf(r, h.Guard.Identify(r)), nil
}
