package httpapi

import (
	"net/http"

	"github.com/erwik/erwik/internal/registry"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/server"
)

// The handlers of this file are those of package registry, for programs with a router of their own.
// They check no permission.

func (h *Handler) registry() registry.Handlers { return registry.Handlers{Registry: h.Registry} }

func (h *Handler) call(w http.ResponseWriter, r *http.Request) route.Call {
	return route.Call{W: w, R: r, Host: &server.RouteHost{Server: h.Server}}
}

// ListServices serves GET services.
//
// Deprecated: the handler of package wiki serves this route, and checks its permission.
func (h *Handler) ListServices(w http.ResponseWriter, r *http.Request) error {
	return route.Returns(h.registry().ListServices).Serve(h.call(w, r))
}

// ListInstances serves GET network/services.
//
// Deprecated: the handler of package wiki serves this route, and checks its permission.
func (h *Handler) ListInstances(w http.ResponseWriter, r *http.Request) error {
	return route.Returns(h.registry().ListInstances).Serve(h.call(w, r))
}

// GetService serves GET services/{service}.
//
// Deprecated: the handler of package wiki serves this route, and checks its permission.
func (h *Handler) GetService(w http.ResponseWriter, r *http.Request) error {
	return route.Returns(h.registry().GetService).Serve(h.call(w, r))
}

// GetRound serves GET round/{service}.
//
// Deprecated: the handler of package wiki serves this route, and checks its permission.
func (h *Handler) GetRound(w http.ResponseWriter, r *http.Request) error {
	return route.Returns(h.registry().GetRound).Serve(h.call(w, r))
}

// PutInstance serves PUT services/{service}/{id}.
//
// Deprecated: the handler of package wiki serves this route, and checks its permission.
func (h *Handler) PutInstance(w http.ResponseWriter, r *http.Request) error {
	return route.Returns(h.registry().PutInstance).Serve(h.call(w, r))
}

// DeleteInstance serves DELETE services/{service}/{id}.
//
// Deprecated: the handler of package wiki serves this route, and checks its permission.
func (h *Handler) DeleteInstance(w http.ResponseWriter, r *http.Request) error {
	return route.NoContent(h.registry().DeleteInstance).Serve(h.call(w, r))
}

// GetRegistry serves the reading part of the gossip interface.
//
// Deprecated: the handler of package wiki serves this route, and checks its permission.
func (h *Handler) GetRegistry(w http.ResponseWriter, r *http.Request) error {
	return h.registry().GetGossip(h.call(w, r))
}

// PostRegistry serves the writing part of the gossip interface.
//
// Deprecated: the handler of package wiki serves this route, and checks its permission.
func (h *Handler) PostRegistry(w http.ResponseWriter, r *http.Request) error {
	return route.Returns(h.registry().PostGossip).Serve(h.call(w, r))
}
