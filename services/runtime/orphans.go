package runtime

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/driver"
	"github.com/erwik/erwik/services/runtime/engine"
	"github.com/erwik/erwik/services/runtime/volume"
	"github.com/erwik/erwik/storage"
)

// This file ends the containers that have outlived their guests, as after a crash of the node or a restart of the engine.

// sweepEvery is how often a host asks an engine that has failed to answer, or to remove a container.
const sweepEvery = 5 * time.Second

func (h *host) mayHaveContainers() bool {
	return slices.Contains(h.r.cfg.Drivers, driver.Container) || h.r.containers.HasEverClaimed()
}

// sweepOrphans removes them at the node's start, and after the end of each guest with containers, until ctx ends.
func (h *host) sweepOrphans(ctx context.Context) {
	for hasFailed := false; ctx.Err() == nil; {
		err := h.sweepOnce(ctx)
		if err != nil && !hasFailed && ctx.Err() == nil {
			h.r.cfg.Logger.Warn("look for containers that have outlived their instances", "err", err)
		}
		var pause time.Duration
		if hasFailed = err != nil; hasFailed {
			pause = sweepEvery
		}
		task.Wait(ctx, pause, h.r.containers.Released())
	}
}

func (h *host) sweepOnce(ctx context.Context) error {
	err := h.r.containers.Sweep(ctx)
	for _, service := range h.r.containers.Marked() {
		err = errors.Join(err, h.freeIfUnused(ctx, service))
	}
	return errors.Join(err, h.r.dropImages(ctx)) // their last container may have ended just now
}

// newContainerOwner returns that of the node with store and dataDir. It makes leftovers of the files of orphans, as the
// end of an instance does, and names them in log.
func newContainerOwner(store *storage.Store, dataDir string, log *slog.Logger) *engine.Owner {
	space := scratchSpace{DataDir: dataDir, DiskFull: store.DiskFull}
	rescue := func(ctx context.Context, service string, containers []engine.Container) error {
		return space.InFolder(func(dir string) error {
			leftovers := volume.LeftoversOf(dataDir, service)
			files, err := driver.RescueContainers(ctx, containers, dir, leftovers)
			if err == nil && files.Count > 0 {
				log.Warn("files end with their container; those that a mount can take are kept for a day",
					"service", service, "files", files.String(), "in", leftovers)
			}
			return err
		})
	}
	return engine.NewOwner(store.Node().String(), dataDir, rescue, log)
}

// freeIfUnused is freeVolume for a caller that does not hold the volume's use. A running guest has freed it before.
func (h *host) freeIfUnused(ctx context.Context, service string) error {
	use := h.r.useOf(service)
	use.Lock()
	defer use.Unlock()
	if use.by != nil {
		return nil
	}
	return h.freeVolume(ctx, service, false)
}

// freeVolume returns when no earlier process or container uses the volume of service. The caller holds its use.
//
// An engine that does not answer is an error if a container has had the volume last, or if one is next, which
// forContainer says. So the volumes of processes do not depend on the engine.
func (h *host) freeVolume(ctx context.Context, service string, forContainer bool) error {
	if err := child.AwaitUnlocked(ctx, h.r.volumes.LockPath(service)); err != nil || !h.mayHaveContainers() {
		return err
	}
	err := h.r.containers.FreeVolume(ctx, service)
	isMarked := h.r.containers.IsMarked(service)
	h.r.useOf(service).inDoubt.Store(err != nil && isMarked)
	if isMarked || forContainer {
		return err
	}
	return nil
}

// orphanFindings names the volumes of this node that a container may still write to.
func (h *host) orphanFindings() (all []api.Finding) {
	for _, service := range h.r.containers.Marked() {
		if h.r.useOf(service).inDoubt.Load() {
			all = append(all, api.Finding{
				Level: api.LevelAct, About: "service " + service,
				Text: engine.ErrInDoubt.Error() + ", so the volume is neither used, moved nor deleted",
				Do:   "start the Docker engine. If it is gone for good, with its containers, delete " + h.r.containers.MarkPath(service),
			})
		}
	}
	return all
}

// warnOfOrphan asks the host of the stopped version v whether a container may still write to its volume.
func warnOfOrphan(ctx context.Context, r *Runtime, v *version) (warnings []string) {
	if v.Plan.Driver != driver.Container {
		return nil
	}
	_, err := r.ask(ctx, v.Home.Node, request{Op: opFreeVolume, Service: v.Spec.Name}, nil)
	if err == nil {
		return nil
	}
	return []string{fmt.Sprintf("the program may still write to its volume on %s: %v", v.Home.Name, err)}
}

// confirmTime bounds confirmEnd, which also runs while the node shuts down.
const confirmTime = 10 * time.Second

// confirmEnd frees the volume of containers that have just been stopped, so that it does not depend on the engine any
// longer. The caller holds its use. After a failure, sweepOrphans tries again.
func (i *instance) confirmEnd() {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(i.ctx), confirmTime)
	defer cancel()
	if err := i.r.host.freeVolume(ctx, i.v.Spec.Name, true); err != nil {
		i.log.note("warning: %v", err)
	}
}
