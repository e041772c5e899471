package services

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
)

// List returns all services by name, and the index of the state.
func (s *Services) List() (items []api.Service, index uint64) {
	v := &s.view
	v.mu.RLock()
	defer v.mu.RUnlock()
	list := []api.Service{}
	for name, all := range v.services {
		reservation, _ := s.reservation(name)
		sum := api.Service{Service: name, External: reservation.External, Nodes: []string{}, Calls: v.turns[name]}
		for _, st := range all {
			if sum.Instances++; st.State == Passing {
				sum.Healthy++
			}
			if st.Node != "" && !slices.Contains(sum.Nodes, st.Node) {
				sum.Nodes = append(sum.Nodes, st.Node)
			}
			sum.Doc, sum.External = cmp.Or(sum.Doc, st.Doc), sum.External || st.External
		}
		list = append(list, sum)
	}
	slices.SortFunc(list, func(a, b api.Service) int { return cmp.Compare(a.Service, b.Service) })
	return list, v.index
}

// has reports whether a service has instances that fit, working or not.
func (s *Services) has(service string, fits func(*Status) bool) bool {
	s.view.mu.RLock()
	defer s.view.mu.RUnlock()
	return slices.ContainsFunc(s.view.services[service], fits)
}

// Count returns the number of services.
func (s *Services) Count() int {
	s.view.mu.RLock()
	defer s.view.mu.RUnlock()
	return len(s.view.services)
}

// Working returns the number of instances of each service that get calls.
func (s *Services) Working() map[string]int {
	s.view.mu.RLock()
	defer s.view.mu.RUnlock()
	counts := make(map[string]int, len(s.view.services))
	for name, all := range s.view.services {
		if reservation, _ := s.reservation(name); !reservation.OnDemand { // 0 would raise an alert
			counts[name] = 0
		}
		for _, st := range all {
			if st.State == Passing {
				counts[name]++
			}
		}
	}
	return counts
}

// Instances returns the instances of all services as a client reaches them.
func (s *Services) Instances(client string) []api.InstanceStatus {
	s.view.mu.RLock()
	names := slices.Sorted(maps.Keys(s.view.services))
	s.view.mu.RUnlock()
	all := []api.InstanceStatus{}
	for _, name := range names {
		all = append(all, s.Describe(context.Background(), client, name, false, 0, 0).Items...)
	}
	return all
}

// Describe returns the instances of a service as a client reaches them, and the index of the state. If wait is not 0, it
// first waits for a change of the service after an index, at most for that time.
func (s *Services) Describe(ctx context.Context, client, service string, healthy bool, after uint64, wait time.Duration) api.InstanceList {
	items, index := s.describe(ctx, client, service, healthy, after, wait)
	return api.InstanceList{Items: api.Map(items, apiStatus), Index: index}
}

func (s *Services) describe(ctx context.Context, client, service string, healthy bool, after uint64, wait time.Duration) (items []*Status, index uint64) {
	ctx, cancel := context.WithTimeout(ctx, min(wait, maxWait))
	defer cancel()
	v := &s.view
	for {
		v.mu.RLock()
		list := []*Status{}
		for _, st := range v.services[service] {
			if !healthy || st.State == Passing {
				list = append(list, st)
			}
		}
		index, latest, changed := v.index, v.latest[service], v.changed.Changed()
		v.mu.RUnlock()
		if latest > after || index < after || ctx.Err() != nil || s.waits.Err() != nil { // index < after: this node has restarted
			by := s.newAsker(client)
			for i, st := range list {
				if address := s.addressFor(by, st); address != st.Address {
					list[i] = new(*st)
					list[i].Address = address
				}
			}
			return list, index
		}
		select {
		case <-changed:
		case <-ctx.Done():
		case <-s.waits.Done():
		}
	}
}

// Round returns the healthy instances of a service as a client reaches them. With rotate, the next answer begins with
// another one. With all, others follow, and each has its state.
func (s *Services) Round(client, service string, all, rotate bool) api.Round {
	return s.roundOf(client, service, all, rotated(s.view.passing(service, rotate, nil)))
}

// Nearest is Round with the near instances first, as the gateway and DNS order them.
func (s *Services) Nearest(client, service string, all bool) api.Round {
	return s.roundOf(client, service, all, slices.Concat(s.nearest(service, nil)...))
}

// roundOf describes a list of healthy instances. With all, it adds the others.
func (s *Services) roundOf(client, service string, all bool, list []*Status) api.Round {
	if all {
		s.view.mu.RLock()
		for _, st := range s.view.services[service] {
			if st.State != Passing {
				list = append(list, st)
			}
		}
		s.view.mu.RUnlock()
	}
	by, items := s.newAsker(client), []api.RoundItem{}
	for _, st := range list {
		i := api.RoundItem{ID: st.ID, Node: st.Node, Address: s.addressFor(by, st), Weight: st.Weight}
		if all {
			i.State, i.RTT, i.Checked = string(st.State), &st.RTT, st.Checked
		}
		items = append(items, i)
	}
	return api.Round{Service: service, Instances: items}
}
