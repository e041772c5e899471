package runtime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/services/runtime/driver"
)

// This file lets one party at a time use the directory of a volume: a guest, a copy, or its removal.

// pauses remembers when a backup has last held an instance.
type pauses struct {
	mu     sync.Mutex
	paused bool
	ended  time.Time
}

func (p *pauses) set(paused bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.paused, p.ended = paused, time.Now()
}

func (p *pauses) since(when time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.paused || p.ended.After(when)
}

// volumeUse is the use of one directory. Its lock is held while a guest starts or stops, and during a copy.
type volumeUse struct {
	sync.Mutex
	by *instance // whose guest runs; may be nil
	// inDoubt says that the engine has not confirmed the end of the last container. It needs no lock.
	inDoubt atomic.Bool
}

func (r *Runtime) useOf(service string) *volumeUse {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.uses[service] == nil {
		r.uses[service] = new(volumeUse)
	}
	return r.uses[service]
}

func (i *instance) hasVolume() bool { return i.v.Spec.Volume && !i.onTrial }

func (i *instance) startGuest(d driver.Driver, p *driver.Program) (err error) {
	if !i.hasVolume() {
		i.guest, err = driver.Start(i.ctx, d, p)
		return err
	}
	use := i.r.useOf(i.v.Spec.Name)
	use.Lock()
	defer use.Unlock()
	if err := i.r.host.freeVolume(i.ctx, i.v.Spec.Name, i.v.Plan.Driver == driver.Container); err != nil {
		return err
	}
	if now, err := i.r.recordOf(i.v.Spec.Name); err != nil || !now.isBoundTo(i.r.self) { // the host has decided on an older record
		return cmp.Or(err, errors.New("its volume is no longer on this host"))
	}
	dir := i.r.volumes.Dir(i.v.Spec.Name)
	if err := cmp.Or(dir.ForgetMove(), dir.RemoveWorkDir()); err != nil {
		return err
	}
	if i.guest, err = driver.Start(i.ctx, d, p); err != nil {
		return errors.Join(err, dir.RemoveWorkDir())
	}
	use.by = i
	return nil
}

func (i *instance) stopGuest() {
	handover, due := i.handover()
	if due && !i.awaitTurn() {
		handover.Mounts = nil
	}
	if due || i.hasVolume() {
		use := i.r.useOf(i.v.Spec.Name)
		use.Lock()
		defer use.Unlock()
		if use.by == i {
			use.by = nil
		}
	}
	i.handOver(handover)
	if !i.hasVolume() {
		return
	}
	if i.v.Plan.Driver == driver.Container {
		i.confirmEnd()
	}
	if err := handover.Volume.RemoveWorkDir(); err != nil { // the next start tries again
		i.log.note("its working directory could not be removed: %v", err)
	}
}

// hold keeps everything from changing the directory of a service, until release.
func (r *Runtime) hold(ctx context.Context, service string) (release func() error, err error) {
	return r.holdDespite(ctx, service, func(error) bool { return false })
}

// holdDespite is hold, but asks goesOn whether to do without the certainty that earlier programs have ended.
func (r *Runtime) holdDespite(ctx context.Context, service string, goesOn func(error) bool) (release func() error, err error) {
	use := r.useOf(service)
	for {
		use.Lock()
		i := use.by
		if i == nil {
			if err := r.host.freeVolume(ctx, service, false); err != nil && !goesOn(err) {
				use.Unlock()
				return nil, err
			}
			return func() error { use.Unlock(); return nil }, nil
		}
		// Before it serves, it may not have started all its processes, and a pause would count against its start.
		if i.hasServed() && i.commandCount.Load() == 0 {
			return i.pause(ctx, use.Unlock)
		}
		use.Unlock()
		if !task.Sleep(ctx, 50*time.Millisecond) {
			return nil, context.Cause(ctx)
		}
	}
}

// pause holds the guest and its health checks. It calls unlock when that has ended, or has failed.
func (i *instance) pause(ctx context.Context, unlock func()) (resume func() error, err error) {
	begun := time.Now()
	i.pauses.set(true)
	resume = func() error {
		defer unlock()
		defer i.pauses.set(false)
		i.log.note("a backup has paused it for %s", time.Since(begun).Round(time.Millisecond))
		return i.guest.Resume()
	}
	if err := i.guest.Pause(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("pause the service: %w", err), resume())
	}
	return resume, nil
}
