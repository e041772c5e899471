package driver

import (
	"context"
	"slices"

	"github.com/erwik/erwik/services/runtime/child"
	"github.com/erwik/erwik/services/runtime/engine"
)

// IsRunning reports whether the program and its sidecars are known to run. Containers begin some time after their guest.
func (g *Guest) IsRunning(ctx context.Context) bool {
	all, err := engine.Inspect(ctx, g.containers...)
	if err != nil || slices.ContainsFunc(all, func(c engine.Container) bool { return c.State.Status != "running" }) {
		return false
	}
	select {
	case <-g.Done():
		return false
	default:
		return true
	}
}

// Exceeds is [child.Process.Exceeds].
func (g *Guest) Exceeds(memory int64) bool {
	process, isChild := g.runner.(*child.Process)
	return isChild && process.Exceeds(memory)
}

// Ports is [child.Process.Ports].
func (g *Guest) Ports() []int {
	if process, isChild := g.runner.(*child.Process); isChild {
		return process.Ports()
	}
	return nil
}
