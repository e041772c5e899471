package html

import (
	"cmp"
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/internal/problem"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// ViewFor returns the handler as a principal may use it, in the principal's language; see [server.Server.For].
func (h *Handler) ViewFor(p route.Principal) *Handler {
	p.Language = cmp.Or(p.Language, i18n.English)
	if !p.Accounts && !h.Principal.Accounts && p.Language == h.Lang {
		return h
	}
	view, found := h.handlers.Get(p)
	if !found {
		view = &Handler{Server: h.For(p), Web: h.Web.In(p.Language), Lang: p.Language, caches: h.caches}
		h.handlers.Put(p, view, 1)
	}
	return view
}

// ViewOf is ViewFor in the language that the principal or its browser has chosen.
func (h *Handler) ViewOf(r *http.Request, p route.Principal) *Handler {
	p.Language = i18n.Of(r, p.Language)
	return h.ViewFor(p)
}

// cachedHandlers is for how many principals ViewFor keeps its result.
const cachedHandlers = 512

// showError responds with a page about an error. A bearer token does not count for it: the page would show
// whether a guess was right, although the guess itself was refused.
func (h *Handler) showError(w http.ResponseWriter, r *http.Request, err error) {
	r = r.Clone(r.Context())
	r.Header.Del("Authorization")
	h.ViewOf(r, h.Guard.Identify(r)).layout().failPage(w, r, err)
}

// reader is what the frame of a page shows about the caller.
type reader struct {
	name     string
	account  web.Account
	arranges bool
}

func (l frameLayout) reader(r *http.Request) reader {
	p := &l.wiki.Principal
	if !p.Accounts {
		return reader{name: keptAuthor(r), arranges: l.wiki.Team}
	}
	token, err := r.Cookie(route.EditCookie)
	return reader{p.Name, web.Account{
		Enabled: true, User: p.User, Called: p.DisplayName, Admin: p.Can(route.Admin), ReadOnly: p.User != "" && !p.Can(route.EditSome), Outside: !p.Can(route.ReadSome),
		EditToken: err == nil && token.Value != "", Personal: p.Personal,
	}, l.wiki.Team && p.Can(route.EditSome)}
}

func (l frameLayout) mayWrite(r *http.Request, name page.Name) bool {
	if l.wiki.Principal.Accounts {
		return l.wiki.Principal.CanWrite(string(name))
	}
	return l.wiki.Guard.MayEdit(r)
}

// Authorize returns the handler for the sender of a form, which may hold the edit token. It refuses a form
// whose login has ended, so that the edit is not saved under another name.
func (h *Handler) Authorize(w http.ResponseWriter, r *http.Request, form url.Values) (*Handler, error) {
	if form.Get("login") != "" && h.Principal.User == "" {
		return nil, route.Refuse(http.StatusUnauthorized, route.CodeLogin, "log in again", "your login has ended")
	}
	if err := h.Guard.AuthorizeForm(w, r, form); err != nil {
		return nil, err
	}
	return h.ViewOf(r, h.Guard.Identify(r)), nil
}

func loginURL(next string) string { return "/-/login?" + url.Values{"next": {next}}.Encode() }

// uploadFolder returns where files go that are dropped on a page: below it, so that its rule covers them. In git and
// in exports that is a directory, so a page such as README.md beside README keeps its files beside it.
func (h *editingHandler) uploadFolder(name page.Name) string {
	if other, isListed := page.ShownPath(string(name)); isListed && h.wiki.Pages.Exists(other) {
		return h.siblingFolder(name)
	}
	return string(name) + "/"
}

// siblingFolder returns where a page goes that is begun from another: beside it, unless other rules hold there.
func (h *editingHandler) siblingFolder(name page.Name) string {
	folder := name.Folder()
	if h.wiki.Audience(folder) != h.wiki.Audience(string(name)) || !h.wiki.Principal.Writes.Has(folder) {
		folder = string(name)
	}
	return strings.TrimPrefix(folder+"/", "/")
}

// whyRefused explains why a visitor of an open wiki cannot edit, such as at a node that has not joined yet.
func (h *editingHandler) whyRefused(p route.Principal) []web.Notice {
	if p.Refusal == nil || p.Can(route.EditSome) {
		return nil
	}
	detail, _ := h.words.wordsOf(p.Refusal)
	help := web.Link{URL: problem.HelpFor(p.Refusal.Code, p.Refusal.Status), Text: h.lang.T("Help")}
	return []web.Notice{{Class: "warn", Text: h.words.asSentence(detail), Links: []web.Link{help}}}
}

// whyReadOnly explains in the editor why the page cannot be saved. It is empty if the edit token is all that is missing.
func (h *editingHandler) whyReadOnly(r *http.Request, name page.Name) []web.Notice {
	switch p := &h.wiki.Principal; {
	case !p.Accounts && !h.wiki.Guard.HasEditToken():
		return h.whyRefused(h.wiki.Guard.Identify(r)) // without accounts, all requests share h.wiki.Principal
	case !p.Accounts || p.CanWrite(string(name)):
		return nil
	case p.User != "":
		return []web.Notice{{Class: "warn", Text: h.lang.T("You may not change pages here. Ask an admin.")}}
	}
	return []web.Notice{{Class: "warn", Text: h.lang.T("To save here, you need an account."), Links: []web.Link{
		{URL: loginURL(server.PageURL(name) + "?edit"), Text: h.lang.T("Log in")},
	}}}
}
