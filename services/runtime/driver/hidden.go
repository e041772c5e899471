package driver

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/services/runtime/engine"
	"github.com/erwik/erwik/services/runtime/stray"
)

// This file finds the files of an image that a volume covers. A container gets that at /data, whatever its mounts are.

// ErrHidesImage refuses a program with [Program.SparesImage].
var ErrHidesImage = errors.New("its volume would hide files of the image")

// maxHidden is how many of them are named.
const maxHidden = 5

// checkHidden warns of the files that the volume of p hides, or returns [ErrHidesImage].
func (l layer) checkHidden(ctx context.Context, p *Program) error {
	remedy, mounts := "keep them elsewhere in the image", p.Mounts
	_, err := os.Stat(string(p.LiveVolume))
	isNew := errors.Is(err, fs.ErrNotExist) || p.LiveVolume.IsEmpty()
	if !isNew {
		mounts = l.ownMounts(p.LiveVolume, mounts)
	}
	if isNew && p.SparesImage { // once the volume has other files, that mount copies nothing
		remedy += ", or use --mount " + containerData + ", which copies them to the volume once, so later images cannot change them"
	}
	targets := api.Map(mounts, l.resolve)
	for _, image := range l.imagesFor(containerData) {
		hidden, err := l.hiddenIn(ctx, image, targets)
		switch {
		case err != nil:
			fmt.Fprintf(p.Log, "erwik: warning: the volume hides any files that the image has in %s, which could not be listed: %v\n", containerData, err)
		case hidden == "":
		case p.SparesImage:
			return fmt.Errorf("%w: %s\n  %s\n  nothing is deployed; to go ahead, deploy with --yes, or add confirm=true to the query",
				ErrHidesImage, hidden, remedy)
		default:
			fmt.Fprintf(p.Log, "erwik: warning: the volume hides files of the image: %s; %s\n", hidden, remedy)
		}
	}
	return nil
}

// hiddenIn names the files that image has in containerData, and not at or below any of the paths in mounted.
func (l layer) hiddenIn(ctx context.Context, image engine.Image, mounted []string) (names string, err error) {
	err = l.inUnstarted(ctx, image, containerData, func(container string) error {
		ctx, cancel := context.WithTimeout(ctx, copyTime)
		defer cancel()
		return engine.Read(ctx, []string{"cp", "--follow-link", container + ":" + containerData, "-"}, func(archive io.Reader) (err error) {
			names, err = filesOutside(tar.NewReader(archive), mounted)
			return err
		})
	})
	return names, err
}

// filesOutside is hiddenIn for an archive of containerData.
func filesOutside(archive *tar.Reader, mounted []string) (string, error) {
	var names []string
	count := 0
	for {
		h, err := archive.Next()
		if err == io.EOF {
			break
		} else if err != nil {
			return "", err
		}
		_, inner, _ := strings.Cut(h.Name, "/") // the top has another name if it is a link
		name := path.Join(containerData, inner)
		if h.Typeflag == tar.TypeDir || slices.ContainsFunc(mounted, func(target string) bool { return stray.Within(target, name) }) {
			continue
		}
		if count++; count <= maxHidden {
			names = append(names, name)
		}
	}
	if count > maxHidden {
		names = append(names, fmt.Sprintf("and %d more", count-maxHidden))
	}
	return strings.Join(names, ", "), nil
}
