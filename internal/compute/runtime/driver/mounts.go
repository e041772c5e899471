package driver

import (
	"context"
	"errors"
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

// Handover has the mounts that the next version of a guest adds. The zero value means none.
type Handover struct {
	Volume volume.Dir
	Mounts []string
}

// Fate says what a handover does with the files that a guest has written outside its volume.
type Fate struct {
	Lost  stray.Report `json:"lost,omitzero"`
	Taken []string     `json:"taken,omitempty"` // the mounts that begin with such files
	Aside []string     `json:"aside,omitempty"` // those that the volume has already, whose files are set aside
}

// StrayFiles predicts a handover.
func (g *Guest) StrayFiles(ctx context.Context, h Handover) (fate Fate, err error) {
	if g.files == nil {
		return fate, nil
	}
	lost, err := g.files.strayFiles(ctx)
	if err != nil {
		return fate, err
	}
	for _, mount := range h.Mounts {
		resolved, err := g.files.resolve(ctx, mount)
		if err != nil {
			return fate, err
		}
		before := len(lost)
		lost = slices.DeleteFunc(lost, func(f stray.File) bool { return stray.Within(resolved, f.Path) })
		switch {
		case len(lost) == before:
		case h.Volume.Lacks(mount):
			fate.Taken = append(fate.Taken, mount)
		default:
			fate.Aside = append(fate.Aside, mount)
		}
	}
	fate.Lost = stray.Summarize(lost)
	return fate, nil
}

// HandOver is Stop for a guest that may have stray files.
func (g *Guest) HandOver(ctx context.Context, h Handover) (Fate, error) {
	if g.containers == nil {
		g.Stop() // it may save its data only now
	} else {
		defer g.Stop() // its files end with it
	}
	if g.containers != nil && len(h.Mounts) > 0 {
		defer g.Resume()
		if err := g.Pause(ctx); err != nil {
			return Fate{}, err
		}
	}
	fate, err := g.StrayFiles(ctx, h)
	for _, mount := range fate.Taken {
		err = errors.Join(err, g.files.seed(ctx, h.Volume, mount))
	}
	for _, mount := range fate.Aside {
		aside, failure := h.Volume.Aside()
		if failure == nil {
			failure = g.files.seed(ctx, aside, mount)
		}
		err = errors.Join(err, failure)
	}
	return fate, err
}
