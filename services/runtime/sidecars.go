package runtime

import (
	"context"
	"fmt"
	"maps"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/services/runtime/driver"
)

// The sidecars of a process share the network of their machine. This file keeps a new version from meeting those of
// the old one there.

// firstDynamicPort is the lowest that Linux chooses by default, as it does for $PORT.
const firstDynamicPort = 32768

func (v *version) hasLocalSidecars() bool {
	return v != nil && v.Plan.Driver == driver.Process && len(v.Spec.Sidecars) > 0
}

// namesPort reports whether a port is written in the settings.
func (s *spec) namesPort(port int) bool {
	texts := slices.AppendSeq(slices.Clone(s.Command), maps.Values(s.Env))
	for _, sidecar := range s.Sidecars {
		texts = append(texts, sidecar.Command...)
	}
	return regexp.MustCompile(fmt.Sprintf(`(^|\D)%d(\D|$)`, port)).MatchString(strings.Join(texts, " "))
}

// portsSharedWith returns those of an instance that another version would use too: the ones that its settings name,
// and the defaults of programs. A port that follows from $PORT is neither.
func (i *instance) portsSharedWith(next *version) (ports []int) {
	if !i.v.hasLocalSidecars() || next.Plan.Driver != driver.Process || !i.hasServed() {
		return nil
	}
	for _, port := range i.guest.Ports() {
		isDefault := port < firstDynamicPort && !i.v.Spec.namesPort(port) && !i.guest.HasPort(port)
		if isDefault || next.Spec.namesPort(port) {
			ports = append(ports, port)
		}
	}
	return ports
}

// rivalsOf returns the instances on this node that have ports of a version, and those ports.
func (h *host) rivalsOf(v *version) (rivals []*instance, ports []int) {
	h.mu.Lock()
	var all []*instance
	if s := h.services[v.Spec.Name]; s != nil {
		all = slices.Clone(s.instances)
	}
	h.mu.Unlock()
	for _, i := range all {
		if shared := i.portsSharedWith(v); len(shared) > 0 {
			rivals, ports = append(rivals, i), append(ports, shared...)
		}
	}
	return rivals, ports
}

// planTrial returns the request for the build of a version, with what keeps its trial away from live sidecars.
func planTrial(ctx context.Context, r *Runtime, old deployment, v *version) request {
	q := request{Op: opBuild, Version: v}
	if !old.Current.hasLocalSidecars() || v.Plan.Driver != driver.Process {
		return q
	}
	if old.usesVolume() && v.Spec.Volume { // they stop first anyway, and may be reached by a socket, too
		q.NoTrial = true
		return q
	}
	ctx, cancel := context.WithTimeout(ctx, strayTime)
	defer cancel()
	for _, h := range r.hosts() {
		if len(h.instances[v.Spec.Name]) > 0 {
			a, _ := r.ask(ctx, h.id, request{Op: opPorts, Version: v}, nil) // each builder also looks at its own
			q.Ports = append(q.Ports, a.Ports...)
		}
	}
	return q
}

// meetsSidecar reports whether a trial on this machine would reach a live sidecar, which may be another node's.
func (h *host) meetsSidecar(q request) bool {
	rivals, _ := h.rivalsOf(q.Version)
	return len(rivals) > 0 || slices.ContainsFunc(q.Ports, isTaken)
}

func isTaken(port int) bool {
	listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	if err != nil {
		return true
	}
	listener.Close()
	return false
}

// freePorts ends the instances that have ports of this one. If the trial has found them free on another host, the
// version goes there instead, without a gap.
func (i *instance) freePorts() error {
	if i.onTrial {
		return nil
	}
	h := i.r.host
	rivals, ports := h.rivalsOf(i.v)
	if len(rivals) == 0 {
		return nil
	}
	if other := i.r.hosts()[i.v.FreeHost]; other != nil {
		if p := other.place(i.v); p.Obstacle == "" && !p.Outdated && other.id != i.r.self {
			return fmt.Errorf("the previous version has the port %d, so %s takes over", ports[0], other.name)
		}
	}
	h.mu.Lock()
	for _, rival := range rivals {
		h.service(i.v.Spec.Name).displace(rival, i.v, fmt.Sprint("the next version needs the port ", ports[0]))
	}
	h.mu.Unlock()
	return awaitEnds(i.ctx, rivals)
}
