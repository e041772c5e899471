package runtime

import (
	"context"
	"fmt"
	"io/fs"
	"path"
	"strings"
	"unicode"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/compute/runtime/driver"
	"github.com/erwik/erwik/internal/compute/runtime/stray"
	"github.com/erwik/erwik/internal/compute/runtime/volume"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/route"
)

// This file leads a program that does not know $DATA_DIR to its volume: by mounts, or by its own variables.

func (s *spec) checkMounts() error {
	if len(s.Mounts) > maxMounts {
		return route.BadRequest("mount", "want %s", fmt.Sprint("at most ", maxMounts))
	}
	var places []string
	for _, mount := range s.Mounts {
		place := strings.TrimPrefix(path.Clean(mount), "/")
		isOdd := strings.HasPrefix(place, volume.OwnPrefix) || strings.ContainsFunc(place, unicode.IsControl)
		if !fs.ValidPath(place) || place == "." || isOdd {
			return route.BadRequest("mount", "want %s", fmt.Sprintf("a path within the app, such as data, not %.70q", mount))
		}
		if strings.ContainsAny(place, ":$") {
			return route.BadRequest("mount", "want %s", "only the path that the app uses, such as data; erwik chooses its place on the volume")
		}
		merged := stray.Merge(places, place)
		if len(merged) <= len(places) {
			return route.BadRequest("mount", "want %s", fmt.Sprintf("paths that do not overlap, as %.70q does", mount))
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

// handoverTo returns the mounts that a version has on this node, as far as its volume does not have them yet.
func (h *host) handoverTo(v *version) driver.Handover {
	to := driver.Handover{Volume: h.r.volumes.Dir(v.Spec.Name)}
	for _, mount := range v.Spec.Mounts {
		if v.mayRunOn(h.r.self) && to.Volume.Lacks(mount) {
			to.Mounts = append(to.Mounts, mount)
		}
	}
	return to
}

// handover reports whether the version that replaces an instance has new mounts. They begin with the instance's
// files, or the advice to add a mount would lose all that was written until then.
func (i *instance) handover() (h driver.Handover, due bool) {
	d, err := i.r.deployment(i.v.Spec.Name)
	if err != nil || !i.hasServed() || d.id() == i.Version || !i.r.volumes.Has(i.v.Spec.Name) {
		return h, false
	}
	h = i.r.host.handoverTo(d.Current)
	return h, len(h.Mounts) > 0
}

// handOver stops the guest. The caller holds the volume's use.
func (i *instance) handOver(h driver.Handover) {
	taken, err := i.guest.HandOver(context.WithoutCancel(i.ctx), h)
	if err != nil {
		i.log.note("its files could not be moved to the volume: %v", err)
		i.r.cfg.Logger.Error("move the files of an instance to its volume", "service", i.v.Spec.Name, "err", err)
	} else if len(taken) > 0 {
		i.log.note("moved to the volume: %s", words.List(taken))
	}
}
