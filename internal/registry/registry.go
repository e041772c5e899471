// Package registry serves the service registry over HTTP: its JSON API, the gossip interface for programs
// outside the mesh, and the entrance of the gateway. Package services holds the state.
package registry

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

// Registry is the state behind the routes; services.Services documents the methods.
// client is the IP address from which the returned addresses must be reachable.
type Registry interface {
	List() (items []api.Service, index uint64)
	Ignored() map[string]string
	Instances(client string) []api.InstanceStatus
	Describe(ctx context.Context, client, service string, healthy bool, after uint64, wait time.Duration) api.InstanceList
	Round(client, service string, all, rotate bool) api.Round
	Nearest(client, service string, all bool) api.Round
	Register(by api.Registrant, client, service, id string, body []byte) (api.Instance, error)
	NoteRefusal(client, service, id, why string)
	Deregister(by api.Registrant, service, id string) error

	Listed(client string) map[string]api.Listing
	Announce(body []byte) error
	AnnounceAll(body []byte) (refused map[string]string, err error)
	SendList(ctx context.Context) []string
}

// Handlers serves a registry.
type Handlers struct {
	Registry Registry
	// Payee returns the account of an instance with a price. If it is nil, prices are refused.
	Payee func(by authz.Principal, owner string, price int64) (api.Party, error)
}

// Routes returns the routes that h serves.
func (h Handlers) Routes() []route.Route {
	return []route.Route{{
		Method: http.MethodGet, Path: route.V1 + "network/services", Summary: "Lists the instances of all services.",
		Permission: authz.Discover, Handler: route.Returns(h.ListInstances),
	}, {
		Method: http.MethodGet, Path: route.V1 + "services", Summary: "Lists all services.",
		Permission: authz.Discover, Handler: route.Returns(h.ListServices),
	}, {
		Method: http.MethodGet, Path: route.V1 + "services/{service}", Summary: "Lists the instances of a service.",
		Permission: authz.Discover, Limit: route.Unlimited, Handler: route.Returns(h.GetService),
		Query: []route.Param{
			route.String("healthy", "1 lists only healthy instances."), route.String("outside", "1 gives the addresses for other machines."),
			route.String("wait", "How long to wait for a change after index, such as 30s."), route.Int("index", "The index of an earlier response."),
		},
	}, {
		Method: http.MethodPut, Path: route.V1 + "services/{service}/{id}", Summary: "Registers an instance of a service.",
		Permission: authz.Edit, Handler: route.Returns(h.PutInstance).Accepts(route.Of[api.Instance]()), OnRefusal: h.noteRefusal,
	}, {
		Method: http.MethodDelete, Path: route.V1 + "services/{service}/{id}", Summary: "Removes an instance of a service.",
		Permission: authz.Edit, Handler: route.NoContent(h.DeleteInstance),
	}, {
		Method: http.MethodGet, Path: route.V1 + "round/{service}", Summary: "Lists healthy instances in round-robin order, the near ones first.",
		Permission: authz.Discover, Limit: route.Unlimited, Handler: route.Returns(h.GetRound),
		Query: []route.Param{route.String("all", "1 adds the other instances, and the states.")},
	}, {
		Method: http.MethodGet, Path: "/registry/{what:list|get_ip|perform_update}", Summary: "Exchanges lists of services with other programs.",
		Permission: authz.Discover, Handler: route.Handler{
			Serve: h.GetGossip, Response: slices.Concat(route.Of[map[string]api.Listing](), route.Of[api.GossipSent](), route.Media("text/plain")),
		},
	}, {
		Method: http.MethodPost, Path: "/registry/{what:register_instance|register_all}", Summary: "Takes services from other programs.",
		Permission: authz.Edit, Handler: route.Returns(h.PostGossip).Accepts(slices.Concat(route.Of[api.Announcement](), route.Of[map[string]api.Announcement]())),
	}, {
		Method: http.MethodPost, Path: "/register/{what:register_instance}", Summary: "Takes a service from another program.",
		Permission: authz.Edit, Handler: route.Returns(h.PostGossip).Accepts(route.Of[api.Announcement]()),
	}}
}
