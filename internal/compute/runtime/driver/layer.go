package driver

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/erwik/erwik/internal/compute/runtime/stray"
	"github.com/erwik/erwik/internal/compute/runtime/volume"
)

// layer is the workspace of a container: its writable layer, and its anonymous volumes.
type layer struct {
	container, image string
	scratch          string // a folder on this machine
}

// resolve counts a relative path from the image's working directory.
func (l layer) resolve(ctx context.Context, mount string) (string, error) {
	if path.IsAbs(mount) {
		return path.Clean(mount), nil
	}
	dir, err := docker(ctx, "image", "inspect", "--format={{.Config.WorkingDir}}", "--", l.image)
	return path.Join("/", strings.TrimSpace(dir), mount), err
}

func (l layer) strayFiles(ctx context.Context) ([]stray.File, error) {
	text, err := docker(ctx, "container", "inspect", "--format={{json .}}", l.container)
	if err != nil {
		return nil, err
	}
	var state struct {
		Config struct{ WorkingDir string }
		Mounts []struct{ Type, Destination string }
	}
	if err := json.Unmarshal([]byte(text), &state); err != nil {
		return nil, fmt.Errorf("docker inspect: %w", err)
	}
	c := stray.Container{WorkDir: state.Config.WorkingDir}
	for _, m := range state.Mounts {
		if m.Type == "volume" {
			c.Anonymous = append(c.Anonymous, m.Destination)
		} else {
			c.Bound = append(c.Bound, m.Destination)
		}
	}
	c.Diff, err = docker(ctx, "diff", l.container)
	return c.Files(), err
}

func (layer) unmount() error { return nil }

// hasData cannot ask for the time of a file.
func (layer) hasData(_ stray.File, use Use) bool { return use.Called }

func (l layer) keep(ctx context.Context, to volume.Dir, files []stray.File) error {
	for _, mount := range stray.Summarize(files).Mounts {
		target, err := l.resolve(ctx, mount)
		if err != nil {
			return err
		}
		if err := l.seed(ctx, to, target); err != nil {
			return err
		}
	}
	return nil
}

func (l layer) seed(ctx context.Context, to volume.Dir, mount string) error {
	return l.seedFor(ctx, &Program{Volume: string(to)}, mount)
}

// seedFor gives a program's volume what the container has at a mount, below the program's leftovers.
func (l layer) seedFor(ctx context.Context, p *Program, mount string) error {
	target, err := l.resolve(ctx, mount)
	if err != nil {
		return err
	}
	copied := filepath.Join(l.scratch, "seed")
	defer os.RemoveAll(copied)
	if _, err := docker(ctx, "cp", "--follow-link", l.container+":"+target, copied); err != nil {
		return err
	}
	to := volume.Dir(p.Volume)
	seed := func() error { return to.Seed(mount, copied) }
	if err := p.restoreLeftovers(target, copied, seed); err != nil || os.Geteuid() != 0 {
		return err
	}
	return shareAll(to.Path(mount))
}

// shareAll is shareVolume for the files that root has copied.
func shareAll(top string) error {
	return filepath.Walk(top, func(name string, info fs.FileInfo, err error) error {
		if err != nil || info.Mode()&fs.ModeSymlink != 0 {
			return err
		}
		owner := info.Mode() & 0o700
		return os.Chmod(name, owner|owner>>3|owner>>6)
	})
}

// binds returns the folders of this machine that a container gets, by their paths in it. It seeds new mounts.
func (l layer) binds(ctx context.Context, p *Program) (map[string]string, error) {
	if p.Volume == "" {
		return nil, nil
	}
	dir := volume.Dir(p.Volume)
	hadData := !dir.IsEmpty()
	binds := map[string]string{containerData: p.Volume}
	for _, mount := range p.Mounts {
		target, err := l.resolve(ctx, mount)
		if err != nil {
			return nil, err
		}
		if stray.Within(containerData, target) && dir.Lacks(mount) && hadData {
			continue // an earlier version has kept its files there, by --volume alone
		}
		if err = l.seedFromImage(ctx, p, mount, target); err == nil {
			err = cmp.Or(dir.Provide(mount, false), p.setLeftoversAside(target))
		}
		if err != nil {
			return nil, fmt.Errorf("--mount %s: %w", mount, err)
		}
		binds[target] = dir.Path(mount)
	}
	return binds, nil
}

// seedFromImage copies from a container that never starts. Its anonymous volume makes the folder exist.
func (l layer) seedFromImage(ctx context.Context, p *Program, mount, target string) error {
	if !volume.Dir(p.Volume).Lacks(mount) {
		return nil
	}
	l.container += "-seed"
	defer docker(context.WithoutCancel(ctx), "rm", "--force", "--volumes", l.container)
	anonymous := "--mount=type=volume," + csvField("target="+target)
	if _, err := docker(ctx, "create", "--name", l.container, "--label=erwik", anonymous, "--", l.image, "unused"); err != nil {
		return err
	}
	return l.seedFor(ctx, p, mount)
}
