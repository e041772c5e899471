package services

import (
	"cmp"
	"context"
	"hash/maphash"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
)

const (
	// goneTime is how long an instance is listed after its node was lost.
	goneTime = 10 * time.Minute
	// forgetAfter is how many changes later a service without instances is forgotten.
	forgetAfter = 10_000
	// maxWait bounds the time that a client waits for a change.
	maxWait = 5 * time.Minute
)

// view holds all instances by service.
type view struct {
	mu       sync.RWMutex
	services map[string][]*Status // sorted by node and id
	turns    map[string]uint64    // how often a service was asked for
	index    uint64               // grows with each change
	latest   map[string]uint64    // the index of the last change of each service
	changed  task.Signal
	seed     maphash.Seed

	refresh   sync.Mutex // guards the fields below
	source    viewSource // zero: the next refresh makes the view again
	instances factCache[announced]
	results   factCache[result]
	byKey     map[string]*Status // what services holds
}

func (v *view) init() {
	v.services, v.turns, v.latest = make(map[string][]*Status), make(map[string]uint64), make(map[string]uint64)
	v.seed = maphash.MakeSeed()
	v.byKey, v.index = make(map[string]*Status), 1
}

// publish replaces the view, and reports what has changed.
func (s *Services) publish(now map[string][]*Status) {
	v := &s.view
	v.mu.Lock()
	var changes []*Status
	var removed []string
	old := v.byKey
	for _, all := range now {
		for _, st := range all {
			before := old[st.key]
			if delete(old, st.key); before == st {
				continue // readers share it
			}
			if before != nil {
				st.outcomes = before.outcomes
			} else {
				st.outcomes = new(outcomes)
			}
			if st.awaitOwner(before) {
				v.source = viewSource{} // the next refresh looks again
			}
			if before != nil && before.State == st.State {
				st.Since = before.Since
			} else if st.Since.IsZero() {
				st.Since = time.Now()
			}
			if before == nil || before.State != st.State || before.Reason != st.Reason || before.version != st.version || before.Weight != st.Weight {
				changes = append(changes, st)
			}
		}
	}
	v.index++
	for _, st := range old { // their node is lost, or has removed them
		if _, reserved := s.reservation(st.Service); st.listed || reserved != st.deployed || s.cfg.Mesh.Reaches(st.owner) {
			removed = append(removed, st.Address, st.outside)
			gone := *st
			gone.State, gone.Reason = Gone, "it was removed"
			changes = append(changes, &gone)
		} else {
			gone := *st
			if gone.State != Gone {
				gone.State, gone.Reason, gone.Since = Gone, "the node "+gone.Node+" can't be reached", time.Now()
				changes = append(changes, &gone)
			}
			if time.Since(gone.Since) < goneTime {
				now[gone.Service] = append(now[gone.Service], &gone)
			} else {
				v.latest[gone.Service] = v.index
			}
		}
	}
	clear(v.byKey)
	for _, all := range now {
		slices.SortFunc(all, func(a, b *Status) int { return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.ID, b.ID)) })
		for _, st := range all {
			v.byKey[st.key] = st
		}
	}
	for _, st := range changes {
		v.latest[st.Service] = v.index
	}
	for name, at := range v.latest {
		if len(now[name]) == 0 && at+forgetAfter < v.index { // no client waits for it any more
			delete(v.latest, name)
			delete(v.turns, name)
		}
	}
	for name := range s.reserved.Load().names {
		if now[name] == nil {
			now[name] = []*Status{}
		}
	}
	v.services = now
	v.changed.Notify()
	v.mu.Unlock()
	s.gossip.remove(removed)
	for _, st := range changes {
		s.cfg.Publish(*st)
	}
}

// passing returns the healthy instances of a service that fit; nil means all. turn counts the earlier calls with rotate.
func (v *view) passing(service string, rotate bool, fits func(*Status) bool) (all []*Status, turn uint64) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, st := range v.services[service] {
		if st.State == Passing && (fits == nil || fits(st)) {
			all = append(all, st)
		}
	}
	turn = v.turns[service]
	if rotate && len(all) > 0 {
		v.turns[service]++
	}
	return all, turn
}

// withKey returns an instance in any state, or nil.
func (v *view) withKey(key string) *Status {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.byKey[key]
}

// awaitFailure waits until an instance has failed its health check for some time, or its node is gone. It reports false
// if ctx ends before.
func (s *Services) awaitFailure(ctx context.Context, st *Status) bool {
	v := &s.view
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		v.mu.RLock()
		at := slices.IndexFunc(v.services[st.Service], func(now *Status) bool { return now.key == st.key })
		failed := at >= 0 && (v.services[st.Service][at].State == Gone ||
			v.services[st.Service][at].State == Failing && time.Since(v.services[st.Service][at].Since) > frozenTime)
		v.mu.RUnlock()
		if failed {
			return true
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return false
		}
	}
}
