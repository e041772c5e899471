package runtime

import (
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/services/runtime/driver"
	"github.com/erwik/erwik/services/runtime/stray"
	"github.com/erwik/erwik/services/runtime/volume"
)

// This file leads a program that does not know $DATA_DIR to its volume: by mounts, or by its own variables.

func (s *spec) checkMounts() error {
	if len(s.Mounts) > maxMounts {
		return api.BadRequest("mount", "want %s", fmt.Sprint("at most ", maxMounts))
	}
	var places []string
	for _, mount := range s.Mounts {
		place := strings.TrimPrefix(path.Clean(mount), "/")
		isOdd := strings.HasPrefix(place, volume.OwnPrefix) || strings.ContainsFunc(place, unicode.IsControl)
		if !fs.ValidPath(place) || place == "." || isOdd {
			return api.BadRequest("mount", "want %s", fmt.Sprintf("a path within the app, such as data, not %.70q", mount))
		}
		if strings.ContainsAny(place, ":$") {
			return api.BadRequest("mount", "want %s", "only the path that the app uses, such as data; erwik chooses its place on the volume")
		}
		merged := stray.Merge(places, place)
		if len(merged) <= len(places) {
			return api.BadRequest("mount", "want %s", fmt.Sprintf("paths that do not overlap, as %.70q does", mount))
		}
		places = merged
	}
	return nil
}

// mountFlags returns mounts as a shell takes them.
func mountFlags(mounts []string) string {
	return strings.Join(api.Map(mounts, func(mount string) string { return "--mount " + words.Quote(mount) }), " ")
}

func (s *spec) hasDataVariable() bool { return s.Volume || s.Env[driver.DataVariable] != "" }

// refersToVariables reports whether an expansion would change the environment of a version.
func (v *version) refersToVariables() bool {
	s := &v.Spec
	if v.Plan.Driver == driver.JS || v.Plan.Driver == driver.Static { // they have neither port nor files
		return false
	}
	return driver.Refers(s.Env, driver.PortVariable) || driver.Refers(s.Env, driver.DataVariable) && s.hasDataVariable()
}

// withMountsOf returns a version as it must run if it returns after a later one, whose mounts have taken its files.
func (v *version) withMountsOf(later *version) *version {
	if v == nil || v.Plan.Driver != later.Plan.Driver {
		return v
	}
	next := *v
	s := &next.Spec
	s.Mounts = stray.Merge(s.Mounts, later.Spec.Mounts...)
	if !s.Volume {
		next.ReleaseID = "" // it has run
		s.Env = envWithDataDirOf(s, &later.Spec)
	}
	s.Volume, s.Min, s.PerNode, next.Home = true, min(s.Min, 1), false, later.Home
	if slices.Equal(s.Mounts, v.Spec.Mounts) || next.check() != nil {
		return v
	}
	next.OnVolume = later.OnVolume
	next.Layout = mergeLayouts(later.Layout, v.Layout)
	return next.at(later.Home)
}

func (v *version) hasProcessMounts() bool {
	return v.Plan.Driver == driver.Process && len(v.Spec.Mounts) > 0
}

// onVolume returns a version as it must run after one that has had real mounts: links would undo deletions.
func (v *version) onVolume() *version {
	next := *v
	next.OnVolume = v.hasProcessMounts()
	return &next
}

// relinkEvery is how often a host looks at the links of a program that gets no calls.
const relinkEvery = 200 * time.Millisecond

func (i *instance) watchMounts() {
	for i.v.OnVolume && task.Sleep(i.ctx, relinkEvery) {
		i.relinkMounts()
	}
}

// relinkMounts lets a program find under one name of a mount what it has put in place of the other.
func (i *instance) relinkMounts() {
	if !i.v.OnVolume || i.onTrial || i.unlinked.Load() {
		return
	}
	dir := i.r.volumes.Dir(i.v.Spec.Name)
	if dir.AreLinked(i.v.Spec.Mounts) {
		return
	}
	use := i.r.useOf(i.v.Spec.Name)
	use.Lock()
	defer use.Unlock()
	changed, err := dir.Relink()
	if err != nil {
		i.unlinked.Store(true)
		i.log.note("warning: its working directory and $DATA_DIR no longer show the same data: %v", err)
	} else if len(changed) > 0 {
		i.log.note("the link of %s was replaced; unless it was renamed, the old data is in $DATA_DIR/%s", words.List(changed), volume.ReplacedName)
	}
}

func (i *instance) leftovers() volume.Leftovers {
	return volume.LeftoversOf(i.r.cfg.DataDir, i.v.Spec.Name)
}

func (i *instance) prepareRescue(dir string) {
	if i.onTrial {
		return
	}
	if err := i.guest.PrepareRescue(dir, i.plainHandover()); err != nil {
		i.log.note("warning: a crash of the node would lose its files outside the mounts: %v", err)
	}
}

// plainHandover is that to no mounts.
func (i *instance) plainHandover() driver.Handover {
	use := driver.Use{Since: i.healthyAt, Called: i.v.isWorker() || i.traffic.respondedSince(time.Time{})}
	return driver.Handover{Volume: i.r.volumes.Dir(i.v.Spec.Name), Leftovers: i.leftovers(), Use: use}
}

// handoverTo returns the mounts that a version has on this node, and the instance does not. They begin with the
// instance's files, or the advice to add a mount would lose all that was written until then.
func (i *instance) handoverTo(v *version) driver.Handover {
	to := i.plainHandover()
	for _, mount := range v.Spec.Mounts {
		if v.mayRunOn(i.r.self) && !stray.Covered(i.v.Spec.Mounts, mount) {
			to.Mounts = append(to.Mounts, mount)
		}
	}
	return to
}

// handover is handoverTo for the current version.
func (i *instance) handover() (h driver.Handover, due bool) {
	d, err := i.r.deployment(i.v.Spec.Name)
	if err != nil || !i.hasServed() || !i.r.volumes.Has(i.v.Spec.Name) {
		return i.plainHandover(), false
	}
	h = i.handoverTo(d.Current)
	return h, len(h.Mounts) > 0
}

// awaitTurn waits for the earlier instances that are still draining, and reports whether this is the last one that
// has served. Only that fills new mounts, so that the result does not depend on which of them ends first.
func (i *instance) awaitTurn() (isLast bool) {
	h := i.r.host
	h.mu.Lock()
	all := h.service(i.v.Spec.Name).instances
	at := slices.Index(all, i)
	earlier := slices.DeleteFunc(slices.Clone(all[:max(0, at)]), (*instance).live)
	isLast = !slices.ContainsFunc(all[at+1:], (*instance).hasServed)
	h.mu.Unlock()
	for _, other := range earlier {
		other.awaited.Store(true)
		<-other.gone
	}
	return isLast
}

// handOver stops the guest, and logs what becomes of its files. If there are mounts, the caller holds the volume's use.
func (i *instance) handOver(h driver.Handover) {
	if !i.hasServed() {
		i.guest.Stop()
		return
	}
	service := i.v.Spec.Name
	fate, err := i.guest.HandOver(context.WithoutCancel(i.ctx), h)
	if moved := slices.Concat(fate.Taken, fate.Aside); err == nil && len(moved) > 0 {
		i.log.note("moved to the volume: %s", words.List(moved))
	} else if err != nil && len(h.Mounts) > 0 {
		i.log.note("its files could not be moved to the volume: %v", err)
		i.r.cfg.Logger.Error("move the files of an instance to its volume", "service", service, "err", err)
	} else if err != nil && fate.Lost.Count > 0 {
		i.log.note("its files could not be kept: %v", err)
	}
	if fate.Lost.Count > 0 {
		i.log.note("warning: these files end with the instance: %s; %s", fate.Lost, i.v.Spec.lateRemedy(fate))
		i.r.cfg.Logger.Warn("files end with their instance", "service", service, "files", fate.Lost.String())
	}
}
