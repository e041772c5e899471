package server

import (
	"net/http"
	"slices"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/limit"
)

// Bind groups rows by path, in the order of first mention. Each action enforces its row's permission.
func (h *RouteHost) Bind(rows []route.Route) (paths []Route) {
	limiters := map[route.Limit]*limit.Requests{route.View: h.Limits.Views, route.Costly: h.Limits.Costly, route.Status: h.Limits.Status}
	for _, row := range rows {
		i := slices.IndexFunc(paths, func(p Route) bool { return p.Path == row.Path })
		if i < 0 {
			i, paths = len(paths), append(paths, Route{Path: row.Path, Summary: row.Summary, Methods: Methods{}})
		}
		if row.Method == http.MethodGet {
			paths[i].ReadLimiter = limiters[row.Limit]
		}
		paths[i].Methods[row.Method] = h.enforce(row)
	}
	return paths
}
