package wiki

import (
	"fmt"
	"html/template"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/registry"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/internal/mount"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// mount builds the router from the wiki's routes and those of cfg. It neither cleans nor redirects
// paths, because page.ParseName defines valid names.
func (h *Handler) mount(cfg *server.Config) error {
	h.host = &mount.Host{Server: h.Server, Layout: h.layout}
	h.rows = slices.Concat(h.apiRoutes(), cfg.Routes, h.defaultRoutes(cfg), h.siteRoutes())
	if err := route.Check(h.rows); err != nil {
		return err
	}
	if h.intercept = cfg.Intercept; h.intercept == nil && h.Services != nil {
		h.intercept = registry.Gateway(h.Services)
	}
	h.openAPI = sync.OnceValues(h.describe)
	h.router = mux.NewRouter().SkipClean(true)
	for _, r := range h.Routes() {
		if err := h.router.Path(r.Path).Handler(h.Dispatch(r)).GetError(); err != nil {
			return fmt.Errorf("route %s: %w", r.Path, err)
		}
	}
	h.router.NotFoundHandler = h.Dispatch(server.Route{Path: "none", Methods: server.Methods{"GET": h.nothing}})
	return nil
}

// Routes lists all routes, so that tests can check that they cover them.
func (h *Handler) Routes() (all []server.Route) { return h.host.Bind(h.rows) }

// defaultRoutes serves the untyped fields of cfg, except where cfg.Routes has the same route.
func (h *Handler) defaultRoutes(cfg *server.Config) []route.Route {
	rows, untyped := registry.Routes(h.Registry), route.Media("application/json")
	if h.Registry == nil {
		for i := range rows {
			rows[i].Handler.Serve = adapt(h.nothing)
		}
	}
	rows = append(rows, route.Route{
		Method: "GET", Path: route.V1 + "doctor", Summary: "Lists problems of the node, and what to do.",
		Permission: route.Monitor, Limit: route.Status, Handler: responds(h.api.GetDoctor, untyped),
	}, route.Route{
		Method: "GET", Path: route.V1 + "network/{what:nodes|links|routes|graph|pending|bans}", Summary: "Describes the mesh.",
		Permission: route.Read, Limit: route.Costly, Handler: responds(h.api.GetNetwork, untyped),
	})
	for _, name := range slices.Sorted(maps.Keys(cfg.OperatorCalls)) {
		rows = append(rows, route.Route{
			Method: "POST", Path: route.V1 + name, Summary: "Does the same as erwik " + strings.ReplaceAll(name, "/", " ") + ", for the operator.",
			Permission: route.Operate, Handler: responds(h.api.Operator(cfg.OperatorCalls[name]), untyped),
		})
	}
	return slices.DeleteFunc(rows, func(row route.Route) bool {
		return slices.ContainsFunc(cfg.Routes, func(r route.Route) bool { return r.String() == row.String() })
	})
}

// layout responds with a feature's content between the wiki's header and footer.
func (h *Handler) layout(w http.ResponseWriter, r *http.Request, p route.Page) error {
	return server.AnswerPage(w, r, http.StatusOK, h.html.Web, "feature", struct {
		*web.Chrome
		Body template.HTML
	}{h.html.Chrome(r, p.Title), p.Body})
}

func (h *Handler) ifServices(action server.Action) server.Action {
	if h.Services == nil {
		return h.nothing
	}
	return action
}

// responds declares the response of an action that writes it itself.
func responds(action server.Action, response []route.Body) route.Handler {
	return route.Handler{Serve: adapt(action), Response: response}
}

func adapt(action server.Action) route.Func {
	return func(c route.Call) error { return action(c.W, c.R) }
}

func optional(request []route.Body) []route.Body {
	request[0].Optional = true
	return request
}
