package wiki

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/registry"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/httpapi"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui"
	"github.com/erwik/erwik/wiki/ui/guest"
	"github.com/erwik/erwik/wiki/ui/screens"
)

// mount builds the router from the wiki's routes and those of cfg. It neither cleans nor redirects
// paths, because page.ParseName defines valid names.
func (h *Handler) mount(cfg *server.Config) error {
	site, err := ui.New(h.Server, h.siteName, h.cacheBytes)
	if err != nil {
		return err
	}
	site.Thumbnails.WorkAhead(h.background, h.Store, h.Pages)
	h.site, h.loginPage = site, cfg.LoginPage
	h.host = &server.RouteHost{Server: h.Server, Layout: h.layout}
	aroundPages := slices.Concat(guest.Routes(site, h.guests), ui.DownloadRoutes(site), ui.PickerRoutes(h.Server), ui.HelpRoutes(h.Markdown, site.Web))
	h.rows = slices.Concat(h.apiRoutes(), cfg.Routes, h.defaultRoutes(cfg), aroundPages, h.siteRoutes())
	if err := route.Check(h.rows); err != nil {
		return err
	}
	if h.intercept = cfg.Intercept; h.intercept == nil && h.Services != nil {
		h.intercept = registry.Gateway(h.Services)
	}
	h.openAPI = sync.OnceValues(h.describe)
	h.router, h.pageRouter = mux.NewRouter().SkipClean(true), mux.NewRouter().SkipClean(true)
	for _, r := range h.Routes() {
		// mux tries the routes in turn. Comparing their fixed beginnings first spares most regular expressions.
		prefix, _, _ := strings.Cut(r.Path, "{")
		begins := func(r *http.Request, _ *mux.RouteMatch) bool { return strings.HasPrefix(r.URL.Path, prefix) }
		if err := h.routerFor(prefix).MatcherFunc(begins).Path(r.Path).Handler(h.Dispatch(r)).GetError(); err != nil {
			return fmt.Errorf("route %s: %w", r.Path, err)
		}
	}
	h.router.NotFoundHandler = h.Dispatch(server.Route{Path: "none", Methods: server.Methods{"GET": h.nothing}})
	h.pageRouter.NotFoundHandler = h.router.NotFoundHandler
	return nil
}

// routerFor spares pages the many routes below /-/.
func (h *Handler) routerFor(path string) *mux.Router {
	if strings.HasPrefix(path, "/-/") {
		return h.router
	}
	return h.pageRouter
}

// Routes lists all routes, so that tests can check that they cover them.
func (h *Handler) Routes() (all []server.Route) { return h.host.Bind(h.rows) }

// defaultRoutes serves the untyped fields of cfg, except where cfg.Routes has the same route.
func (h *Handler) defaultRoutes(cfg *server.Config) []route.Route {
	rows, untyped := registry.Routes(h.Registry), route.Media("application/json")
	if h.Registry == nil {
		for i := range rows {
			rows[i].Handler.Serve = plain(h.nothing)
		}
	}
	rows = append(rows, route.Route{
		Method: "GET", Path: route.V1 + "doctor", Summary: "Lists problems of the node, and what to do.",
		Permission: authz.Monitor, Limit: route.Status, Handler: responds(h.api(inAPI.GetDoctor), untyped),
	}, route.Route{
		Method: "GET", Path: route.V1 + "network/{what:nodes|links|routes|graph|pending|bans}", Summary: "Describes the mesh.",
		Permission: authz.Read, Limit: route.Costly, Handler: responds(h.api(inAPI.GetNetwork), untyped),
	})
	for _, name := range slices.Sorted(maps.Keys(cfg.OperatorCalls)) {
		rows = append(rows, route.Route{
			Method: "POST", Path: route.V1 + name, Summary: "Does the same as erwik " + strings.ReplaceAll(name, "/", " ") + ", for the operator.",
			Permission: authz.Operate, Handler: responds(plain((&httpapi.Handler{Server: h.Server}).Operator(cfg.OperatorCalls[name])), untyped),
		})
	}
	return slices.DeleteFunc(rows, func(row route.Route) bool {
		return slices.ContainsFunc(cfg.Routes, func(r route.Route) bool { return r.String() == row.String() })
	})
}

// layout responds with a feature's content between the wiki's header and footer.
func (h *Handler) layout(w http.ResponseWriter, r *http.Request, p route.Page) error {
	if p.Bare {
		w.Header()["Content-Type"], w.Header()["Cache-Control"] = server.ValueHTML, server.ValueNoCache
		server.Answer(w, r, cmp.Or(p.Status, http.StatusOK), []byte(p.Body))
		return nil
	}
	view := h.site.ViewOf(r, h.Guard.Identify(r))
	show := screens.Feature{Chrome: view.Chrome(r, p.Title), Body: p.Body}
	if r.URL.Path == "/-/work" {
		show.Active = "work"
	} else if show.Account.Admin {
		show.Active = r.URL.Path // for the menu of the administration
	}
	return screens.Respond(w, r, cmp.Or(p.Status, http.StatusOK), view.Web, show)
}

func (h *Handler) ifServices(serve route.Func) route.Func {
	if h.Services == nil {
		return plain(h.nothing)
	}
	return serve
}

// responds declares the response of a function that writes it itself.
func responds(serve route.Func, response []route.Body) route.Handler {
	return route.Handler{Serve: serve, Response: response}
}

func optional(request []route.Body) []route.Body {
	request[0].Optional = true
	return request
}
