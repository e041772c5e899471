package driver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/erwik/erwik/services/runtime/engine"
	"github.com/erwik/erwik/services/runtime/stray"
	"github.com/erwik/erwik/services/runtime/volume"
)

// This file gives containers their volume and its mounts. The program and its sidecars all get the same ones.

// volumeFlags returns those of docker run for the volume of p, if it has one. It seeds new mounts.
func (l layer) volumeFlags(ctx context.Context, p *Program) (flags []string, err error) {
	if p.Volume == "" {
		return nil, nil
	}
	if err := shareVolume(p.Volume); err != nil {
		return nil, err
	}
	if lack := lackOfRights(); lack != "" {
		fmt.Fprintln(p.Log, "erwik: warning:", lack)
	}
	if p.Trial {
		if err := l.checkHidden(ctx, p); err != nil {
			return nil, err
		}
	}
	binds, err := l.binds(ctx, p)
	if err != nil {
		return nil, err
	}
	l.matchOwners(ctx, p, binds)
	for _, target := range slices.Sorted(maps.Keys(binds)) {
		flags = append(flags, "--mount=type=bind,"+csvField("source="+binds[target])+","+csvField("target="+target))
	}
	return append(flags, p.userFlags()...), nil
}

func (p *Program) userFlags() []string {
	if !p.replacesUser() {
		return nil
	}
	return []string{fmt.Sprintf("--user=%d:%d", os.Geteuid(), os.Getegid())}
}

// replacesUser reports whether containers run as the node's user, who must be able to back up and delete their files.
func (p *Program) replacesUser() bool { return p.Volume != "" && os.Geteuid() != 0 }

// lackOfRights says why a node that runs as root cannot keep the files of an image's users, or is empty. Such a node
// still keeps the image's user, since a service that runs today would not start as another.
func lackOfRights() string {
	lacked := volume.LackedByRoot()
	if len(lacked) == 0 {
		return ""
	}
	return "the node runs as root, but lacks the capabilities " + strings.Join(lacked, ", ") +
		", so backups and moves fail on the private files of the image's users, and new mounts lose their owners; " +
		"to grant them, see: erwik help install.md#the-node-as-root"
}

func csvField(text string) string { return `"` + strings.ReplaceAll(text, `"`, `""`) + `"` }

// shareVolume lets the user of any image write to a new directory. The folder above it keeps others out.
func shareVolume(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil || len(entries) > 0 || os.Geteuid() != 0 {
		return err
	}
	return os.Chmod(dir, 0o777)
}

// binds returns the folders of this machine that a container gets, by their paths in it.
func (l layer) binds(ctx context.Context, p *Program) (map[string]string, error) {
	dir := volume.Dir(p.Volume)
	binds := map[string]string{containerData: p.Volume}
	for _, mount := range l.ownMounts(dir, p.Mounts) {
		target := l.resolve(mount)
		err := l.seedFromImages(ctx, p, mount)
		if err == nil {
			err = cmp.Or(dir.Provide(mount, false), l.bindDeclared(p, binds, dir.Path(mount), target), p.setLeftoversAside(target))
		}
		if err != nil {
			return nil, fmt.Errorf("--mount %s: %w", mount, err)
		}
		binds[target] = dir.Path(mount)
	}
	return binds, nil
}

// ownMounts returns the mounts that have, or will get, a folder of their own in a volume. A new one in containerData
// gets none if an earlier version may have kept its files there, by --volume alone.
func (l layer) ownMounts(dir volume.Dir, mounts []string) []string {
	return slices.DeleteFunc(slices.Clone(mounts), func(mount string) bool {
		return stray.Within(containerData, l.resolve(mount)) && dir.Lacks(mount) && dir.HasFilesOutside(mount)
	})
}

// bindDeclared adds to binds each VOLUME below target, the path at which the folder source is mounted. The engine would
// otherwise cover it with an anonymous volume, which ends with the container.
func (l layer) bindDeclared(p *Program, binds map[string]string, source, target string) error {
	for _, image := range l.images {
		for _, declared := range image.Volumes() {
			inner, isBelow := strings.CutPrefix(declared, target+"/")
			if !isBelow {
				continue
			}
			if err := makeWithin(source, inner); err != nil {
				return err
			}
			if err := p.fillDeclared(declared, volume.Dir(source), inner); err != nil {
				return err
			}
			binds[declared] = filepath.Join(source, inner)
		}
	}
	return nil
}

// fillDeclared gives the folder inner of mounted, if it is empty, the leftovers of the VOLUME declared. Up to release
// 0.6.0, an anonymous volume has covered that folder, and has got its data.
func (p *Program) fillDeclared(declared string, mounted volume.Dir, inner string) error {
	if !p.Leftovers.Has(declared) {
		return nil
	}
	if wasEmpty := syscall.Rmdir(mounted.Path(inner)) == nil; !wasEmpty {
		return nil
	}
	copied, err := os.MkdirTemp(p.Dir, "copy")
	if err != nil {
		return err
	}
	return p.restoreLeftovers(declared, copied, func() error { return mounted.Seed(inner, copied) })
}

// makeWithin provides the folder name in dir. It fails if a link leads out of dir, because the engine would follow that.
func makeWithin(dir, name string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	if _, err := root.Stat(name); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return cmp.Or(root.MkdirAll(name, 0o755), root.Chmod(name, 0o777))
}

// seedFromImages gives the volume of p a mount that it lacks: what an image has there, below the leftovers.
func (l layer) seedFromImages(ctx context.Context, p *Program, mount string) error {
	to, target := volume.Dir(p.Volume), l.resolve(mount)
	if !to.Lacks(mount) {
		return nil
	}
	copied, err := l.copyFromImages(ctx, target)
	if err == nil && p.Trial && p.LiveVolume.IsShared(mount) { // the program may depend on that
		err = volume.ShareRoots(copied)
	}
	if err != nil {
		return err
	}
	return p.restoreLeftovers(target, copied, func() error { return to.Seed(mount, copied) })
}

// copyFromImages returns a copy of the folder target from the first image that has prepared it. If none has, or if
// that image has a USER of its own, all users may write to what is root's in the copy.
func (l layer) copyFromImages(ctx context.Context, target string) (copied string, err error) {
	copied, image, isPrepared, err := l.preparedCopy(ctx, target)
	if err != nil {
		return "", err
	}
	if isPrepared && image.StartsAsRoot() { // it may drop that user, and rely on the open mounts of earlier releases
		return copied, volume.SharePlain(copied)
	}
	return copied, volume.ShareRoots(copied)
}

// preparedCopy returns the first image that has prepared the folder target, with a copy of that, or else a blank folder.
func (l layer) preparedCopy(ctx context.Context, target string) (copied string, from engine.Image, isPrepared bool, err error) {
	for _, image := range l.imagesFor(target) {
		if copied, err = l.copyFromImage(ctx, image, target); err != nil {
			return "", from, false, err
		}
		if !volume.IsBlank(copied) {
			return copied, image, true, nil
		}
	}
	return copied, from, false, nil
}

// imagesFor returns each image once. Those come first that declare a VOLUME at, above or below target.
func (l layer) imagesFor(target string) []engine.Image {
	overlaps := func(declared string) bool { return stray.Within(target, declared) || stray.Within(declared, target) }
	var declaring, others []engine.Image
	seen := make(map[string]bool)
	for _, image := range l.images {
		switch {
		case seen[image.Name]:
		case slices.ContainsFunc(image.Volumes(), overlaps):
			declaring = append(declaring, image)
		default:
			others = append(others, image)
		}
		seen[image.Name] = true
	}
	return append(declaring, others...)
}

func (l layer) copyFromImage(ctx context.Context, image engine.Image, target string) (copied string, err error) {
	err = l.inUnstarted(ctx, image, target, func(container string) (err error) {
		copied, err = l.copyOut(ctx, container, target)
		return err
	})
	return copied, err
}

// inUnstarted lends use a container of image that never starts. Its anonymous volume makes the folder target exist.
func (l layer) inUnstarted(ctx context.Context, image engine.Image, target string, use func(container string) error) error {
	name := l.claim.Name + "-seed"
	defer engine.Remove(context.WithoutCancel(ctx), name)
	create := []string{"create", "--name", name, "--mount=type=volume," + csvField("target="+target)}
	if _, err := engine.Do(ctx, slices.Concat(create, l.claim.Flags, []string{"--", image.Name, "unused"})...); err != nil {
		return err
	}
	return use(name)
}
