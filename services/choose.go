package services

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/erwik/erwik/internal/api"
)

var errOutside = &Refusal{
	Status: http.StatusForbidden,
	Text:   "this service is not for callers from outside; in a closed wiki, that includes all who send no login or token",
}

// choose returns the instances to which a call may go, in order.
func (g *gateway) choose(r *http.Request, to call) ([]*Status, error) {
	reservation, deployed := g.s.reservation(to.service)
	if deployed && !to.inside && !reservation.External {
		return nil, errOutside
	}
	fits := func(st *Status) bool { return to.inside || st.External }
	if id := r.Header.Get(api.InstanceHeader); id != "" {
		return g.fixed(to.service, id, fits)
	}
	tiers := g.s.nearest(to.service, fits)
	all := slices.Concat(tiers...)
	if id := g.s.transactionOf(r, to.service); id != "" {
		return g.sticky(r, to.service, id, all)
	}
	switch {
	case deployed && len(tiers) > 1:
		return withOverflow(all), nil
	case len(all) > 0:
		return all, nil
	case deployed:
		return g.wake(r, to.service)
	case g.s.has(to.service, fits):
		return nil, fmt.Errorf("%w: %s", errNoInstance, to.service)
	case !to.inside:
		return nil, errOutside
	}
	return nil, &Refusal{Status: http.StatusNotFound, Text: fmt.Sprintf("there is no service %q; see /-/services", to.service)}
}

// callable returns the healthy instances of a service, and the deployed ones that are draining or suspect.
func (s *Services) callable(service string) []*Status {
	s.view.mu.RLock()
	defer s.view.mu.RUnlock()
	return slices.DeleteFunc(slices.Clone(s.view.services[service]), func(st *Status) bool {
		return st.State == Gone || st.State != Passing && !st.deployed
	})
}

func (g *gateway) fixed(service, id string, fits func(*Status) bool) ([]*Status, error) {
	for _, st := range g.s.callable(service) {
		if st.ID == id && fits(st) {
			return []*Status{st}, nil
		}
	}
	return nil, &Refusal{Status: http.StatusServiceUnavailable, Text: fmt.Sprintf("%s has no working instance %.70q", service, id)}
}

// wake returns an instance of a deployed service, possibly before its facts have arrived.
func (g *gateway) wake(r *http.Request, service string) ([]*Status, error) {
	release, ok := g.waiting.acquire(service)
	if !ok {
		return nil, fmt.Errorf("%w: too many calls wait for %s to start", errNoInstance, service)
	}
	defer release()
	node, id, err := g.s.reserved.Load().wake(r.Context(), service)
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %v", errNoInstance, service, err)
	}
	st := &Status{Instance: Instance{Service: service, ID: id}, owner: node, key: keyOf(node, service, id), deployed: true}
	reservation, _ := g.s.reservation(service)
	st.outcomes, st.Protocol = new(outcomes), reservation.Protocol
	return []*Status{st}, nil
}

// lastResort returns an instance that has replaced all those that a call has tried in vain, if it may go there.
// An error says why the service has no instance.
func (g *gateway) lastResort(r *http.Request, tried []*Status) ([]*Status, error) {
	service := tried[0].Service
	if !tried[0].deployed || r.Header.Get(api.InstanceHeader) != "" || g.s.transactionOf(r, service) != "" {
		return nil, nil
	}
	found, err := g.wake(r, service)
	if err != nil || slices.ContainsFunc(tried, func(st *Status) bool { return st.key == found[0].key }) {
		return nil, err
	}
	return found, nil
}
