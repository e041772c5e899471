package driver

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/erwik/erwik/services/runtime/engine"
	"github.com/erwik/erwik/services/runtime/stray"
	"github.com/erwik/erwik/services/runtime/volume"
)

// copyTime bounds the copy of one folder out of a container.
const copyTime = 10 * time.Minute

// layer is the workspace of a guest's containers: their writable layers, and their anonymous volumes.
type layer struct {
	claim      engine.Claim
	containers []string       // that of the program, and then those of its sidecars
	images     []engine.Image // one for each container
	scratch    string         // a folder on this machine
	found      *lastLook
}

// lastLook keeps the stray files of each container, because the engine takes seconds to find them in a large image.
type lastLook struct {
	mu    sync.Mutex
	begun time.Time
	each  [][]stray.File
}

// set ignores a look that has begun before the one that it has.
func (l *lastLook) set(begun time.Time, each [][]stray.File) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if begun.After(l.begun) {
		l.begun, l.each = begun, each
	}
}

func (l *lastLook) ofEach() [][]stray.File {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.each
}

// resolve counts a relative path from the working directory of the program's image.
func (l layer) resolve(mount string) string { return l.images[0].Resolve(mount) }

func (l layer) strayFiles(ctx context.Context) (files []stray.File, err error) {
	begun := time.Now()
	each, err := l.strayFilesOfEach(ctx)
	if err != nil {
		return nil, err
	}
	l.found.set(begun, each)
	seen := make(map[stray.File]bool)
	for _, f := range slices.Concat(each...) {
		if !seen[f] {
			seen[f], files = true, append(files, f)
		}
	}
	return files, nil
}

// strayFilesOfEach returns a list for each container.
func (l layer) strayFilesOfEach(ctx context.Context) (each [][]stray.File, err error) {
	all, err := engine.Inspect(ctx, l.containers...)
	if err != nil {
		return nil, err
	}
	each = make([][]stray.File, len(all))
	var asking errgroup.Group // at once, so that sidecars do not use up the time of a look
	for n, described := range all {
		c := stray.Container{WorkDir: l.images[n].Config.WorkingDir}
		for _, m := range described.Mounts {
			if m.Type == "volume" {
				c.Anonymous = append(c.Anonymous, m.Destination)
			} else {
				c.Bound = append(c.Bound, m.Destination)
			}
		}
		slices.Sort(c.Anonymous)
		asking.Go(func() (err error) {
			c.Diff, err = engine.Do(ctx, "diff", described.ID)
			each[n] = c.Files()
			return err
		})
	}
	return each, asking.Wait()
}

func (layer) unmount() error { return nil }

// hasData cannot ask for the time of a file.
func (layer) hasData(_ stray.File, use Use) bool { return use.Called }

// mayReadDataDir cannot search an image.
func (layer) mayReadDataDir() bool { return true }

func (l layer) keep(ctx context.Context, to volume.Dir, files []stray.File) error {
	for _, mount := range stray.Summarize(files).Mounts {
		if err := l.seed(ctx, to, l.resolve(mount)); err != nil {
			return err
		}
	}
	return nil
}

// seed takes mount from the container in which strayFiles, which must precede it, has found files there. If there are
// several, as when a sidecar has the program's image with its VOLUME, it takes the copy with the latest write, and sets
// the others aside.
func (l layer) seed(ctx context.Context, to volume.Dir, mount string) (err error) {
	target := l.resolve(mount)
	var copies []string
	written := make(map[string]time.Time)
	for n, files := range l.found.ofEach() {
		if !slices.ContainsFunc(files, func(f stray.File) bool { return stray.Within(target, f.Path) }) {
			continue
		}
		copied, err := l.copyOut(ctx, l.containers[n], target)
		if err != nil {
			return err
		}
		usage, _ := volume.Dir(copied).Measure(ctx) // without a time, the program comes first
		copies, written[copied] = append(copies, copied), usage.Written
	}
	slices.SortStableFunc(copies, func(a, b string) int { return written[b].Compare(written[a]) })
	for n, copied := range copies {
		place := to
		if n > 0 {
			if place, err = to.Aside(); err != nil {
				return err
			}
		}
		if err := place.Seed(mount, copied); err != nil {
			return err
		}
	}
	return nil
}

// copyOut returns the path of a copy of target in container, with its modes and, if the node is root, its owners.
func (l layer) copyOut(ctx context.Context, container, target string) (copied string, err error) {
	dir, err := os.MkdirTemp(l.scratch, "copy")
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, copyTime)
	defer cancel()
	err = engine.Read(ctx, []string{"cp", "--follow-link", container + ":" + target, "-"}, func(archive io.Reader) error {
		top, err := volume.Extract(archive, dir)
		copied = filepath.Join(dir, top)
		return err
	})
	return copied, err
}
