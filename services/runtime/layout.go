package runtime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/services/runtime/driver"
)

// This file gives a version its layout. The place of a mount is chosen once, and each later version inherits it, until
// --layout changes it.

// maxRemembered bounds the places that a version inherits for mounts that it does not have.
const maxRemembered = 4 * maxMounts

func (s *spec) setsDataDir() bool {
	_, isSet := s.Env[driver.DataVariable]
	return isSet
}

// dataDirRemedy says how service gets back the value that DATA_DIR has had, which is empty if it was unset.
func dataDirRemedy(service, value string) string {
	variable := words.Quote(driver.DataVariable + "=" + value)
	return fmt.Sprintf("if the program reads that, and no longer finds its files:  erwik redeploy %s --env %s", service, variable)
}

// envWithDataDirOf returns the variables of s, for when it gets its first volume from the settings later. If those keep
// the volume from setting DATA_DIR, it stays unset for s, which would otherwise not find its files after a rollback.
func envWithDataDirOf(s, later *spec) map[string]string {
	if !later.setsDataDir() {
		return s.Env
	}
	env := map[string]string{driver.DataVariable: ""}
	maps.Copy(env, s.Env)
	return env
}

// takeLayoutFlag brings --layout into its stored form: without the flag, that of old stays, and auto clears it.
// It reports whether the places of the mounts are to be chosen again.
func (v *version) takeLayoutFlag(old deployment, report progress) (chooseAgain bool) {
	var before string
	if old.Current != nil {
		before = old.Current.Spec.Layout
	}
	s := &v.Spec
	if s.Layout != "" && s.Layout != before && !v.hasProcessMounts() {
		report("warning: --layout applies only to the mounts of a process")
	}
	if s.Layout == api.LayoutAuto {
		s.Layout = ""
		return true
	}
	s.Layout = cmp.Or(s.Layout, before)
	return false
}

// layout returns what the next version inherits, or nil.
func (d deployment) layout() driver.Layout {
	if d.Current == nil {
		return d.Layout
	}
	return d.Current.Layout
}

// inheritLayout gives v the places that are known before its build: those of --layout, or else those of old, unless
// chooseAgain is set. If old has stored none, its host says with which it has been running.
func inheritLayout(ctx context.Context, r *Runtime, old deployment, v *version, chooseAgain bool) error {
	if chooseAgain {
		return nil
	}
	inherited := old.layout()
	if v.Layout != nil && v.Spec.Layout == "" && inherited == nil && old.Current != nil && old.Current.OnVolume {
		a, err := r.ask(ctx, v.Home.Node, request{Op: opLayout, Version: old.Current}, nil)
		if err != nil {
			return fmt.Errorf("%s cannot say which layout %s has: %w; --layout auto chooses a new one", v.Home.Name, old.Current.ID, err)
		}
		inherited = a.Layout
	}
	v.Layout = mergeLayouts(inherited, v.Layout)
	if len(v.Layout) > maxRemembered {
		v.Layout = v.layoutOfMounts()
	}
	if v.Spec.Layout != "" && v.OnVolume {
		for _, mount := range v.Spec.Mounts {
			v.Layout[path.Clean(mount)] = v.Spec.Layout
		}
	}
	return nil
}

// completeLayout has the host of the built version v choose the places of new mounts, and shows the result.
func completeLayout(ctx context.Context, r *Runtime, v *version, report progress) error {
	if v.Layout == nil || !v.OnVolume {
		return nil
	}
	if len(v.layoutOfMounts()) < len(v.Spec.Mounts) {
		a, err := r.ask(ctx, v.Home.Node, request{Op: opLayout, Version: v}, nil)
		if err != nil {
			return fmt.Errorf("choose the layout on %s: %w", v.Home.Name, err)
		}
		maps.Copy(v.Layout, a.Layout)
	}
	report.printf("layout of its mounts: %s", v.layoutOfMounts())
	return nil
}

// findLayout returns the layout with which v starts on this node.
func (h *host) findLayout(ctx context.Context, v *version) (layout driver.Layout, err error) {
	if !v.hasProcessMounts() {
		return nil, errors.New("only the mounts of a process have a layout")
	}
	err = h.r.withProgram(ctx, v, func(p *driver.Program) (err error) {
		p.Volume = h.r.volumes.Path(v.Spec.Name)
		layout, err = driver.FindLayout(p)
		return err
	})
	return layout, err
}

// layoutOfMounts returns the part of the stored layout that applies to the version.
func (v *version) layoutOfMounts() driver.Layout {
	layout := make(driver.Layout)
	for _, mount := range v.Spec.Mounts {
		if place, found := v.Layout[path.Clean(mount)]; found && v.OnVolume {
			layout[path.Clean(mount)] = place
		}
	}
	return layout
}

// keepsLayoutOf reports whether the version has changed no place that other has stored.
func (v *version) keepsLayoutOf(other *version) bool {
	return other.Layout == nil || maps.Equal(v.layoutOfMounts(), other.layoutOfMounts())
}

// mergeLayouts returns a copy of base with the places of over. It is nil if both are.
func mergeLayouts(base, over driver.Layout) driver.Layout {
	if base == nil {
		return maps.Clone(over)
	}
	merged := maps.Clone(base)
	maps.Copy(merged, over)
	return merged
}
