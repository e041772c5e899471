package wiki

import (
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/httpapi"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// unused matches the other addresses below /-/.
const unused = "/-/{rest:(?s:.*)}"

// federated serves a page for Federated Wiki. A page whose name ends in .json wins, and so does its editor.
func federated(h inHTML, w http.ResponseWriter, r *http.Request) error {
	if name, err := page.ParseName(mux.Vars(r)["page"]); err == nil {
		if p, err := h.Pages.Page(r.Context(), name); err != nil || p.Live || r.URL.Query().Has("edit") {
			return h.GetPage(w, r)
		}
	}
	err := (&httpapi.Handler{View: h.View}).GetFederated(w, r)
	if errors.Is(err, page.ErrNoPage) {
		return h.GetPage(w, r)
	}
	return err
}

// loginForm asks for a password, or for the edit token.
func (h *Handler) loginForm(c route.Call) error {
	if p := c.Principal(); p.Accounts && !p.IsShutOut && h.loginPage != nil && !c.R.URL.Query().Has("token") {
		return h.loginPage(c)
	}
	if !h.Guard.HasEditToken() && h.loginPage != nil { // there is no token to ask for
		return h.loginPage(c)
	}
	return h.html(inHTML.LoginForm)(c)
}

// withoutPages answers whoever asks for a page, and may read none. A user learns that on the start page, without a refusal.
func (h *Handler) withoutPages(c route.Call) error {
	switch p := c.Principal(); {
	case p.User != "" && p.Refusal == nil && c.R.URL.Path == "/":
		return h.html(inHTML.NothingShared)(c)
	case p.IsShutOut && h.loginPage != nil && server.WantsPage(c.R):
		return h.loginPage(c) // it explains the ways in
	}
	return server.RefusePermission(c.Principal(), authz.ReadSome)
}

// statusForMonitors keeps the status of a closed wiki readable on the node's own machine.
func (h *Handler) statusForMonitors(c route.Call) error {
	if !c.Principal().Can(authz.Monitor) {
		return server.RefusePermission(c.Principal(), authz.Read)
	}
	return h.api(inAPI.GetStatus)(c)
}

// nothing answers for unused addresses. An address with extra slashes at the end leads to
// the one without.
func (h *Handler) nothing(w http.ResponseWriter, r *http.Request) error {
	if bare := strings.TrimRight(r.URL.Path, "/"); bare != r.URL.Path && h.isUsed(bare) {
		server.ToBarePath(w, r)
		return nil
	}
	return server.ErrNoRoute
}

// isUsed reports whether an address below /-/ has a route.
func (h *Handler) isUsed(path string) bool {
	var found mux.RouteMatch
	if !strings.HasPrefix(path, "/-/") || !h.router.Match(&http.Request{Method: http.MethodGet, URL: &url.URL{Path: path}}, &found) || found.Route == nil {
		return false
	}
	template, err := found.Route.GetPathTemplate()
	return err == nil && template != unused
}

func toFiles(w http.ResponseWriter, r *http.Request) error {
	http.Redirect(w, r, server.FilesPath, http.StatusPermanentRedirect)
	return nil
}

func toNodes(w http.ResponseWriter, r *http.Request) error {
	http.Redirect(w, r, "/-/nodes", http.StatusPermanentRedirect)
	return nil
}

func robots(w http.ResponseWriter, r *http.Request) error {
	return server.AnswerText(w, r, http.StatusOK, "User-agent: *\nDisallow: /-/\n")
}
