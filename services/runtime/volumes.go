package runtime

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/record"
)

// The states of a volume; see [api.Volume].
const (
	volumeUsed    = "used"
	volumeKept    = "kept"
	volumeAway    = "away"
	volumeMissing = "missing"
	volumeSpare   = "spare"
)

// volumeAPI serves the routes of volumes.
type volumeAPI struct{ r *Runtime }

func (v volumeAPI) routes() []route.Route {
	const one = route.V1 + "volumes/{service}"
	return []route.Route{{
		Method: http.MethodGet, Path: route.V1 + "volumes", Summary: "Lists the volumes of services.",
		Permission: authz.Admin, Handler: route.Returns(v.list),
	}, {
		Method: http.MethodPut, Path: one, Summary: "Binds a service to the copy of its volume that a host has.",
		Permission: authz.Admin, Handler: route.JSON(v.rebind),
	}, {
		Method: http.MethodPost, Path: one + "/move", Summary: "Moves a volume and its service to a host, and streams the progress as lines of JSON.",
		Permission: authz.Admin, Handler: route.Handler{Serve: v.move, Request: route.Of[api.VolumeHost](), Response: route.Media(eventsType)},
		Query: []route.Param{route.String("confirm", "true accepts that a spare on that host is deleted, and that links move without their targets.")},
	}, {
		Method: http.MethodDelete, Path: one, Summary: "Deletes a volume that its service does not use.",
		Permission: authz.Admin, Handler: route.NoContent(v.delete),
		Query: []route.Param{route.String("node", "The name or ID of a host with a spare directory, which is deleted instead.")},
	}}
}

func (v volumeAPI) list(c route.Call) (api.List[api.Volume], error) {
	c.NoStore()
	all, err := allVolumes(v.r.table, v.r.hosts())
	return api.ListOf(all, ""), err
}

// allVolumes returns those that services are bound to, and the spare directories of the reachable hosts.
func allVolumes(table deploymentTable, hosts hostViews) (all []api.Volume, err error) {
	records, err := table.All()
	bound := make(map[string]string)
	for _, record := range records {
		d := record.Value
		if d.Home == nil {
			continue
		}
		v := api.Volume{Service: record.Key, Node: d.Home.Name, NodeID: d.Home.Node.String(), State: volumeKept, Layout: d.Layout}
		if d.Current != nil {
			v.Layout = d.Current.layoutOfMounts()
		}
		switch h := hosts[v.NodeID]; {
		case h == nil:
			v.State = volumeAway
		case !slices.Contains(h.Volumes, v.Service):
			v.State = volumeMissing
		case d.usesVolume():
			v.State = volumeUsed
		}
		all, bound[v.Service] = append(all, v), v.NodeID
	}
	for id, h := range hosts {
		for _, service := range h.Volumes {
			if bound[service] != id {
				all = append(all, api.Volume{Service: service, Node: h.name, NodeID: id, State: volumeSpare})
			}
		}
	}
	slices.SortFunc(all, func(a, b api.Volume) int {
		return cmp.Or(strings.Compare(a.Service, b.Service), strings.Compare(a.Node, b.Node), strings.Compare(a.NodeID, b.NodeID))
	})
	return all, err
}

// named returns the hosts that a name or the beginning of an ID means.
func (hosts hostViews) named(node string) (found []*hostView) {
	for id, h := range hosts {
		if h.name == node || len(node) >= 6 && strings.HasPrefix(id, node) {
			found = append(found, h)
		}
	}
	return found
}

// holder returns the named host that has a directory of a service.
func (hosts hostViews) holder(service, node string) (*hostView, error) {
	found := slices.DeleteFunc(hosts.named(node), func(h *hostView) bool { return !slices.Contains(h.Volumes, service) })
	switch len(found) {
	case 0:
		return nil, api.Refuse(http.StatusNotFound, "no_volume", "see: erwik volume ls",
			"no reachable host %.70q has the directory volumes/%.70s", node, service)
	case 1:
		return found[0], nil
	}
	return nil, errAmbiguousHost(node)
}

func errAmbiguousHost(node string) error {
	return api.Refuse(http.StatusConflict, "ambiguous", "use the ID from: erwik volume ls", "several hosts are named %.70q", node)
}

func errNoVolume(service string) error {
	return api.Refuse(http.StatusNotFound, "no_volume", "see: erwik volume ls", "the service %.70q has no volume", service)
}

// at returns a copy of a version that has its volume on another host.
func (v *version) at(h *home) *version {
	if v == nil || v.Home == nil {
		return v
	}
	moved := *v
	moved.ID, moved.Home, moved.Time = fmt.Sprintf("v%d-%s", v.Number, randomID(4)), h, time.Now().UTC()
	return &moved
}

func (v volumeAPI) rebind(c route.Call, to api.VolumeHost) (api.Volume, error) {
	r := v.r
	service, hosts := c.Var("service"), r.hosts()
	d, err := r.recordOf(service)
	if err != nil || d.Home == nil {
		return api.Volume{}, cmp.Or(err, errNoVolume(service))
	}
	h, err := hosts.holder(service, to.Node)
	for looks := 0; err != nil && looks < 3 && task.Sleep(c.Context(), diskEvery); looks++ { // it may just have been copied
		hosts = r.hosts()
		h, err = hosts.holder(service, to.Node)
	}
	if err != nil {
		return api.Volume{}, err
	}
	next := d.at(h.home())
	bound := api.Volume{Service: service, Node: h.name, NodeID: h.id.String(), State: volumeKept}
	used := d.usesVolume()
	if used {
		bound.State = volumeUsed
	}
	old := hosts[d.Home.Node.String()]
	switch {
	case old == h:
		return bound, nil
	case used && old != nil && slices.Contains(old.Volumes, service):
		return bound, api.Refuse(http.StatusConflict, "in_use", "use erwik volume move; to go back to the copy, stop the service first",
			"%s is reachable, and a copy would lack what the service writes there", old.name)
	case used && h.misfit(next.Current) != "":
		return bound, api.Refuse(http.StatusConflict, "misfit", "choose another host", "%s: %s", h.name, h.misfit(next.Current))
	}
	note := record.Note{Author: c.Principal().Actor(), Message: i18n.Format("bound the service %s to its volume on %s", service, h.name)}
	return bound, r.replace(service, d, next, note)
}

func (v volumeAPI) delete(c route.Call) error {
	r := v.r
	service, hosts := c.Var("service"), r.hosts()
	d, err := r.recordOf(service)
	if err != nil {
		return err
	}
	if node := c.Query("node"); node != "" {
		h, err := hosts.holder(service, node)
		if err != nil {
			return err
		}
		if d.Home == nil || d.Home.Node != h.id {
			return r.removeAt(c.Context(), h, service)
		}
	}
	if d.Home == nil {
		return errNoVolume(service)
	}
	if d.usesVolume() {
		return api.Refuse(http.StatusConflict, "in_use", "first: erwik stop "+service, "the service %s uses its volume", service)
	}
	if h := hosts[d.Home.Node.String()]; h != nil { // otherwise the directory is a spare when the host returns
		if err := r.removeAt(c.Context(), h, service); err != nil {
			return err
		}
	}
	next := d
	next.Layout, next.Login = nil, nil
	if next.Home = nil; d.Previous != nil && d.Previous.Home != nil {
		next.Previous = nil
	}
	note := record.Note{Author: c.Principal().Actor(), Message: i18n.Format("deleted the volume of the service %s", service)}
	return r.replace(service, d, next, note)
}

func (r *Runtime) removeAt(ctx context.Context, h *hostView, service string) error {
	if _, err := r.ask(ctx, h.id, request{Op: opRemoveVolume, Service: service}, nil); err != nil {
		return api.Refuse(http.StatusBadGateway, "not_removed", "try again", "%s has not deleted the volume: %v", h.name, err)
	}
	return nil
}
