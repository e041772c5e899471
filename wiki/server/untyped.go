package server

import (
	"context"
	"encoding/json"
	"log/slog"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// This file adapts the untyped interfaces, for programs that configure a wiki with nothing else.
// Their contract is the JSON encoding of their results. A node does not use it.

// retype converts a result through JSON, and logs one that does not fit.
func retype[T any](log *slog.Logger, from any) (to T) {
	text, err := json.Marshal(from)
	if err == nil {
		err = json.Unmarshal(text, &to)
	}
	if err != nil {
		log.Error("read a result of Config.Mesh or Config.Services", "err", err)
	}
	return to
}

type untypedServices struct {
	Services
	log *slog.Logger
}

func (u untypedServices) List() ([]api.Service, uint64) {
	items, index := u.Services.List()
	return retype[[]api.Service](u.log, items), index
}

func (u untypedServices) Ignored() map[string]string {
	if s, ok := u.Services.(interface{ Ignored() map[string]string }); ok {
		return s.Ignored()
	}
	return nil
}

func (u untypedServices) Instances(client string) []api.InstanceStatus {
	return retype[[]api.InstanceStatus](u.log, u.Services.Instances(client))
}

func (u untypedServices) Describe(ctx context.Context, client, service string, healthy bool, after uint64, wait time.Duration) api.InstanceList {
	items, index := u.Services.Describe(ctx, client, service, healthy, after, wait)
	return api.InstanceList{Items: retype[[]api.InstanceStatus](u.log, items), Index: index}
}

func (u untypedServices) Round(client, service string, all, rotate bool) api.Round {
	return retype[api.Round](u.log, u.Services.Round(client, service, all, rotate))
}

// Nearest has the order of Round, because such a registry tells no distances.
func (u untypedServices) Nearest(client, service string, all bool) api.Round {
	return u.Round(client, service, all, true)
}

func (u untypedServices) DeregisterAs(_ api.Registrant, service, id string) error {
	return u.Services.Deregister(service, id)
}

func (u untypedServices) RegisterAs(_ api.Registrant, client, service, id string, body []byte) (api.Instance, error) {
	instance, err := u.Services.Register(client, service, id, body)
	return retype[api.Instance](u.log, instance), err
}

func (u untypedServices) Listed(client string) map[string]api.Listing {
	return retype[map[string]api.Listing](u.log, u.Services.Listed(client))
}

type untypedMesh struct {
	mesh Observer
	log  *slog.Logger
}

func networkList[T any](u untypedMesh, name string) []T {
	list, err := u.mesh.Network(name)
	if err != nil {
		u.log.Error("describe the mesh", "list", name, "err", err)
	}
	return retype[[]T](u.log, list)
}

func (u untypedMesh) Nodes() []api.Node { return networkList[api.Node](u, "nodes") }

func (u untypedMesh) Links() []api.Link { return networkList[api.Link](u, "links") }

func (u untypedMesh) Neighbors() []api.Neighbor {
	return retype[[]api.Neighbor](u.log, u.mesh.Neighbors())
}

func (u untypedMesh) Story(h storage.Hash) (api.Story, bool) {
	story, found := u.mesh.Story(h)
	return retype[api.Story](u.log, story), found
}

func (u untypedMesh) Stories(ctx context.Context, hashes []storage.Hash) []api.Story {
	stories := make([]api.Story, len(hashes))
	copy(stories, retype[[]api.Story](u.log, u.mesh.Stories(ctx, hashes)))
	return stories
}
