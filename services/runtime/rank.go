package runtime

import (
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/services/runtime/placement"
)

// Ranker lets reputation and a policy change the order in which hosts get instances.
type Ranker interface {
	// Grade returns what the mesh thinks of a node, from 0 to 100. Without opinions, all have the same.
	Grade(node string) int
	// Order returns the indexes of all hosts, the best first. All nodes must get the same
	// order from the same hosts.
	Order(api.Candidates) []int
}

// rank returns the hosts for a version, the best first.
func (r *Runtime) rank(hosts hostViews, v *version) []placement.Host {
	ranked, candidates := r.candidates(hosts, v)
	if r.cfg.Ranker == nil {
		return ranked
	}
	return api.Map(r.cfg.Ranker.Order(candidates), func(i int) placement.Host { return ranked[i] })
}

// candidates returns the hosts in the built-in order, and what a policy gets to see of them.
func (r *Runtime) candidates(hosts hostViews, v *version) ([]placement.Host, api.Candidates) {
	var placed []placement.Host
	for _, id := range slices.Sorted(maps.Keys(hosts)) {
		h := hosts[id].place(v)
		if r.cfg.Ranker != nil {
			h.Reputation = r.cfg.Ranker.Grade(id)
		}
		placed = append(placed, h)
	}
	service := v.Spec.placement()
	ranked := placement.Rank(service, placed)
	c := api.Candidates{Service: api.RankedService{Name: service.Name, Prefer: map[string]string{}}}
	maps.Copy(c.Service.Prefer, service.Prefer)
	c.Hosts = api.Map(ranked, func(h placement.Host) api.RankedHost {
		return api.RankedHost{ID: h.ID, Name: h.Labels["node"], Labels: h.Labels, Cost: h.Cost, Reputation: h.Reputation}
	})
	return ranked, c
}

// Candidates returns what a policy gets to see of a deployed service and the reachable hosts.
func (r *Runtime) Candidates(service string) (api.Candidates, error) {
	d, err := r.deployment(service)
	if err != nil {
		return api.Candidates{}, err
	}
	_, candidates := r.candidates(r.hosts(), d.Current)
	return candidates, nil
}
