package engine

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// This file removes the images of builds when no version needs them. Other nodes and meshes may share the engine, so a
// node removes only those that it has noted: each has a file, which is empty until a deployed version has the image.

// BuiltPrefix begins the name of an image that a node has built. A random tag follows.
const BuiltPrefix = "erwik-build:"

var builtName = regexp.MustCompile(`^` + BuiltPrefix + `[a-z0-9]+$`)

func (o *Owner) notePath(name string) string {
	return filepath.Join(o.dataDir, "runtime", "images", strings.TrimPrefix(name, BuiltPrefix))
}

// NoteBuilt makes an image subject to [Owner.DropBuilt]. It ignores names that no build has.
func (o *Owner) NoteBuilt(name string) error {
	if _, err := os.Stat(o.notePath(name)); err == nil || !builtName.MatchString(name) {
		return nil
	}
	if err := os.MkdirAll(o.notePath(""), 0o700); err != nil {
		return err
	}
	return os.WriteFile(o.notePath(name), nil, 0o600)
}

// DropBuilt removes the noted images that are not among needed. One that has never been needed stays for grace, because
// its deployment may go on. If the engine refuses, as while a container has the image, the next call tries again.
// Calls must not overlap.
func (o *Owner) DropBuilt(ctx context.Context, needed []string, grace time.Duration) (err error) {
	notes, _ := os.ReadDir(o.notePath("")) // it appears with the first note
	for _, note := range notes {
		name := BuiltPrefix + note.Name()
		info, statErr := note.Info()
		if statErr != nil {
			err = errors.Join(err, statErr)
			continue
		}
		isNeeded, wasNeeded := slices.Contains(needed, name), info.Size() > 0
		switch {
		case isNeeded && !wasNeeded:
			err = errors.Join(err, os.WriteFile(o.notePath(name), []byte("deployed\n"), 0o600))
		case isNeeded, !wasNeeded && time.Since(info.ModTime()) < grace:
		case RemoveImage(ctx, name):
			err = errors.Join(err, os.RemoveAll(o.notePath(name)))
		}
	}
	return err
}

// RemoveImage reports whether the engine has no image with that name afterwards.
func RemoveImage(ctx context.Context, name string) bool {
	if _, err := Do(ctx, "image", "rm", "--", name); err == nil {
		return true
	}
	left, err := within(ctx, questionTime, "image", "ls", "--quiet", "--", name)
	return err == nil && left == ""
}
