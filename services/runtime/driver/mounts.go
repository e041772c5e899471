package driver

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/erwik/erwik/services/runtime/stray"
	"github.com/erwik/erwik/services/runtime/volume"
)

// workspace is where a guest writes, apart from its volume.
type workspace interface {
	strayFiles(ctx context.Context) ([]stray.File, error)
	// resolve returns a mount as the paths of stray files begin.
	resolve(mount string) string
	// seed gives a volume what is at the path of a mount, if there is anything. The guest is at rest.
	seed(ctx context.Context, to volume.Dir, mount string) error
	// unmount gives the volume its mounts back. The guest has ended.
	unmount() error
	// keep copies stray files. The guest is at rest.
	keep(ctx context.Context, to volume.Dir, files []stray.File) error
	// hasData reports whether a stray file may hold more than each start writes.
	hasData(f stray.File, use Use) bool
	// mayReadDataDir reports whether a first volume, by setting DATA_DIR, may make the program look for its files elsewhere.
	mayReadDataDir() bool
}

// Use says how a guest has served.
type Use struct {
	Since  time.Time
	Called bool
}

// Handover says where the stray files of a guest go. The zero value means nowhere.
type Handover struct {
	Volume    volume.Dir
	Mounts    []string         // that the next version adds
	Leftovers volume.Leftovers // for all other files
	Use       Use
}

// Fate says what a handover does with the files that a guest has written outside its volume.
type Fate struct {
	Lost  stray.Report `json:"lost,omitzero"`
	Kept  bool         `json:"kept,omitempty"`  // those become leftovers
	Taken []string     `json:"taken,omitempty"` // the mounts that begin with such files
	Aside []string     `json:"aside,omitempty"` // those that the volume has already, whose files are set aside
	// Restored are the mounts that begin with leftovers, since the guest has no data there. Its files are set aside.
	Restored []string `json:"restored,omitempty"`
	// Displaced are the mounts whose leftovers are set aside.
	Displaced []string `json:"displaced,omitempty"`

	lost  []stray.File
	aside []string // all mounts of which the guest's files are set aside
}

// StrayFiles predicts a handover.
func (g *Guest) StrayFiles(ctx context.Context, h Handover) (Fate, error) { return g.fate(ctx, h, nil) }

// fate keeps to the mounts that an earlier look has found to be restored.
func (g *Guest) fate(ctx context.Context, h Handover, restored []string) (fate Fate, err error) {
	if g.files == nil {
		return fate, nil
	}
	fate.lost, err = g.files.strayFiles(ctx)
	if err != nil {
		return fate, err
	}
	hasData := func(f stray.File) bool { return g.files.hasData(f, h.Use) }
	for _, mount := range h.Mounts {
		resolved := g.files.resolve(mount)
		own := fate.take(resolved)
		isNew := h.Volume.Lacks(mount)
		if h.Leftovers.Has(resolved) {
			if isNew && (slices.Contains(restored, mount) || !slices.ContainsFunc(own, hasData)) {
				fate.Restored = append(fate.Restored, mount)
			} else {
				fate.Displaced = append(fate.Displaced, mount)
			}
		}
		switch {
		case len(own) == 0:
		case slices.Contains(fate.Restored, mount):
			fate.aside = append(fate.aside, mount)
		case isNew:
			fate.Taken = append(fate.Taken, mount)
		default:
			fate.Aside = append(fate.Aside, mount)
			fate.aside = append(fate.aside, mount)
		}
	}
	fate.Lost = stray.Summarize(fate.lost)
	fate.Lost.MayReadDataDir = len(fate.lost)+len(fate.Taken)+len(fate.Restored) > 0 && g.files.mayReadDataDir()
	// The files of a mere start would hide those of an earlier instance.
	fate.Kept = h.Leftovers != "" && len(fate.lost) > 0 && (h.Leftovers.IsEmpty() || slices.ContainsFunc(fate.lost, hasData))
	return fate, nil
}

// take returns the files of a mount, which are then no longer lost.
func (f *Fate) take(mount string) (taken []stray.File) {
	var rest []stray.File
	for _, file := range f.lost {
		if stray.Within(mount, file.Path) {
			taken = append(taken, file)
		} else {
			rest = append(rest, file)
		}
	}
	f.lost = rest
	return taken
}

// HandOver is Stop for a guest that may have stray files.
func (g *Guest) HandOver(ctx context.Context, h Handover) (Fate, error) {
	predicted, _ := g.StrayFiles(ctx, h) // the next look reports a failure
	g.runner.Stop()                      // it may save its data only now
	defer g.cleanUp()                    // the files of containers end with that
	if g.files == nil {
		return Fate{}, nil
	}
	if err := g.files.unmount(); err != nil {
		return Fate{}, err
	}
	fate, err := g.fate(ctx, h, predicted.Restored) // closing a database writes to it, too
	for _, mount := range fate.Taken {
		err = errors.Join(err, g.files.seed(ctx, h.Volume, mount))
	}
	for _, mount := range fate.aside {
		aside, failure := h.Volume.Aside()
		if failure == nil {
			failure = g.files.seed(ctx, aside, mount)
		}
		err = errors.Join(err, failure)
	}
	if fate.Kept {
		failure := g.keep(ctx, h.Leftovers, fate.lost)
		fate.Kept, err = failure == nil, errors.Join(err, failure)
	}
	g.hasUnsavedFiles = err != nil
	return fate, err
}

func (g *Guest) keep(ctx context.Context, leftovers volume.Leftovers, files []stray.File) error {
	dir, err := leftovers.Add()
	if err != nil {
		return err
	}
	if err := g.files.keep(ctx, dir, files); err != nil {
		return errors.Join(err, os.RemoveAll(string(dir))) // no mount must begin with half a database
	}
	return nil
}

// restoreLeftovers is [volume.Leftovers.Restore] with a line in the log.
func (p *Program) restoreLeftovers(mount, onto string, seed func() error) error {
	if p.Leftovers.Has(mount) {
		fmt.Fprintf(p.Log, "erwik: %s begins with the files of an earlier instance\n", mount)
	}
	return p.Leftovers.Restore(mount, onto, seed)
}

// setLeftoversAside keeps those that a mount was meant for, but has not begun with.
func (p *Program) setLeftoversAside(mount string) error {
	found, err := p.Leftovers.SetAside(mount, volume.Dir(p.Volume))
	if found {
		fmt.Fprintf(p.Log, "erwik: what earlier instances have written to %s is set aside in $DATA_DIR/%s\n", mount, volume.AsideName)
	}
	return err
}
