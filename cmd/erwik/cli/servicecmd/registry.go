package servicecmd

import (
	"context"
	"net/netip"
	"net/url"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
)

type registry struct{ node *apiclient.Client }

// lookup returns the addresses of the healthy instances, and how often the node was asked for them.
func (r registry) lookup(ctx context.Context, service string) (all []netip.Addr, calls uint64, err error) {
	services, _, err := apiclient.Get[api.ServiceList](ctx, r.node, "services", nil)
	if err != nil {
		return nil, 0, err
	}
	for _, s := range services.Items {
		if s.Service == service {
			calls = s.Calls
		}
	}
	instances, _, err := apiclient.Get[api.InstanceList](ctx, r.node, "services/"+url.PathEscape(service), url.Values{"healthy": {"1"}, "outside": {"1"}})
	if err != nil {
		return nil, 0, err
	}
	for _, i := range instances.Items {
		if a, err := netip.ParseAddrPort(i.Address); err == nil && !a.Addr().IsLoopback() && !slices.Contains(all, a.Addr()) {
			all = append(all, a.Addr())
		}
	}
	return all, calls, nil
}
