package services

import (
	"context"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
)

// Typed is a registry whose results have the types of the HTTP API.
type Typed struct{ *Services }

// List is [Services.List].
func (t Typed) List() (items []api.Service, index uint64) { return t.summaries() }

// Instances is [Services.Instances].
func (t Typed) Instances(client string) []api.InstanceStatus {
	return api.Map(t.allInstances(client), apiStatus)
}

// Describe is [Services.Describe].
func (t Typed) Describe(ctx context.Context, client, service string, healthy bool, after uint64, wait time.Duration) api.InstanceList {
	items, index := t.describe(ctx, client, service, healthy, after, wait)
	return api.InstanceList{Items: api.Map(items, apiStatus), Index: index}
}

// Round is [Services.Round].
func (t Typed) Round(client, service string, all, rotate bool) api.Round {
	return t.round(client, service, all, rotate)
}

// Nearest is Round with the near instances first, as the gateway and DNS order them.
func (t Typed) Nearest(client, service string, all bool) api.Round {
	return t.roundOf(client, service, all, slices.Concat(t.nearest(service, nil)...))
}

// Register is [Services.Register].
func (t Typed) Register(client, service, id string, body []byte) (api.Instance, error) {
	return t.RegisterAs(api.Registrant{Admin: true}, client, service, id, body)
}

// RegisterAs is Register for a caller. An instance that a user registered is replaced only by that user or an admin.
func (t Typed) RegisterAs(by api.Registrant, client, service, id string, body []byte) (api.Instance, error) {
	i, err := t.registerJSON(by, client, service, id, body)
	if err != nil {
		return api.Instance{}, err
	}
	return i.toAPI(), nil
}

// DeregisterAs is [Services.Deregister] for a caller, with the same restriction as RegisterAs.
func (t Typed) DeregisterAs(by api.Registrant, service, id string) error {
	return t.deregister(by, service, id)
}

// Listed is [Services.Listed].
func (t Typed) Listed(client string) map[string]api.Listing {
	all := make(map[string]api.Listing)
	for address, l := range t.gossip.live(client) {
		all[address] = api.Listing(l)
	}
	return all
}

func apiStatus(st *Status) api.InstanceStatus {
	return api.InstanceStatus{
		Instance: st.toAPI(), Node: st.Node, State: string(st.State), Reason: st.Reason, Since: st.Since, Checked: st.Checked, RTT: st.RTT,
		Deployed: st.deployed,
	}
}

func (i *Instance) toAPI() api.Instance {
	return api.Instance{
		Service: i.Service, ID: i.ID, Address: i.Address, Version: i.Version, Doc: i.Doc, Source: i.Source, Owner: i.Owner,
		Labels: i.Labels, Weight: i.Weight, External: i.External, Price: i.Price, Account: i.Account, Protocol: i.Protocol,
		Endpoints: api.Map(i.Endpoints, func(e Endpoint) api.Endpoint { return api.Endpoint(e) }),
		Check:     api.Check{HTTP: i.Check.HTTP, Interval: i.Check.Interval.toAPI(), Timeout: i.Check.Timeout.toAPI(), TTL: i.Check.TTL.toAPI()},
	}
}

func (d Duration) toAPI() string {
	if d == 0 {
		return ""
	}
	return time.Duration(d).String()
}
