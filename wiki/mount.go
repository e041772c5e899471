package wiki

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui"
	"github.com/erwik/erwik/wiki/ui/guest"
	"github.com/erwik/erwik/wiki/ui/screens"
)

// Mount adds the features to the open wiki, and makes it ready for requests. Call it once. An error is a mistake in
// their routes.
func (h *Handler) Mount(features server.Features) error {
	h.SetFeatures(features)
	site, err := ui.New(h.Server, h.siteName, ui.CacheBytes)
	if err != nil {
		return err
	}
	site.Thumbnails.WorkAhead(h.background, h.Store, h.Pages)
	site.Router = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { h.routerFor(r.URL.Path).ServeHTTP(w, r) })
	h.site = site
	h.loginPage = features.LoginPage
	h.intercept = features.Intercept
	h.host = &server.RouteHost{Server: h.Server, Layout: h.layout}
	h.openAPI = sync.OnceValues(h.describe)
	h.rows = slices.Concat(
		h.apiRoutes(),
		features.Routes,
		guest.Routes(h.Server, site, features.Guests),
		ui.DownloadRoutes(site),
		ui.PickerRoutes(h.Server),
		ui.HelpRoutes(h.Markdown, site.Web),
		h.siteRoutes(),
	)
	if err := route.Check(h.rows); err != nil {
		return err
	}
	return h.buildRouters()
}

// buildRouters makes routers that neither clean nor redirect paths, because page.ParseName defines valid names.
func (h *Handler) buildRouters() error {
	h.router, h.pageRouter = mux.NewRouter().SkipClean(true), mux.NewRouter().SkipClean(true)
	for _, rows := range byPath(h.rows) {
		path := rows[0].Path
		// mux tries the routes in turn. Comparing their fixed beginnings first spares most regular expressions.
		prefix, _, _ := strings.Cut(path, "{")
		begins := func(r *http.Request, _ *mux.RouteMatch) bool { return strings.HasPrefix(r.URL.Path, prefix) }
		if err := h.routerFor(prefix).MatcherFunc(begins).Path(path).Handler(h.host.Dispatch(rows...)).GetError(); err != nil {
			return fmt.Errorf("route %s: %w", path, err)
		}
	}
	h.router.NotFoundHandler = h.host.Dispatch(route.Route{
		Method: http.MethodGet, Path: "none", Permission: authz.Public, Limit: route.Unlimited, Handler: responds(plain(h.nothing), nil),
	})
	h.pageRouter.NotFoundHandler = h.router.NotFoundHandler
	return nil
}

// byPath groups routes by their path, in the order of first mention.
func byPath(rows []route.Route) (groups [][]route.Route) {
	for _, row := range rows {
		i := slices.IndexFunc(groups, func(group []route.Route) bool { return group[0].Path == row.Path })
		if i < 0 {
			groups = append(groups, []route.Route{row})
			continue
		}
		groups[i] = append(groups[i], row)
	}
	return groups
}

// routerFor spares pages the many routes below /-/.
func (h *Handler) routerFor(path string) *mux.Router {
	if strings.HasPrefix(path, "/-/") {
		return h.router
	}
	return h.pageRouter
}

// Routes lists all routes, so that tests can check that they cover them.
func (h *Handler) Routes() []route.Route { return slices.Clone(h.rows) }

// layout responds with a feature's content between the wiki's header and footer.
func (h *Handler) layout(w http.ResponseWriter, r *http.Request, p route.Page) error {
	if p.Bare {
		w.Header()["Content-Type"], w.Header()["Cache-Control"] = server.ValueHTML, server.ValueNoCache
		server.Answer(w, r, cmp.Or(p.Status, http.StatusOK), []byte(p.Body))
		return nil
	}
	view := h.site.ViewOf(r, h.Guard.Identify(r))
	show := screens.Feature{Chrome: view.Layout().Chrome(r, p.Title), Body: p.Body}
	switch {
	case r.URL.Path == "/-/work":
		show.Active = "work"
	case r.URL.Path == "/-/login":
		show.Active = "login"
	case show.Account.Admin:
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
