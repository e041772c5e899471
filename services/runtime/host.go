package runtime

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/services/runtime/engine"
	"github.com/erwik/erwik/services/runtime/placement"
	"github.com/erwik/erwik/storage"
)

// host admits, retires and shares the instances of this node.
type host struct {
	r     *Runtime
	begun time.Time

	mu         sync.Mutex
	services   map[string]*hosted
	departures map[string]*departure // by service
	arrivals   map[string]arrival    // likewise
	leaving    bool
}

// hosted is a service on this node.
type hosted struct {
	name      string
	node      storage.NodeID
	planner   placement.Planner
	instances []*instance
	shared    []instanceFact
	prepared  string // the ID of the version whose artifact was fetched in advance
	counters  counters
	// displacedBy is the ID of a version for which another has given up the volume or a port, until it is healthy.
	displacedBy string
	displaced   *version // that other one

	failure instanceFact // the last one
	crashes int          // in a row
	retry   time.Time
}

func newHost(r *Runtime) *host {
	return &host{
		r: r, begun: time.Now(), services: make(map[string]*hosted),
		departures: make(map[string]*departure), arrivals: make(map[string]arrival),
	}
}

// reconcile acts on the decisions of placement, and reports whether any service is left on this node.
func (h *host) reconcile(all map[string]deployment, hosts hostViews) (busy bool) {
	if len(h.r.cfg.Drivers) == 0 {
		return false
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(all)) {
		// A node that has just started does not yet see the instances of older deployments.
		if v := all[name].Current; v.Time.After(h.begun) || time.Since(h.begun) >= placement.Period {
			hosts[h.r.self.String()] = h.view()
			h.place(h.service(name), v, hosts)
		}
	}
	for name, s := range h.services {
		if _, deployed := all[name]; !deployed {
			s.retire("", errStopped.Error())
			if s.retry = (time.Time{}); len(s.instances) == 0 {
				delete(h.services, name)
			}
		}
		for _, i := range s.instances {
			if i.State == running {
				i.Load = i.traffic.load()
			}
			if paths := i.strayPaths.Load(); paths != nil {
				i.Stray = *paths
			}
		}
		h.publish(s)
	}
	return len(h.services) > 0
}

// leave retires all instances for good, and reports whether their calls have ended.
func (h *host) leave() (idle bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.leaving, idle = true, true
	for _, s := range h.services {
		s.retire("", errClosed.Error())
		for _, i := range s.instances {
			idle = i.traffic.closeIfIdle() && idle
		}
	}
	return idle
}

// The caller of the following methods holds mu.

func (h *host) service(name string) *hosted {
	if h.services[name] == nil {
		h.services[name] = &hosted{name: name, node: h.r.self}
	}
	return h.services[name]
}

// view is this host as of now. A snapshot of the map may be older than the last admission.
func (h *host) view() *hostView {
	v := &hostView{h.r.offer(), h.r.self, h.r.cfg.Store.Name(), make(map[string][]instanceFact)}
	for name, s := range h.services {
		v.instances[name] = s.shared
	}
	return v
}

func (h *host) place(s *hosted, v *version, hosts hostViews) {
	if !v.mayRunOn(h.r.self) {
		s.yieldVolume(v)
	}
	switch d := s.planner.Decide(time.Now(), v.Spec.placement(), h.r.rank(hosts, v), h.r.self.String()); d.Action {
	case placement.Start:
		h.start(s, v, d.Reason)
	case placement.Retire:
		s.retire("", d.Reason)
	case placement.RetireOutdated:
		s.retire(v.ID, d.Reason)
	case placement.Prepare:
		if s.prepared != v.ID && h.r.background("prepare", func() error { return h.r.prepare(v) }) {
			s.prepared = v.ID
		}
	}
}

// start returns nil while too many older instances are draining, and during a shutdown.
func (h *host) start(s *hosted, v *version, reason string) *instance {
	if len(s.instances) >= maxInstances || h.leaving {
		return nil
	}
	if v.Spec.Volume && h.arrivals[s.name].binding > 0 {
		reason = "its volume has moved here"
	}
	if s.failure.Version != v.ID {
		s.crashes, s.retry = 0, time.Time{}
	} else if time.Since(s.retry) < maxBackoff {
		reason = "restarted after a failure: " + s.failure.Reason
	}
	i := newInstance(h.r, v, &s.counters)
	if v.Spec.Volume {
		i.after, i.departure = s.yieldVolume(v), h.departures[s.name]
	}
	if i.departure != nil {
		reason = "its volume moves to " + i.departure.to
	}
	i.enter(starting, reason)
	if !h.r.tasks.Go(func(context.Context) { h.keep(s, i) }) {
		return nil
	}
	s.instances = append(s.instances, i)
	h.publish(s)
	return i
}

// retire drains all instances except those of one version.
func (s *hosted) retire(except, reason string) {
	for _, i := range s.instances {
		if i.Version != except {
			i.retire(reason)
		}
	}
}

func (i *instance) retire(reason string) {
	if !i.live() {
		return
	}
	if i.State == starting {
		i.end(errRetired)
	}
	i.enter(draining, reason)
	close(i.retired)
}

func (h *host) publish(s *hosted) {
	var facts []instanceFact
	for _, i := range s.instances {
		facts = append(facts, i.instanceFact)
	}
	if time.Now().Before(s.retry) {
		facts = append(facts, s.failure)
	}
	if slices.Equal(facts, s.shared) {
		return
	}
	s.shared = facts
	var err error
	if facts == nil {
		err = h.r.facts.Delete(s.name)
	} else {
		err = h.r.facts.Put(s.name, hostEntry{instances: facts})
	}
	if err != nil {
		h.r.cfg.Logger.Error("share the instances of a service", "service", s.name, "err", err)
	}
}

// keep runs an instance to its end, and records its states. It takes mu itself.
func (h *host) keep(s *hosted, i *instance) {
	defer close(i.gone)
	err := i.run(func() error {
		return i.serve(func() {
			h.mu.Lock()
			defer h.mu.Unlock()
			delete(h.arrivals, s.name)
			if i.State == starting {
				i.enter(running, i.Reason)
				s.displacedBy = ""
				h.publish(s)
			}
		})
	})
	h.mu.Lock()
	defer h.mu.Unlock()
	s.instances = slices.DeleteFunc(s.instances, func(other *instance) bool { return other == i })
	if i.live() && h.r.ctx.Err() == nil {
		if i.State == running && time.Since(i.Since) > maxBackoff {
			s.crashes = 0
		}
		i.enter(failed, err.Error())
		i.NoEngine = engine.IsOutage(err)
		s.crashes++
		pause := task.Backoff{First: minBackoff, Max: maxBackoff}.After(s.crashes)
		s.failure, s.retry = i.instanceFact, time.Now().Add(pause)
		s.counters.failures.Add(1)
		if !i.NoEngine {
			h.r.troubles.noteCrash(i.v, i.Reason)
		}
		if s.displacedBy == i.Version {
			h.r.background("take back "+s.name+" "+i.Version, func() error { return h.takeBack(s, i.v, err) })
		}
		h.r.cfg.Logger.Warn("instance failed", "service", s.name, "version", i.Version, "err", err)
	}
	h.publish(s)
}
