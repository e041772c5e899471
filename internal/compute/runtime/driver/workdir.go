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

	"github.com/erwik/erwik/internal/compute/runtime/stray"
	"github.com/erwik/erwik/internal/compute/runtime/volume"
)

// workDir is the workspace of a process. Its mounts are symbolic links, which need no privilege.
type workDir struct {
	path     string
	links    volume.Links
	snapshot *stray.Folder
}

// openWorkDir links the mounts of a program into its unpacked artifact.
func openWorkDir(ctx context.Context, dir string, p *Program) (*workDir, error) {
	w := &workDir{path: dir, links: volume.Links{}}
	for _, mount := range p.Mounts {
		if err := w.link(ctx, volume.Dir(p.Volume), mount); err != nil {
			return nil, fmt.Errorf("--mount %s: %w", mount, err)
		}
	}
	w.snapshot = stray.Snapshot(dir)
	return w, nil
}

func (w *workDir) link(ctx context.Context, to volume.Dir, mount string) error {
	if err := w.seed(ctx, to, mount); err != nil {
		return err
	}
	if err := to.Provide(mount, stray.NamesFile(mount)); err != nil {
		return err
	}
	if info, err := os.Stat(to.Path(mount)); err != nil || !info.IsDir() {
		w.links[filepath.Join(w.path, mount)] = to.Path(mount)
	}
	root, err := os.OpenRoot(w.path) // the links of a source may lead anywhere
	if err != nil {
		return err
	}
	defer root.Close()
	name := path.Clean(mount)
	if err := errors.Join(root.MkdirAll(path.Dir(name), 0o755), root.RemoveAll(name)); err != nil {
		return err
	}
	return root.Symlink(to.Path(mount), name)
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

func (w *workDir) resolve(_ context.Context, mount string) (string, error) { return mount, nil }
