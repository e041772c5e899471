package runtime

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/services/runtime/driver"
	"github.com/erwik/erwik/services/runtime/placement"
	"github.com/erwik/erwik/storage"
)

// hostEntry is the value of a host's fact: an object under the empty key, and an array under a service's name.
type hostEntry struct {
	host      *hostFact
	instances []instanceFact
}

func (e hostEntry) MarshalJSON() ([]byte, error) {
	if e.host != nil {
		return json.Marshal(e.host)
	}
	return json.Marshal(e.instances)
}

func (e *hostEntry) UnmarshalJSON(text []byte) error {
	if bytes.HasPrefix(text, []byte("[")) {
		return json.Unmarshal(text, &e.instances)
	}
	return json.Unmarshal(text, &e.host)
}

// Offer is what a node is willing to host.
type Offer struct {
	Drivers  []string          `json:"drivers"`
	Capacity int               `json:"capacity"` // the sum of the costs of its services
	Labels   map[string]string `json:"labels,omitempty"`
	Cost     int               `json:"cost,omitempty"`
}

// DefaultCapacity is that of a host whose operator names none.
const DefaultCapacity = 32

// Check returns an error that names the flag of an invalid setting.
func (o Offer) Check() error {
	for _, name := range o.Drivers {
		if _, err := driver.Named(name); err != nil {
			return fmt.Errorf("--runtime: %w", err)
		}
	}
	switch {
	case o.Capacity < 0:
		return fmt.Errorf("--capacity %d: want 0 or more", o.Capacity)
	case o.Cost < 0:
		return fmt.Errorf("--host-cost %d: want 0 or more", o.Cost)
	case !fits(o.Labels, maxLabels):
		return fmt.Errorf("--label: want at most %d KiB in all", maxLabels>>10)
	}
	return nil
}

type hostFact struct {
	Offer
	Platform string `json:"platform"`
	// DiskFull means that the host starts nothing, and may not hear of new versions.
	DiskFull bool     `json:"disk_full,omitempty"`
	Volumes  []string `json:"volumes,omitempty"` // the services that have a directory there
}

// The states of an instance.
const (
	starting = "starting"
	running  = "running"
	draining = "draining"
	failed   = "failed" // its host pauses before it tries again
)

type instanceFact struct {
	ID       string    `json:"id"`
	Version  string    `json:"version"`
	State    string    `json:"state"`
	Cost     int       `json:"cost"`
	Load     int       `json:"load,omitempty"`
	Reason   string    `json:"reason"`
	Since    time.Time `json:"since"`
	Stray    string    `json:"stray,omitempty"`     // where it has written outside its volume
	NoEngine bool      `json:"no_engine,omitempty"` // it has failed for lack of the Docker engine
}

func (i instanceFact) live() bool { return i.State == starting || i.State == running }

// hostView is what one host has shared.
type hostView struct {
	hostFact
	id        storage.NodeID
	name      string
	instances map[string][]instanceFact // by service
}

// hostViews is a snapshot of the reachable hosts, by the text of their IDs.
type hostViews map[string]*hostView

func (r *Runtime) hosts() hostViews {
	hosts := make(hostViews)
	for _, f := range r.facts.All() { // the empty key comes first
		id := f.Owner.String()
		switch {
		case f.Key == "" && f.Value.host != nil:
			hosts[id] = &hostView{*f.Value.host, f.Owner, r.cfg.Mesh.NameOf(f.Owner), make(map[string][]instanceFact)}
		case hosts[id] != nil && f.Value.host == nil:
			hosts[id].instances[f.Key] = f.Value.instances
		}
	}
	return hosts
}

// misfit says why a version does not fit on the host, or is empty. The versions of one service share their cost,
// so that a full host can still upgrade.
func (h *hostView) misfit(v *version) string {
	used := 0
	for service, instances := range h.instances {
		cost := 0
		for _, i := range instances {
			if service != v.Spec.Name && i.State != failed {
				cost = max(cost, i.Cost)
			}
		}
		used += cost
	}
	switch {
	case !v.mayRunOn(h.id):
		return "the volume is on " + v.Home.Name
	case !driver.Offered(h.Drivers, v.Plan.Driver):
		return "its --runtime lacks the " + v.Plan.Driver + " driver"
	case v.Platform != "" && v.Platform != h.Platform:
		return "it cannot run programs for " + v.Platform
	case used+v.Spec.Cost > h.Capacity:
		return fmt.Sprintf("it is full: %d of its capacity of %d is used, and the service costs %d", used, h.Capacity, v.Spec.Cost)
	}
	return ""
}

// place describes the host with regard to a version.
func (h *hostView) place(v *version) placement.Host {
	p := placement.Host{ID: h.id.String(), Labels: map[string]string{"node": h.name}, Cost: h.Cost, Obstacle: h.misfit(v)}
	maps.Copy(p.Labels, h.Labels)
	for _, i := range h.instances[v.Spec.Name] {
		current := i.Version == v.ID
		p.Starting = p.Starting || current && i.State == starting
		p.Running = p.Running || current && i.State == running
		p.Outdated = p.Outdated || !current && i.live()
		if p.Load += i.Load; current && i.State == failed {
			p.Obstacle = "the instance failed: " + i.Reason
		}
	}
	if h.DiskFull && !p.Running && !p.Starting {
		p.Obstacle = cmp.Or(h.misfit(v), "its disk is nearly full")
	}
	return p
}

// lackHome reports whether a version has its volume on none of the hosts.
func (hosts hostViews) lackHome(v *version) bool {
	return v.Home != nil && hosts[v.Home.Node.String()] == nil
}

// obstacles says why no further host takes a version.
func (hosts hostViews) obstacles(v *version) string {
	if hosts.lackHome(v) {
		return fmt.Sprintf("its volume is on %s (%s), which is away or hosts no services", v.Home.Name, v.Home.Node.Short())
	}
	if len(hosts) == 0 {
		return "no reachable node hosts services; start one with: erwik serve --runtime " + v.Plan.Driver
	}
	var all []string
	for _, h := range hosts {
		if obstacle := h.place(v).Obstacle; obstacle != "" && v.mayRunOn(h.id) {
			all = append(all, h.name+": "+obstacle)
		}
	}
	slices.Sort(all)
	return cmp.Or(strings.Join(all, "; "), "each host runs one instance, and there are no more hosts")
}

// withoutEngine returns the sorted names of the hosts on which v has failed for lack of the Docker engine.
func (hosts hostViews) withoutEngine(v *version) (names []string) {
	for _, h := range hosts {
		if slices.ContainsFunc(h.instances[v.Spec.Name], func(i instanceFact) bool { return i.Version == v.ID && i.NoEngine }) {
			names = append(names, h.name)
		}
	}
	slices.Sort(names)
	return names
}

// able counts the hosts that run a version or could start it.
func (hosts hostViews) able(v *version) (n int) {
	for _, h := range hosts {
		if p := h.place(v); p.Placed() || p.Obstacle == "" {
			n++
		}
	}
	return n
}

// havePreferred reports whether a host that could start a version has all labels that it prefers.
func (hosts hostViews) havePreferred(v *version) bool {
	for _, h := range hosts {
		if p := h.place(v); p.Obstacle == "" && v.Spec.placement().Prefers(p) {
			return true
		}
	}
	return false
}

// shortage says why a version cannot have its minimum of instances, or is empty.
func (hosts hostViews) shortage(v *version) string {
	if able, want := hosts.able(v), max(1, v.Spec.Min); able < want {
		return fmt.Sprintf("room for %d of %s: %s", able, words.Count(want, "instance"), hosts.obstacles(v))
	}
	return ""
}
