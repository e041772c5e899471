package driver

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/erwik/erwik/services/runtime/stray"
	"github.com/erwik/erwik/services/runtime/volume"
)

// workDir is the workspace of a process. Outside the volume, its mounts are symbolic links.
type workDir struct {
	path     string
	on       volume.Dir // the volume that it lies on, or empty
	links    volume.Links
	snapshot *stray.Folder
	// namesDataDir searches the program for that variable. It is nil if the program has a volume, or is being rescued.
	namesDataDir func() bool
}

// openWorkDir puts the mounts of a program into its unpacked artifact.
func openWorkDir(ctx context.Context, dir string, p *Program) (*workDir, error) {
	w := &workDir{path: dir, links: volume.Links{}}
	for _, mount := range p.Mounts {
		if err := w.prepare(ctx, p, mount); err != nil {
			return nil, fmt.Errorf("--mount %s: %w", mount, err)
		}
	}
	if p.Volume == "" {
		w.namesDataDir = sync.OnceValue(func() bool { return p.namesDataDir(w.snapshot) })
	}
	if !p.OnVolume {
		w.snapshot = stray.Snapshot(dir)
		return w, nil
	}
	w.on = volume.Dir(p.Volume)
	w.snapshot = stray.Snapshot(dir, p.Mounts...)
	return w, w.on.Mount(layoutOf(p, w.snapshot))
}

// prepare gives the volume a mount, and takes away what the source has in its place.
func (w *workDir) prepare(ctx context.Context, p *Program, mount string) error {
	root, err := os.OpenRoot(w.path) // the links of a source may lead anywhere
	if err != nil {
		return err
	}
	defer root.Close()
	name := path.Clean(mount)
	if err := root.MkdirAll(path.Dir(name), 0o755); err != nil {
		return err
	}
	if err := w.provide(ctx, p, mount); err != nil {
		return err
	}
	for _, suffix := range stray.Journals() {
		if info, err := root.Lstat(name + suffix); err == nil && info.Mode().IsRegular() {
			if err := root.Remove(name + suffix); err != nil {
				return err
			}
		}
	}
	if err := root.RemoveAll(name); err != nil || p.OnVolume {
		return err
	}
	target := volume.Dir(p.Volume).Path(mount)
	if info, err := os.Stat(target); err != nil || !info.IsDir() {
		w.links[filepath.Join(w.path, mount)] = target
	}
	return root.Symlink(target, name)
}

// provide seeds a mount if it is new.
func (w *workDir) provide(ctx context.Context, p *Program, mount string) error {
	to := volume.Dir(p.Volume)
	if to.Lacks(mount) {
		seed := func() error { return w.seed(ctx, to, mount) }
		if err := p.restoreLeftovers(mount, filepath.Join(w.path, mount), seed); err != nil {
			return err
		}
	}
	if err := p.setLeftoversAside(mount); err != nil || p.OnVolume && to.IsDeleted(mount) {
		return err
	}
	return to.Provide(mount, stray.NamesFile(mount))
}

func (w *workDir) unmount() error {
	if w.on == "" {
		return nil
	}
	return w.on.Unmount()
}

func (w *workDir) keep(_ context.Context, to volume.Dir, files []stray.File) error {
	for _, f := range files {
		if err := to.Keep(f.Path, filepath.Join(w.path, f.Path)); err != nil {
			return err
		}
	}
	return nil
}

// hasData ignores what mere reading leaves behind: empty files, and SQLite's shared memory.
func (w *workDir) hasData(f stray.File, use Use) bool {
	info, err := os.Stat(filepath.Join(w.path, f.Path))
	return err == nil && info.Size() > 0 && !strings.HasSuffix(f.Path, "-shm") && info.ModTime().After(use.Since)
}

func (w *workDir) seed(_ context.Context, to volume.Dir, mount string) error {
	if !to.Lacks(mount) {
		return nil
	}
	root, err := os.OpenRoot(w.path)
	if err != nil {
		return err
	}
	defer root.Close()
	for _, suffix := range append(stray.Journals(), "") { // a database counts only once its journals are there
		name := path.Clean(mount) + suffix
		info, err := root.Lstat(name)
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return err
		case info.Mode()&fs.ModeSymlink != 0:
			if _, err := root.Stat(name); err == nil {
				return errors.New("the source has a link there; mount its target")
			}
		case info.Mode().IsRegular(), info.IsDir() && suffix == "":
			if err := to.Seed(name, filepath.Join(w.path, name)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *workDir) strayFiles(context.Context) ([]stray.File, error) {
	isKept := func(f stray.File) bool { return w.links[filepath.Join(w.path, f.Path)] != "" }
	return slices.DeleteFunc(w.snapshot.Files(), isKept), nil
}

func (w *workDir) resolve(mount string) string { return mount }

// mayReadDataDir also believes a README, because the code that reads the variable may be in a package.
func (w *workDir) mayReadDataDir() bool { return w.namesDataDir != nil && w.namesDataDir() }
