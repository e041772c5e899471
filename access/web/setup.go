package web

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// This file has the pages of a wiki's first minutes. The form for the first admin is that of an invitation.

const welcomePath = "/-/admin/welcome"

func (h *Handler) setupRoutes() []route.Route {
	welcome := screen[people]{"welcome", i18n.Mark("Invite your team"), h.people, h.inviteUser}
	explain := route.Route{
		Method: http.MethodGet, Path: "/-/setup", Permission: authz.Public, Summary: "Explains how a wiki gets its first admin.",
		Handler: route.Handler{Response: route.Media("text/html"), Serve: h.setupPage},
	}
	return slices.Concat(welcome.routes(h, welcomePath, authz.Admin, "Lets the first admin invite people."), []route.Route{explain})
}

// SetupLink returns a link that creates the first admin, or ""; see [invitations.Service.OfferSetup].
// origin counts unless the wiki has a public address.
func (h *Handler) SetupLink(origin string) (string, error) {
	code, err := h.Invitations.OfferSetup()
	if code == "" {
		return "", err
	}
	return h.linkTo(origin, code), nil
}

func (h *Handler) setupPage(c route.Call) error {
	if p := c.Principal(); p.Accounts && !p.IsShutOut {
		c.NoStore()
		c.Redirect("/")
		return nil
	}
	return h.explainSetup(c, http.StatusOK)
}

// explainSetup is for a wiki without accounts.
func (h *Handler) explainSetup(c route.Call, status int) error {
	if refusal := c.Principal().Refusal; refusal != nil { // a node that has yet to join cannot know of accounts
		return refusal
	}
	c.NoStore()
	page := route.Page{Title: i18n.Mark("This wiki has no accounts"), Status: status}
	if c.Principal().IsShutOut {
		page.Title = i18n.Mark("This wiki is not open yet")
	}
	if status == http.StatusUnauthorized {
		c.W.Header().Set("WWW-Authenticate", `Bearer realm="erwik"`)
	}
	return write(h, c, page, "setup", waysIn{IsOpen: h.Open, InFarm: h.InFarm, IsShutOut: c.Principal().IsShutOut, Next: c.R.URL.RequestURI()})
}

// waysIn is what the page of a wiki without accounts depends on.
type waysIn struct {
	IsOpen    bool // the node admits everybody
	InFarm    bool
	IsShutOut bool   // it does not admit the reader
	Next      string // the address that the reader has asked for
}

// noteClosing returns what tells the caller, after a user was added, if that has closed the wiki.
func (h *Handler) noteClosing(c route.Call) (tell func()) {
	wouldClose, _ := h.Rules.ClosesAtNextUser() // adding the user meets the same error
	return func() {
		if stillWould, _ := h.Rules.ClosesAtNextUser(); wouldClose && !stillWould {
			c.Warn("the first account has closed the wiki: people must log in, and programs send a token, also at this machine. " +
				"To let visitors read:  erwik access set / --read everyone --write users")
			c.Warn(api.Map(h.programNotes(), i18n.Message.String)...)
		}
	}
}

// programNotes names the programs that drop out of their services once they need a token.
func (h *Handler) programNotes() []i18n.Message {
	programs := h.Renewing()
	if len(programs) == 0 || h.EditToken { // with an edit token, they send it already
		return nil
	}
	return []i18n.Message{i18n.Format("in a closed wiki, these programs drop out of their services unless they send a user's token: %s", nameList(programs))}
}

// challenge serves those who lack the permission of a screen.
func (h *Handler) challenge(lacking authz.Permission) route.Func {
	return func(c route.Call) error {
		switch p := c.Principal(); {
		case !p.Accounts, p.IsShutOut:
			return h.explainSetup(c, http.StatusUnauthorized)
		case lacking == authz.Admin:
			return p.Deny("administer this wiki")
		default:
			return p.Deny("use this")
		}
	}
}

// readForm reads the form of a screen. Only one with a valid invitation may be large enough for a logo.
func (h *Handler) readForm(c route.Call) (url.Values, error) {
	if c.R.URL.Path != invitationPath || !strings.HasPrefix(c.R.Header.Get("Content-Type"), "multipart/") {
		return c.Form()
	}
	if _, err := h.Invitations.Invited(c.Query("code")); err != nil {
		return nil, err
	}
	return h.Brand.ReadForm(c)
}

// brandAtSetup is [Brand.Prepare] if the first admin has sent form. For other invitees, save changes nothing.
func (h *Handler) brandAtSetup(form url.Values, isFirstAdmin bool) (save func(context.Context) error, err error) {
	if !isFirstAdmin {
		return func(context.Context) error { return nil }, nil
	}
	if form.Get("site") == "" { // a wiki that has lost its admins keeps its name
		form.Del("site")
	}
	return h.Brand.Prepare(form)
}

// ExplainingSetup makes routes, which are screens for admins, tell a wiki without accounts how it gets an admin.
func (h *Handler) ExplainingSetup(routes []route.Route) []route.Route {
	for i := range routes {
		routes[i].Challenge = h.challenge(routes[i].Permission)
	}
	return routes
}
