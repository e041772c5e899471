package web

import (
	"net/http"
	"slices"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// This file has the pages of a wiki's first minutes. The form for the first admin is that of an invitation.

const welcomePath = "/-/admin/welcome"

func (h *Handler) setupRoutes() []route.Route {
	welcome := screen[people]{"welcome", i18n.Mark("Invite your team"), h.people, h.inviteUser}
	explain := route.Route{
		Method: http.MethodGet, Path: "/-/setup", Permission: route.Public, Summary: "Explains how a wiki gets its first admin.",
		Handler: route.Handler{Response: route.Media("text/html"), Serve: h.setupPage},
	}
	return slices.Concat(welcome.routes(h, welcomePath, route.Admin, "Lets the first admin invite people."), []route.Route{explain})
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
	if c.Principal().Accounts {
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
	return write(h, c, route.Page{Title: i18n.Mark("This wiki has no accounts"), Status: status}, "setup", struct{}{})
}

// challenge serves those who lack the permission of a screen.
func (h *Handler) challenge(lacking route.Permission) route.Func {
	return func(c route.Call) error {
		switch p := c.Principal(); {
		case !p.Accounts:
			return h.explainSetup(c, http.StatusUnauthorized)
		case lacking == route.Admin:
			return p.Deny("administer this wiki")
		default:
			return p.Deny("use this")
		}
	}
}
