package runtime

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/services/runtime/driver"
	"github.com/erwik/erwik/services/runtime/placement"
	"github.com/erwik/erwik/services/runtime/volume"
	"github.com/erwik/erwik/storage"
)

// This file has what a host does for a service with a volume. No two programs ever use one directory: an instance
// starts when the earlier ones are gone, and a lock guards against those that a killed node has left behind.

// takeBackTime is how long a host leaves it to the deploying node to take back a version that has failed.
const takeBackTime = 5 * time.Second

// home is the host of a volume.
type home struct {
	Node storage.NodeID `json:"node"`
	Name string         `json:"name"` // when it got the volume
	// Moves counts those that have led here since the last rebind.
	Moves int `json:"moves,omitempty"`
}

func (h *hostView) home() *home { return &home{Node: h.id, Name: h.name} }

func sameHome(a, b *home) bool { return a == b || a != nil && b != nil && a.Node == b.Node }

func (v *version) mayRunOn(node storage.NodeID) bool { return v.Home == nil || v.Home.Node == node }

func (s *spec) checkVolume() error {
	if s.Volume && (s.Min > 1 || s.PerNode) {
		return api.BadRequest("volume", "one instance uses it, so it goes with neither --per-node nor a --min above 1")
	}
	return s.checkMounts()
}

// chooseHome returns the best host for a new volume. A host that has a directory of the service comes first.
func (r *Runtime) chooseHome(v *version, report progress) (*home, error) {
	hosts := r.hosts()
	able := slices.DeleteFunc(r.rank(hosts, v), func(p placement.Host) bool { return p.Obstacle != "" })
	if len(able) == 0 {
		return nil, fmt.Errorf("no host has room for it: %s", hosts.obstacles(v))
	}
	at := slices.IndexFunc(able, func(p placement.Host) bool { return slices.Contains(hosts[p.ID].Volumes, v.Spec.Name) })
	exists := at >= 0
	if !exists && len(v.Spec.Mounts) > 0 && len(v.Spec.Prefer) == 0 { // its mounts begin with the files of that instance
		at = slices.IndexFunc(able, func(p placement.Host) bool { return p.Outdated })
	}
	h := hosts[able[max(0, at)].ID]
	if exists {
		report.printf("its volume is the directory that %s already has", h.name)
	} else {
		report.printf("its volume will be on %s", h.name)
	}
	return h.home(), nil
}

// mountVolume gives a program its directory, when that is free. A trial gets an empty one.
func (i *instance) mountVolume(p *driver.Program) error {
	service, volumes := i.v.Spec.Name, i.r.volumes
	switch {
	case !i.v.Spec.Volume:
		return nil
	case i.onTrial:
		p.Volume, p.LiveVolume = filepath.Join(p.Dir, "data"), volumes.Dir(service)
		return os.Mkdir(p.Volume, 0o700)
	case !volumes.Has(service): // an empty one would hide the loss
		return errors.New("its volume is missing; see: erwik volume --help")
	}
	p.Volume, p.Lock = volumes.Path(service), volumes.LockPath(service)
	p.Leftovers = i.leftovers()
	err := awaitEnds(i.ctx, i.after)
	i.after = nil
	return err
}

// The caller of the next three methods holds the host's lock.

// volumeUsers returns the instances that have the service's directory, or wait for it.
func (s *hosted) volumeUsers() []*instance {
	return slices.DeleteFunc(slices.Clone(s.instances), func(i *instance) bool { return !i.v.Spec.Volume })
}

// yieldVolume retires the users of the directory, to make way for a version, and returns them. Mounts make all
// instances users, because they hand over their files.
func (s *hosted) yieldVolume(v *version) []*instance {
	users, reason := s.volumeUsers(), "the next version needs the volume"
	if len(v.Spec.Mounts) > 0 && v.mayRunOn(s.node) {
		users = slices.Clone(s.instances)
	}
	if !v.mayRunOn(s.node) {
		reason = "the service now uses the volume on " + v.Home.Name
	}
	for _, i := range users {
		s.displace(i, v, reason)
	}
	return users
}

// displace retires an instance for whose end a version waits.
func (s *hosted) displace(i *instance, by *version, reason string) {
	if i.live() && i.Version != by.ID {
		s.displacedBy, s.displaced = by.ID, i.v
	}
	i.awaited.Store(true)
	i.retire(reason)
}

// takeBack returns to the version that has made way for one that does not start. Usually the deploying node is
// quicker, but it may be gone.
func (h *host) takeBack(s *hosted, v *version, cause error) error {
	if !task.Sleep(h.r.ctx, takeBackTime) {
		return nil
	}
	h.mu.Lock()
	down, displaced := s.displacedBy == v.ID, s.displaced
	h.mu.Unlock()
	d, err := h.r.recordOf(s.name)
	if err != nil || !down || d.id() != v.ID || d.Previous == nil {
		return err
	}
	back := deployment{Current: d.Previous, Seen: d.Seen, Home: d.Home, Failure: clip(v.ID+": "+cause.Error(), maxReason)}
	if v.repeats(displaced) && displaced.ID != d.Previous.ID { // a restart has kept the version before that
		back.Current, back.Previous = displaced.withHome(d.Home), d.Previous
	}
	return h.r.replace(s.name, d, back, record.Note{Message: i18n.Format("took back %s of the service %s, which did not start", v.ID, s.name)})
}

// removeVolume deletes the directory of a service, when that has ceased to use it.
func (h *host) removeVolume(ctx context.Context, service string) error {
	unused := func(d deployment) bool {
		return d.Current == nil || d.Current.Home == nil || d.Current.Home.Node != h.r.self
	}
	if err := h.refuseArriving(service); err != nil {
		return err
	}
	if !h.r.awaitRecord(ctx, service, unused) {
		return errors.New("the service still uses it")
	}
	if err := awaitEnds(ctx, h.usersOf(service)); err != nil {
		return err
	}
	release, err := h.r.hold(ctx, service)
	if err != nil {
		return err
	}
	err = h.refuseArriving(service) // a move may have come first
	if d, _ := h.r.recordOf(service); !unused(d) {
		err = errors.New("the service still uses it")
	}
	if err != nil {
		return errors.Join(err, release())
	}
	err = h.r.volumes.Remove(service)
	if lacked := volume.LackedByRoot(); errors.Is(err, fs.ErrPermission) && len(lacked) > 0 {
		err = fmt.Errorf("%w; the node runs as root without %s, see: erwik help install.md#the-node-as-root", err, strings.Join(lacked, ", "))
	}
	return errors.Join(err, volume.LeftoversOf(h.r.cfg.DataDir, service).Remove(), release())
}

// usersOf is volumeUsers for a caller that does not hold the lock.
func (h *host) usersOf(service string) []*instance {
	h.mu.Lock()
	defer h.mu.Unlock()
	if s := h.services[service]; s != nil {
		return s.volumeUsers()
	}
	return nil
}
