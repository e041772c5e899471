package node

import (
	"maps"
	"net/http"
	"slices"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

func (n *Node) statusRoutes() []route.Route {
	return []route.Route{{
		Method: http.MethodGet, Path: route.V1 + "doctor", Summary: "Lists problems of the node, and what to do.",
		Permission: authz.Monitor, Limit: route.Status, Handler: route.Returns(func(c route.Call) (*api.Report, error) {
			if p := c.Principal(); !p.Can(authz.ReadAll) { // findings name pages
				return nil, p.Deny("read all pages")
			}
			c.NoStore()
			return &n.diagnose(c.Context(), true).Report, nil
		}),
	}, {
		Method: http.MethodGet, Path: route.V1 + "network/{what:nodes|links|routes|graph|pending|bans}", Summary: "Describes the mesh.",
		Permission: authz.Read, Limit: route.Costly, Handler: networkHandler(n.member.Topology(), n.toll.Nodes),
	}, {
		Method: http.MethodGet, Path: route.V1 + "network/sites", Summary: "Lists the sites, and what waits for their lines.",
		Permission: authz.Read, Limit: route.Costly, Handler: route.Returns(func(c route.Call) (api.Sites, error) {
			return n.member.Topology().Sites(c.Context()), nil
		}),
	}, n.leavingRoute()}
}

// networkHandler serves all lists from one route, because they share a label in the metrics.
func networkHandler(t cluster.Topology, nodes func() []api.Node) route.Handler {
	lists := map[string]route.Handler{
		"nodes": snapshot(nodes), "links": snapshot(t.Links), "routes": snapshot(t.Routes),
		"graph": snapshot(t.Graph), "pending": snapshot(t.Pending), "bans": snapshot(t.Bans),
	}
	h := route.Handler{Serve: func(c route.Call) error { return lists[c.Var("what")].Serve(c) }}
	for _, what := range slices.Sorted(maps.Keys(lists)) {
		h.Response = append(h.Response, lists[what].Response...)
	}
	return h
}

func snapshot[T any](read func() T) route.Handler {
	return route.Returns(func(route.Call) (T, error) { return read(), nil })
}
