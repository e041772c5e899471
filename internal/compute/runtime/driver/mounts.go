package driver

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/internal/compute/runtime/stray"
	"github.com/erwik/erwik/internal/compute/runtime/volume"
)

// workspace is where a guest writes, apart from its volume.
type workspace interface {
	strayFiles(ctx context.Context) ([]stray.File, error)
	// resolve returns a mount as the paths of stray files begin.
	resolve(ctx context.Context, mount string) (string, error)
	// seed gives a volume what is at the path of a mount, if there is anything. The guest is at rest.
	seed(ctx context.Context, to volume.Dir, mount string) error
}

// Handover says which mounts the next version of a guest has. The zero value means none.
type Handover struct {
	Volume volume.Dir
	Mounts []string
}

// StrayFiles returns what a guest has written outside its volume, as far as a handover would not save it. taken are
// the mounts that save the rest: those that the volume does not have yet.
func (g *Guest) StrayFiles(ctx context.Context, h Handover) (lost []stray.File, taken []string, err error) {
	if g.files == nil {
		return nil, nil, nil
	}
	if lost, err = g.files.strayFiles(ctx); err != nil {
		return nil, nil, err
	}
	for _, mount := range h.Mounts {
		resolved, err := g.files.resolve(ctx, mount)
		if err != nil {
			return nil, nil, err
		}
		isSaved := func(f stray.File) bool { return stray.Within(resolved, f.Path) }
		if h.Volume.Lacks(mount) && slices.ContainsFunc(lost, isSaved) {
			lost, taken = slices.DeleteFunc(lost, isSaved), append(taken, mount)
		}
	}
	return lost, taken, nil
}

// HandOver is Stop for a guest whose stray files seed the new mounts of its next version.
func (g *Guest) HandOver(ctx context.Context, h Handover) (taken []string, err error) {
	if g.containers == nil {
		g.Stop() // it may save its data only now
	} else { // their files end with them
		defer g.Stop()
		defer g.Resume()
		if err := g.Pause(ctx); err != nil {
			return nil, err
		}
	}
	_, taken, err = g.StrayFiles(ctx, h)
	for _, mount := range taken {
		if failure := g.files.seed(ctx, h.Volume, mount); failure != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", mount, failure))
		}
	}
	return taken, err
}
