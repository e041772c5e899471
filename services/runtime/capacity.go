package runtime

import (
	"slices"

	"github.com/erwik/erwik/internal/api"
)

// Occupancy returns the capacity of all reachable hosts, and the services that run on this one.
func (r *Runtime) Occupancy() (all api.Capacity, here []api.Tenancy) {
	for _, h := range r.hosts() {
		all.Offered += h.Capacity
		for service, instances := range h.instances {
			at := slices.IndexFunc(instances, func(i instanceFact) bool { return i.State == running })
			if at < 0 {
				continue
			}
			if all.Used += instances[at].Cost; h.id != r.self {
				continue
			}
			if d, err := r.deployment(service); err == nil {
				here = append(here, api.Tenancy{Service: service, Owner: d.Current.Spec.Account, Units: instances[at].Cost})
			}
		}
	}
	return all, here
}
