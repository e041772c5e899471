package services

import (
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/storage"
)

const (
	// nearMargin is by how much the round trips to two instances may differ for them to be equally near.
	nearMargin = 20 * time.Millisecond
	// distanceAge is for how long a round trip is cached. Asking for one waits for the lock of the mesh.
	distanceAge = time.Second
	// noPath stands for the round trip to a node that cannot be reached.
	noPath = 24 * time.Hour
)

// nearest orders the healthy instances of a service that fit, for the gateway, DNS and the JSON list. It returns them
// in tiers, the best first. Within a tier, each call begins with another instance, by their weights.
func (s *Services) nearest(service string, fits func(*Status) bool) (tiers [][]*Status) {
	all, turn := s.view.passing(service, true, fits)
	if len(all) == 1 {
		return [][]*Status{all}
	}
	distance := s.distances.to
	if isRollout(all) {
		distance = func(storage.NodeID) time.Duration { return 0 }
	}
	ejected, rest := partition(all, (*Status).isEjected)
	for len(rest) > 0 {
		var tier []*Status
		tier, rest = nearestTier(rest, distance)
		tiers = append(tiers, rotated(tier, turn))
	}
	if len(ejected) > 0 {
		tiers = append(tiers, rotated(ejected, turn))
	}
	return tiers
}

// isRollout reports whether instances differ in their versions. Their weights then are the shares of the versions,
// which must not depend on where the callers are.
func isRollout(all []*Status) bool {
	return slices.ContainsFunc(all, func(st *Status) bool { return st.Version != all[0].Version })
}

// nearestTier separates the instances within nearMargin of the nearest one from the others. It takes at least one.
//
// An instance whose last calls failed does not count as the nearest, so it shares its calls with the next ones. Only
// their results can show whether the instance is at fault or the requests are. A listed instance belongs to no node,
// so its distance is unknown: it keeps its share, and displaces no other.
func nearestTier(all []*Status, distance func(storage.NodeID) time.Duration) (near, far []*Status) {
	trips := make([]time.Duration, len(all))
	least := noPath
	for i, st := range all {
		if st.listed {
			continue
		}
		trips[i] = min(distance(st.owner), noPath)
		if !st.outcomes.isSuspect() {
			least = min(least, trips[i])
		}
	}
	for i, st := range all {
		if trips[i] <= least+nearMargin {
			near = append(near, st)
		} else {
			far = append(far, st)
		}
	}
	return near, far
}

// rotated returns instances so that, over many turns, each comes first in proportion to its weight.
func rotated(all []*Status, turn uint64) []*Status {
	sum := 0
	for _, st := range all {
		sum += st.Weight
	}
	at := int(turn % uint64(max(1, sum)))
	for i, st := range all {
		at -= st.Weight
		if at < 0 {
			return slices.Concat(all[i:], all[:i])
		}
	}
	return all
}

func partition(all []*Status, matches func(*Status) bool) (matching, others []*Status) {
	for _, st := range all {
		if matches(st) {
			matching = append(matching, st)
		} else {
			others = append(others, st)
		}
	}
	return matching, others
}

// distances caches the round trips to other nodes.
type distances struct {
	self    storage.NodeID
	measure func(storage.NodeID) (roundTrip time.Duration, reachable bool) // may be nil

	mu    sync.Mutex
	trips map[storage.NodeID]time.Duration
	since time.Time
}

func (d *distances) to(node storage.NodeID) time.Duration {
	if node == d.self || d.measure == nil {
		return 0
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if time.Since(d.since) >= distanceAge {
		d.trips = make(map[storage.NodeID]time.Duration)
		d.since = time.Now()
	}
	if trip, cached := d.trips[node]; cached {
		return trip
	}
	trip, reachable := d.measure(node)
	if !reachable {
		trip = noPath
	}
	d.trips[node] = trip
	return trip
}
