package runtime

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
)

func (r *Runtime) list(c route.Call) (api.List[api.Deployment], error) {
	c.NoStore()
	all, err := r.deployments()
	hosts, list := r.hosts(), api.List[api.Deployment]{Items: []api.Deployment{}}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		item := all[name].describe(hosts, c.Principal())
		r.troubles.of(all[name].Current).addTo(&item)
		if item.Spec != nil {
			shown := spec(*item.Spec)
			err = cmp.Or(err, r.renameAllow(&shown))
			item.Spec = (*api.ServiceSpec)(&shown)
		}
		list.Items = append(list.Items, item)
	}
	if c.Query("stopped") != "true" {
		return list, err
	}
	for _, name := range hosts.services() {
		if all[name].Current == nil {
			stopped := api.Deployment{Service: name, Versions: []api.DeployedVersion{}, Instances: hosts.instancesOf(name), Stopped: true}
			list.Items = append(list.Items, stopped)
		}
	}
	return list, err
}

// services returns the sorted names of those that have instances.
func (hosts hostViews) services() (names []string) {
	for _, h := range hosts {
		names = slices.AppendSeq(names, maps.Keys(h.instances))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (hosts hostViews) instancesOf(service string) []api.DeployedInstance {
	all := []api.DeployedInstance{}
	for _, h := range hosts {
		for _, i := range h.instances[service] {
			all = append(all, api.DeployedInstance{
				Service: service, Version: i.Version, Node: h.name, State: i.State, ID: i.ID, Load: i.Load, Reason: i.Reason, Since: i.Since,
			})
		}
	}
	slices.SortStableFunc(all, func(a, b api.DeployedInstance) int { return strings.Compare(a.Node, b.Node) })
	return all
}

// describe returns what a reader may know about a deployment.
func (d deployment) describe(hosts hostViews, reader authz.Principal) api.Deployment {
	name := d.Current.Spec.Name
	out := api.Deployment{Service: name, Instances: hosts.instancesOf(name), Shortage: hosts.shortage(d.Current), Failure: d.Failure}
	for _, v := range d.versions() {
		out.Versions = append(out.Versions, v.describe(reader))
	}
	if page, _, isPage := d.Current.Spec.page(); reader.Can(authz.Admin) && (!isPage || reader.CanRead(page)) {
		out.Spec = (*api.ServiceSpec)(&d.Current.Spec)
		out.Layout = d.Current.layoutOfMounts()
	}
	return out
}

func (v *version) describe(reader authz.Principal) api.DeployedVersion {
	out := api.DeployedVersion{Version: v.ID, Driver: v.Plan.Driver, From: v.Spec.From, Revision: v.Revision, Time: v.Time}
	if repository, ok := v.Spec.repository(); ok {
		out.From = repository.Public()
	} else if page, _, ok := v.Spec.page(); ok && !reader.CanRead(page) {
		out.From, out.Revision = "", ""
	}
	return out
}

// Usage sums up a service on this node.
type Usage struct {
	Service                 string
	Running, Load           int
	Calls, Errors, Failures int64
	Time                    time.Duration // until the responses began
}

// Usage returns that of each deployed service, if this node is a host.
func (r *Runtime) Usage() (all []Usage) {
	r.host.mu.Lock()
	defer r.host.mu.Unlock()
	for name, s := range r.host.services {
		c := &s.counters
		u := Usage{
			Service: name, Calls: c.calls.Load(), Errors: c.errors.Load(), Failures: c.failures.Load(),
			Time: time.Duration(c.nanoseconds.Load()),
		}
		for _, i := range s.instances {
			if i.State == running {
				u.Running, u.Load = u.Running+1, u.Load+i.Load
			}
		}
		all = append(all, u)
	}
	return all
}

// A service's history covers half an hour.
const (
	sampleEvery = 10 * time.Second
	maxSamples  = 180
)

// sample holds the peaks of one interval, in the whole mesh.
type sample struct{ load, instances int }

// loadHistory holds the recent samples of each service, in memory.
type loadHistory struct {
	mu      sync.Mutex
	begun   time.Time // of the last interval
	samples map[string][]sample
}

func (l *loadHistory) sample(all map[string]deployment, hosts hostViews) {
	l.mu.Lock()
	defer l.mu.Unlock()
	next := time.Since(l.begun) >= sampleEvery
	if next {
		l.begun = time.Now()
	}
	kept := make(map[string][]sample, len(all))
	for name := range all {
		samples, now := l.samples[name], hosts.sample(name)
		if next || samples == nil {
			samples = append(samples[max(0, len(samples)+1-maxSamples):], now)
		}
		last := &samples[len(samples)-1]
		*last, kept[name] = sample{max(last.load, now.load), max(last.instances, now.instances)}, samples
	}
	l.samples = kept
}

func (hosts hostViews) sample(service string) (s sample) {
	for _, h := range hosts {
		for _, i := range h.instances[service] {
			if i.State == running {
				s = sample{s.load + i.Load, s.instances + 1}
			}
		}
	}
	return s
}

func (l *loadHistory) of(service string) []sample {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.samples[service])
}
